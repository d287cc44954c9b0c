import { thrownBy, withPlace } from '../../../explore/run/asked.ts'
import type { Supervisor } from '../../../explore/scenario/scenario.ts'
import { UsageError } from '../../../explore/usage-error.ts'
import type { ReplicaValue, Trace } from '../../../sim/events/trace.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { positionOf } from '../../../sim/process/stack.ts'
import type { World } from '../../../sim/world.ts'
import { type Thrown, userFrames } from '../../host/thrown.ts'
import { decodeData } from '../data.ts'
import { describeAction } from '../run/actions.ts'
import type { RunInput } from '../run/nodes.ts'
import { type Inspection, listReplicas, type NodeProcess, type RunState } from '../run/process.ts'
import { annotateTrace } from './annotate.ts'
import type { Baseline } from './baseline.ts'
import { areEqual, findDivergence, type Reading } from './divergence.ts'
import { findLost, findRepeated } from './exactly-once.ts'
import type { Finding } from './finding.ts'
import { listGaps } from './gaps.ts'
import { ConnectionRecovery } from './recovery.ts'

/** The checks that need no assertion, in the order in which they apply. Each relies on those before it. */
export const CHECKS = [
  'nodes start and actions finish',
  'replicas converge',
  'exactly once',
  'connections settle',
] as const
export type CheckName = (typeof CHECKS)[number]

/** TCP keep-alive finds a half-open connection after 70 s, and the client must then reconnect and catch up. */
const BASE_RECOVERY_MS = 120_000
/** Nodes that were late to settle must stay so for a while, in case they only passed through such a state. */
const STEADY_MS = 1000
/** After a long outage, clients wait longer between attempts, so a loop has longer quiet periods. */
const STEADY_AFTER_OUTAGE_MS = 10_000

/**
 * A late retry can still break replicas that agree, so some runs wait for their pending timers. Waiting in all would
 * multiply the cost of nodes that poll.
 */
const WAITING_RUNS = { oneIn: 3, maxTimerMs: 60_000 }

/** Follows one run of async nodes, decides when it has settled, and checks its final state. */
export class RunSupervisor implements Supervisor {
  readonly state: RunState
  private readonly recoveryMs: Millis
  /** The end of the faults or the planned time of the last action, whichever is later. */
  private readonly lastPlannedMs: Millis
  private readonly world: World
  private readonly baseline: Baseline
  private readonly connections: ConnectionRecovery | undefined
  private readonly hadLongOutage: boolean
  /** The value of each replica that has handled no event since it was read. */
  private readonly cache = new Map<NodeId, Inspection<string>>()
  private readonly values: ReplicaValue[] = []
  private readonly tracedTexts = new Map<NodeId, string>()
  /** The run lasts at least until the data that faults have held up has arrived, and awaited timers have fired. */
  private earliestEndMs = 0
  private steadyAtMs: Millis | undefined
  private isSettled = false
  private finalTexts: readonly string[] = []
  /** The first error of the `exactlyOnce` callback. It fails the run even if the callback accepts later values. */
  private exactlyOnceError: Finding | undefined
  private verdict: Partial<Record<CheckName, Finding>> | undefined

  constructor(input: RunInput, state: RunState, world: World, baseline: Baseline) {
    const { maxRecoveryMs, longOutages } = input.definition
    const { calmAtMs = 0, faults = [], trace } = world.options
    this.state = state
    this.world = world
    this.baseline = baseline
    // Retransmissions and reconnects back off exponentially, so the next one can be as far away as the outage was long.
    this.recoveryMs = maxRecoveryMs ?? BASE_RECOVERY_MS + calmAtMs + 2 * baseline.longestTimerMs
    this.lastPlannedMs = input.operations.reduce((lastMs, { atMs }) => Math.max(lastMs, atMs), calmAtMs)
    this.connections =
      longOutages === false ? undefined : new ConnectionRecovery(input, state, world, baseline.idleUsage)
    this.hadLongOutage = faults.some(
      (fault) => 'forMs' in fault && Math.min(fault.forMs, calmAtMs) > STEADY_AFTER_OUTAGE_MS,
    )
    if (trace === true) state.payloads = []
  }

  /** An action that starts late, because earlier ones were slow, gets the whole time to take effect. */
  get deadlineMs(): Millis {
    const lastBegunMs = this.world.history.operations.at(-1)?.invokedAtMs ?? 0
    return Math.ceil(Math.max(this.lastPlannedMs, lastBegunMs) + this.recoveryMs)
  }

  handled(node: NodeId): void {
    this.cache.delete(node)
    if (this.world.options.trace !== true) return
    const process = listReplicas(this.state).find(({ id }) => id === node)
    const reading = process?.read()
    if (reading === undefined) return
    const text = 'value' in reading ? reading.value : `(read threw ${reading.thrown.heading})`
    if (text !== this.tracedTexts.get(node)) this.values.push({ node, event: this.world.hash.events, text })
    this.tracedTexts.set(node, text)
  }

  hasSettled(): boolean {
    const { nowMs, kernels } = this.world
    const steadyMs = this.hadLongOutage ? STEADY_AFTER_OUTAGE_MS : STEADY_MS
    if (this.steadyAtMs === undefined) {
      this.steadyAtMs = this.hadLongOutage ? nowMs + steadyMs : nowMs
      this.earliestEndMs = Math.max(kernels.connections.lastDueUs / 1000, nowMs + this.chooseTimerWaitMs())
    }
    // The replicas are read again before the run ends, because a value can change with time alone.
    if (nowMs >= this.steadyAtMs) this.cache.clear()
    if (nowMs < this.earliestEndMs || !this.isQuiet()) this.steadyAtMs = nowMs + steadyMs
    this.isSettled = nowMs >= this.steadyAtMs
    return this.isSettled
  }

  /** The violation of one check. There is none in a run that was cut off before the end of its recovery phase. */
  find(check: CheckName): Finding | undefined {
    if (!this.isSettled && this.world.nowMs < this.deadlineMs) return undefined
    this.verdict ??= this.judge()
    return this.verdict[check]
  }

  listGaps(): readonly string[] {
    return listGaps(this.state, this.world, this.baseline, this.finalTexts)
  }

  annotate(trace: Trace): Trace {
    const [finding] = Object.values(this.verdict ?? {})
    return annotateTrace(trace, this.state, this.values, finding?.subject)
  }

  private chooseTimerWaitMs(): Millis {
    if (this.world.options.seed % WAITING_RUNS.oneIn !== 0) return 0
    const timers = [...this.state.processes.values()].flatMap((process) => process.listTimers())
    const waitsMs = timers.map(({ remainingMs }) => remainingMs)
    return Math.max(0, ...waitsMs.filter((ms) => ms <= WAITING_RUNS.maxTimerMs))
  }

  private isQuiet(): boolean {
    if (this.findUnfinished() !== undefined) return false
    const readings = this.readAll()
    if (!Array.isArray(readings) || !areEqual(readings)) return false
    if (this.checkItems(readings, findLost) !== undefined) return false
    return this.connections?.looksUsual() ?? true
  }

  private judge(): Partial<Record<CheckName, Finding>> {
    const unfinished = this.findUnfinished()
    if (unfinished !== undefined) return { 'nodes start and actions finish': this.explained(unfinished) }
    // A value can also change with time alone.
    if (!this.isSettled) this.cache.clear()
    const readings = this.readAll()
    if (!Array.isArray(readings)) return { 'replicas converge': readings }
    this.finalTexts = readings.map(({ text }) => text)
    const divergence = findDivergence(readings, [...this.state.actions.values()])
    if (divergence !== undefined) return { 'replicas converge': this.explained(divergence) }
    const notOnce = this.checkItems(readings, findRepeated) ?? this.checkItems(readings, findLost)
    if (this.exactlyOnceError !== undefined) return { 'exactly once': this.exactlyOnceError }
    if (notOnce !== undefined) return { 'exactly once': this.explained(notOnce) }
    const unsettled = this.isSettled ? undefined : this.connections?.judge()
    return unsettled === undefined ? {} : { 'connections settle': unsettled }
  }

  private explained(finding: Finding): Finding {
    return { ...finding, because: [...(finding.because ?? []), ...(this.connections?.describeDisconnected() ?? [])] }
  }

  private findUnfinished(): Finding | undefined {
    for (const process of this.state.processes.values()) {
      // The fault model may allow a node to be lost permanently.
      if (this.world.node(process.id).lost) continue
      const finding = describeUnfinished(process)
      if (finding !== undefined) return { ...finding, nodes: [process.id], isStall: true }
    }
    return undefined
  }

  private readAll(): Reading[] | Finding {
    const readings: Reading[] = []
    for (const process of listReplicas(this.state)) {
      const { id, role } = process
      const reading = this.cache.get(id) ?? process.read()
      this.cache.set(id, reading)
      if ('thrown' in reading)
        return {
          shape: `read of ${role.name} throws`,
          summary: `read of ${id} threw ${describeThrown(reading.thrown)}`,
          nodes: [id],
        }
      readings.push({ node: id, role: role.name, text: reading.value })
    }
    return readings
  }

  private checkItems([reading]: readonly Reading[], check: typeof findLost): Finding | undefined {
    const { exactlyOnce, name } = this.state.definition
    if (exactlyOnce === undefined || reading === undefined) return undefined
    const value = decodeData(reading.text)
    let items: readonly unknown[]
    try {
      items = exactlyOnce(value)
    } catch (error) {
      this.exactlyOnceError ??= describeExactlyOnceError(error, reading)
      return undefined
    }
    if (Array.isArray(items)) return check(items, [...this.state.actions.values()])
    throw new UsageError(
      'bad-scenario',
      `${name}: exactlyOnce must return an array, also for the value ${reading.text}.`,
    )
  }
}

function describeExactlyOnceError(error: unknown, { node }: Reading): Finding {
  const { wrong, thrownAt } = thrownBy('exactly once', error)
  return { shape: 'exactlyOnce throws', summary: withPlace(wrong, thrownAt), nodes: [node] }
}

function describeUnfinished(process: NodeProcess): Finding | undefined {
  const { id, role, startError, runningAction } = process
  if (startError !== undefined)
    return {
      shape: `start of ${role.name} fails`,
      summary: `start of ${id} has not succeeded. Its last error was: ${startError}`,
    }
  if (process.program.hasEnded) return { shape: `${role.name} is down`, summary: `${id} has exited` }
  if (!process.hasStarted) return { shape: `start of ${role.name} hangs`, summary: `start of ${id} has not returned` }
  if (runningAction !== undefined)
    return {
      shape: `${runningAction.action} hangs`,
      summary: `${describeAction(runningAction)} on ${id} has not finished`,
    }
  return process.isBusy ? { shape: 'actions are left', summary: `${id} has not begun all its actions` } : undefined
}

export function describeThrown({ heading, frames }: Thrown): string {
  const [frame] = userFrames(frames)
  return frame === undefined ? heading : `${heading}, at ${positionOf(frame)}`
}
