import type { AnyMachine, NodeId } from '../../../sim/machine/machine.ts'
import type { NodeSpec } from '../../../sim/node/node.ts'
import type { ChannelEnd } from './channels.ts'
import { LockTable } from './lock-table.ts'
import { TaskQueue } from './pipes.ts'
import { type Items, SharedArea } from './storage-areas.ts'
import { BROWSER_ROLE, type BrowserTask } from '../../../sim/faults/tab-faults.ts'

/** What the tabs of one browser profile share in one run. It is a node, so that it acts while they are frozen or gone. */
export class Profile {
  readonly locks = new LockTable()
  readonly storage = new SharedArea()
  readonly channels = new Set<ChannelEnd>()
  readonly tasks: TaskQueue
  private readonly sessions = new Map<NodeId, Items[]>()

  constructor(name: string) {
    this.tasks = new TaskQueue(`(${name})`)
  }

  get spec(): NodeSpec {
    const machine: AnyMachine = {
      start: () => ({}),
      onMessage: () => {},
      onTimer: (_state, _ctx, timer: BrowserTask) => this.tasks.run(timer),
    }
    return { id: this.tasks.node, role: BROWSER_ROLE, machine: () => machine }
  }

  /** The `sessionStorage` of a tab. `session` counts how often the tab was closed. */
  getSessionItems(tab: NodeId, session: number): Items {
    const ofTab = this.sessions.get(tab) ?? []
    this.sessions.set(tab, ofTab)
    ofTab[session] ??= new Map()
    return ofTab[session]
  }
}
