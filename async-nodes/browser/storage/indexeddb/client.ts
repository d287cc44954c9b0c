import { TAB_STEPS } from '../../../../sim/faults/tab-faults.ts'
import type { Millis, NodeId } from '../../../../sim/machine/machine.ts'
import { drainMicrotasks } from '../../../../nodejs/host/microtasks.ts'
import type { PagePipes } from '../../pipes.ts'
import { type Classes, createClasses, type InterfaceName } from './classes.ts'
import type { Databases } from './databases.ts'
import { type Failure, toException } from './errors.ts'
import type { Remote, Transaction } from './protocol.ts'
import { type Backing, dispatch, type PathEvent, type Target } from './targets.ts'

/** A transaction, as far as its client keeps track of it. */
interface Activity {
  deactivate(): void
}

/** One page's end of its pipe to IndexedDB. */
export class Client implements Remote {
  readonly tab: NodeId
  readonly pipes: PagePipes
  readonly databases: Databases
  readonly classes: Classes = createClasses()
  /** The transactions that accept requests at this moment. */
  readonly active = new Set<Activity>()
  /** Those that have been created in the current task, and become inactive at its end. */
  readonly created: Activity[] = []
  /** The calls of the current task. They travel as one message, which halves the events of a bulk write. */
  private readonly outbox: (() => void)[] = []
  private endedAtMs: Millis | undefined
  /** Whether a call was lost with the page, so that none after it may arrive. */
  private isCutOff = false

  constructor(pipes: PagePipes, databases: Databases) {
    this.tab = pipes.host.id
    this.pipes = pipes
    this.databases = databases
    databases.pages.add(this)
    pipes.host.program.cleanups.push(() => {
      this.endedAtMs = pipes.kernel.elapsedMs
      pipes.toBrowser('indexeddb', 'the closing of its databases', () => databases.leave(this))
    })
  }

  /** Gives a backing the object that pages see. */
  expose<One extends Backing>(name: InterfaceName, backing: One): One {
    backing.api = new this.classes[name](backing)
    return backing
  }

  /** Errors of the page that follow on a fault of the storage leave an outcome unknown. */
  toException(failure: Failure): DOMException {
    if (failure.isFault === true) this.pipes.noteStorageFailure()
    return toException(failure)
  }

  send(what: string, task: () => void): void {
    this.pipes.toPage('indexeddb', what, task)
  }

  call(task: () => void): void {
    if (this.outbox.push(task) > 1) return
    this.pipes.host.program.defer(() => {
      this.deactivateCreated()
      const tasks = this.outbox.splice(0)
      const sentAtMs = this.pipes.kernel.elapsedMs
      const isDelayed = this.pipes.toBrowser('indexeddb', 'a call to IndexedDB', () => {
        // In Chromium, the calls of a page's last task race with its end.
        this.isCutOff ||= isDelayed && this.endedAtMs === sentAtMs
        if (!this.isCutOff && this.databases.pages.has(this)) for (const one of tasks) one()
      })
    })
  }

  hasCommitted({ scope, source }: Transaction): void {
    // The scope of an upgrade is empty if the database had no stores before it.
    this.pipes.trace('has committed to', () => scope.join(', ') || 'the new database', source)
    if (!this.pipes.host.program.hasEnded) this.pipes.reachInBrowser(TAB_STEPS.commit)
  }

  hasLost({ scope, source }: Transaction): void {
    this.pipes.trace('loses its uncommitted writes to', () => scope.join(', '), source)
  }

  /** Promise callbacks run after each listener. Returns whether a listener has thrown. */
  dispatch(event: PathEvent, path: readonly Target[]): boolean {
    const { program } = this.pipes.host
    let hasThrown = false
    dispatch(event, path, (listener) => {
      if (program.hasEnded) return
      try {
        listener()
      } catch (error) {
        hasThrown = true
        program.uncaught(error, 'uncaughtException')
      }
      drainMicrotasks()
      this.deactivateCreated()
    })
    return hasThrown
  }

  private deactivateCreated(): void {
    for (const transaction of this.created.splice(0)) transaction.deactivate()
  }
}
