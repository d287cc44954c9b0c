import type { KernelEvent } from '../../sim/machine/kernel.ts'
import type { ProcessKernel } from '../../sim/process/process-kernel.ts'
import type { AnyMachine, NodeId } from '../../sim/machine/machine.ts'
import type { NodeSpec } from '../../sim/node/node.ts'
import type { Role } from '../types.ts'
import type { ChannelEnd } from './channels.ts'
import { HttpCache } from './network/cache.ts'
import { Cookies, toHeaderText } from './network/cookies.ts'
import { Courier } from './network/courier.ts'
import type { Destination } from './network/pool.ts'
import type { ServedDocument } from './page/documents.ts'
import { FIRST_ENTRY, type HistoryEntry } from './page/history-entry.ts'
import { LockTable } from './storage/lock-table.ts'
import { TaskQueue } from './pipes.ts'
import { type Items, SharedArea } from './storage/storage-areas.ts'
import { Databases } from './storage/indexeddb/databases.ts'
import { BROWSER_ROLE, browserNodeOf, type BrowserTask, type StorageSignal } from '../../sim/faults/tab-faults.ts'

/** What a tab keeps across a reload. */
export interface Session {
  /** Its `sessionStorage`. */
  readonly items: Items
  address?: URL
  /** The entry of its history that has this address. */
  entry: HistoryEntry
  /** The document that the previous page has fetched for the next load. */
  nextDocument?: ServedDocument | undefined
  /** The connections that were idle when that document had arrived. */
  keptConnections?: readonly Destination[] | undefined
  /** Set while the tab shows the outcome of a POST: its address, and that of the page that had the form. */
  posted?: { readonly url: URL; readonly formUrl: URL } | undefined
  /** The loads in a row that have ended before `start` had returned. */
  unfinishedLoads: number
}

/** What a role has in its browser before the first page loads. */
export interface InitialState extends Pick<Role, 'cookies' | 'localStorage'> {
  /** The address of its page. */
  readonly url: URL
}

interface WithKernel {
  readonly kernel: ProcessKernel
}

/** What the tabs of one browser profile share in one run. It is a node, so that it acts while they are frozen or gone. */
export class Profile {
  readonly locks = new LockTable()
  readonly storage = new SharedArea()
  readonly channels = new Set<ChannelEnd>()
  readonly cookies = new Cookies()
  readonly httpCache = new HttpCache()
  readonly courier = new Courier()
  readonly databases = new Databases({
    nowMs: () => this.kernel.elapsedMs,
    after: (ms, task) => this.kernel.post(this.tasks.node, this.tasks.add(task), ms),
  })
  readonly tasks: TaskQueue
  private isFilled = false
  private kernel!: ProcessKernel
  private readonly sessions = new Map<NodeId, Session[]>()

  constructor(name: string) {
    this.tasks = new TaskQueue(browserNodeOf(name))
  }

  get spec(): NodeSpec {
    const machine: AnyMachine = {
      start: () => ({}),
      onMessage: () => {},
      onTimer: (_state, { kernel }: WithKernel, timer: BrowserTask | StorageSignal) => {
        this.kernel = kernel
        if (timer.type === 'browser task') this.tasks.run(timer)
        else this.databases.apply(timer.fault, timer.isOn)
        this.courier.sendAll(kernel)
      },
      onKernel: (_state, { kernel }: WithKernel, event: KernelEvent) => this.courier.handle(kernel, event),
    }
    return { id: this.tasks.node, role: BROWSER_ROLE, machine: () => machine }
  }

  /** Has an effect only once, so that a user who has logged out stays so. Call it in a tab's turn, for the clock. */
  fill(states: readonly InitialState[]): void {
    if (this.isFilled) return
    this.isFilled = true
    for (const { url, cookies = {}, localStorage = {} } of states) {
      for (const [name, value] of Object.entries(cookies))
        this.cookies.set(toHeaderText(`${name}=${value}; Path=/; Secure`), url, 'http')
      for (const [key, value] of Object.entries(localStorage)) this.storage.items.set(key, value)
    }
  }

  /** `session` counts how often the tab was closed. */
  getSession(tab: NodeId, session: number, initialItems: Role['sessionStorage'] = {}): Session {
    const ofTab = this.sessions.get(tab) ?? []
    this.sessions.set(tab, ofTab)
    ofTab[session] ??= { items: new Map(Object.entries(initialItems)), entry: FIRST_ENTRY, unfinishedLoads: 0 }
    return ofTab[session]
  }
}
