import { type BrowserTask, TAB_STEPS, type TabStep } from '../../sim/faults/tab-faults.ts'
import type { DrawChoice } from '../../sim/machine/choices.ts'
import type { SourceLine } from '../../sim/machine/kernel.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { ProcessKernel } from '../../sim/process/process-kernel.ts'
import type { IoHost } from '../io/host.ts'

type Api = 'locks' | 'storage' | 'channel' | 'network' | 'indexeddb'
type Task = () => void

/** The time that a call between two processes usually takes. */
const HOP_MS = 0.1
/** Most delays let a few calls overtake. A tenth are as long as a busy process is kept from its CPU. */
const MAX_DELAYS_MS = { usual: 3, long: 30 }
/** The share of delayed calls differs between runs, so that some are nearly orderly and some chaotic. */
const DELAYED_SHARE = { min: 0.02, range: 0.4 }

const drawDelayMs: DrawChoice = (random, ofRun) => {
  if (random() >= DELAYED_SHARE.min + DELAYED_SHARE.range * ofRun) return 0
  return random() * (random() < 0.1 ? MAX_DELAYS_MS.long : MAX_DELAYS_MS.usual)
}

/** The tasks that wait for one process. */
export class TaskQueue {
  readonly node: NodeId
  private readonly tasks = new Map<number, Task>()
  private lastId = 0

  constructor(node: NodeId) {
    this.node = node
  }

  add(task: Task, ignoresFreeze = false): BrowserTask {
    this.tasks.set(++this.lastId, task)
    return { type: 'browser task', id: this.lastId, ignoresFreeze }
  }

  run({ id }: BrowserTask): void {
    const task = this.tasks.get(id)!
    this.tasks.delete(id)
    task()
  }
}

interface Pipe {
  dueMs: Millis
  readonly tasks: Task[]
}

/**
 * The connections between one page and its browser's process. As in Chromium, each API has its own, which keeps its
 * order and races with the others. Each delay is a scheduling choice, so tokens hold it and shrinking removes it.
 */
export class PagePipes {
  readonly host: IoHost
  readonly kernel: ProcessKernel
  readonly tasks: TaskQueue
  private readonly browserTasks: TaskQueue
  private readonly outgoing = new Map<Api, Pipe>()
  private readonly incoming = new Map<Api, Pipe>()

  constructor(host: IoHost, browserTasks: TaskQueue) {
    this.host = host
    this.kernel = host.program.ctx.kernel as ProcessKernel
    this.tasks = new TaskQueue(host.id)
    this.browserTasks = browserTasks
  }

  /**
   * What a page has sent arrives even if the page then freezes or ends. `what` names the call in reports.
   * Returns whether the call is delayed.
   */
  toBrowser(api: Api, what: string, task: Task): boolean {
    return this.send(this.outgoing, api, this.browserTasks, what, task)
  }

  toPage(api: Api, what: string, task: Task): void {
    if (!this.host.program.hasEnded) this.send(this.incoming, api, this.tasks, what, task)
  }

  /** Runs a task of the page after the current one. */
  queue(task: Task): void {
    this.kernel.post(this.tasks.node, this.tasks.add(task), 0)
  }

  /** Adds a row to the trace, if there is one. Returns its source line, for the rows that follow from it. */
  trace(title: string, preview?: () => string, source?: SourceLine): SourceLine | undefined {
    return this.host.isInspected ? undefined : this.kernel.traceBrowserCall(title, preview, source)
  }

  /** The line that is executing, for a later row of the trace. */
  locate(): SourceLine | undefined {
    return this.kernel.locateCall()
  }

  noteStorageFailure(): void {
    this.host.storageFailedAtMs = this.host.elapsedMs
  }

  /** Like `reach`, for a step that the browser takes for the page, with none of the page's code on the stack. */
  reachInBrowser(step: TabStep): void {
    this.kernel.reach('browser', step, false)
  }

  /** Starts the faults that are aimed at this step. */
  reach(step: TabStep): void {
    this.kernel.trigger(step)
    // The request itself is a step, with its method and path.
    if (step !== TAB_STEPS.request) this.kernel.reach('browser', step)
  }

  private send(pipes: Map<Api, Pipe>, api: Api, receiver: TaskQueue, what: string, task: Task): boolean {
    const pipe = pipes.get(api) ?? { dueMs: 0, tasks: [] }
    pipes.set(api, pipe)
    const { elapsedMs, choices } = this.kernel
    const delayMs = choices.choose('delay', what, drawDelayMs)
    pipe.dueMs = Math.max(pipe.dueMs, elapsedMs + HOP_MS + delayMs)
    pipe.tasks.push(task)
    // Chromium delivers the messages of a channel to a frozen page.
    const ignoresFreeze = api === 'channel'
    // Rounding can swap two timers, so each runs whichever task is the oldest.
    const timer = receiver.add(() => pipe.tasks.shift()!(), ignoresFreeze)
    this.kernel.post(receiver.node, timer, pipe.dueMs - elapsedMs)
    return delayMs > 0
  }
}
