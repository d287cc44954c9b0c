import { actionOf, type History, type Operation } from '../../checks/history.ts'
import { samePlain } from '../../checks/plain.ts'
import type { HistoryProperty } from '../../checks/property.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import type { PlannedOperation } from '../scenario/scenario.ts'
import { NO_NODES, rejects } from './breakable.ts'
import type { Model } from './model.ts'
import { EVENTS_PER_WORLD, firstSchedule, NaturalRun } from './natural-run.ts'

/** Limits the search for the workloads of one seed to a fraction of a second. */
const MAX_EVENTS = 30_000

/** Learns how operations affect each other, from runs of a model without faults. */
export class Probe {
  private readonly model: Model
  private readonly checks: readonly HistoryProperty[]
  private readonly alone = new Map<PlannedOperation, Operation | undefined>()
  private eventsLeft = MAX_EVENTS

  constructor(model: Model) {
    const properties = model.scenario.properties(model.plan.settings)
    this.model = model
    this.checks = properties
      .filter((one) => one.kind === 'history')
      .filter((one) => one.prefixClosed || one.clientVisible)
  }

  get isSpent(): boolean {
    return this.eventsLeft <= 0
  }

  /**
   * Whether the result of `read` depends on an earlier `write`. It is `checked` if a property rejects the result that
   * `read` has alone. A broken system may return that result after the write too.
   */
  observes(read: PlannedOperation, write: PlannedOperation): 'checked' | 'unchecked' | 'no' {
    if (!this.alone.has(read)) this.alone.set(read, this.listResults([read])[0])
    const stale = this.alone.get(read)
    const [first, second] = this.listResults([write, read])
    if (stale === undefined || first === undefined || second === undefined) return 'no'
    const withStaleResult = [first, { ...second, outcome: stale.outcome, output: stale.output }]
    if (this.isRejected(withStaleResult) && !this.isRejected([first])) return 'checked'
    return hasSameResult(stale, second) ? 'no' : 'unchecked'
  }

  /** Whether a read changes nothing. `repeat` has the same input. */
  isPure(read: PlannedOperation, repeat: PlannedOperation, write: PlannedOperation): boolean {
    const [, first, second] = this.listResults([write, read, repeat])
    return first !== undefined && second !== undefined && hasSameResult(first, second)
  }

  succeeds(operation: PlannedOperation): boolean {
    return this.listResults([operation])[0]?.outcome === 'ok'
  }

  countEvents(operations: readonly PlannedOperation[]): number {
    let last: World | undefined
    this.simulate(operations, (world) => (last = world))
    return last!.hash.events
  }

  /** The node that gets the first message of the last operation. */
  findLastServer(operations: readonly PlannedOperation[]): NodeId | undefined {
    let server: NodeId | undefined
    this.simulate(operations, ({ delivery, history }) => {
      delivery.onSend = (from, _type, to) => {
        if (from.role === 'client' && history.operations.length === operations.length) server ??= to?.id
      }
    })
    return server
  }

  private isRejected(history: History): boolean {
    return this.checks.some((property) => rejects(property, history, NO_NODES))
  }

  /** The operations that have got a response. */
  private listResults(operations: readonly PlannedOperation[]): History {
    return this.isSpent ? [] : this.simulate(operations).filter(({ outcome }) => outcome !== 'info')
  }

  private simulate(operations: readonly PlannedOperation[], observe?: (world: World) => void): History {
    const model = { ...this.model, operations }
    for (let schedule = firstSchedule(model); ;) {
      const run = new NaturalRun(model, schedule, () => false)
      observe?.(run.world)
      const ending = run.runFaultPhase()
      this.eventsLeft -= run.world.hash.events + EVENTS_PER_WORLD
      if (ending !== 'replaced') return run.steered.history
      schedule = run.schedule
    }
  }
}

function hasSameResult(left: Operation, right: Operation): boolean {
  return left.outcome === right.outcome && samePlain(left.output, right.output)
}

/** Operations of one kind have the same action, or else the same fields. Kinds only make workloads more varied. */
export function kindOf(operation: PlannedOperation): string {
  const { input } = operation
  return actionOf(operation) ?? (typeof input === 'object' && input !== null ? Object.keys(input).join() : typeof input)
}
