import type { Millis } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import type { RunInput } from '../run/nodes.ts'
import type { PendingTimer } from '../steps/process-sites.ts'
import type { RunState } from '../run/process.ts'
import { BASE_RECOVERY_MS, type Baseline } from './baseline.ts'

/** A back-off is as long as the outage before it, up to the time after which TCP gives up. */
const MAX_BACK_OFF_MS = 930_000
/** Nodes that were late to settle must stay so for a while, in case they only passed through such a state. */
const STEADY_MS = 1000
/** After a long outage, clients wait longer between attempts, so a loop has longer quiet periods. */
const STEADY_AFTER_OUTAGE_MS = 10_000
/**
 * A late timer can still break replicas that agree, so some runs wait for all pending ones. Waiting in all runs would
 * multiply the cost of nodes that poll.
 */
const WAITING_RUNS = { oneIn: 3, maxTimerMs: 60_000 }
/** A retry that is due later than this is taken for none. */
const MAX_RETRY_MS = 3_600_000
/** Nodes that agree wait for a retry only if the events until then cost no more than a few runs. */
const MAX_WAITING_EVENTS = 2000

/** Decides for how long a run waits: until the nodes have been quiet for a while, or their time to recover is over. */
export class Deadlines {
  readonly recoveryMs: Millis
  private readonly state: RunState
  private readonly world: World
  private readonly baseline: Baseline
  private readonly hasFixedLimit: boolean
  /** The end of the faults, the planned time of the last action or that of an awaited retry, whichever is latest. */
  private lastPlannedMs: Millis
  private readonly hadLongOutage: boolean
  /** The run lasts at least until the data that faults have held up has arrived, and awaited timers have fired. */
  private earliestEndMs = 0
  private steadyAtMs: Millis | undefined
  private longestRetryMs = 0

  constructor({ definition, operations }: RunInput, state: RunState, world: World, baseline: Baseline) {
    const { maxRecoveryMs, maxSilenceMs } = definition
    const { calmAtMs = 0, faults = [] } = world.options
    this.state = state
    this.world = world
    this.baseline = baseline
    this.hasFixedLimit = maxRecoveryMs !== undefined
    const usualMs = BASE_RECOVERY_MS + Math.min(calmAtMs, MAX_BACK_OFF_MS) + 2 * baseline.longestTimerMs
    const silenceMs = faults.some(({ kind }) => kind === 'dead-connection') ? maxSilenceMs || 0 : 0
    this.recoveryMs = (maxRecoveryMs ?? usualMs) + silenceMs
    const timed = operations.filter(({ isFinal }) => isFinal !== true)
    this.lastPlannedMs = timed.reduce((lastMs, { atMs }) => Math.max(lastMs, atMs), calmAtMs)
    this.hadLongOutage = faults.some(
      (fault) => 'forMs' in fault && Math.min(fault.forMs, calmAtMs) > STEADY_AFTER_OUTAGE_MS,
    )
  }

  /** An action that starts late, because earlier ones were slow, gets the whole time to take effect. */
  get deadlineMs(): Millis {
    const lastBegunMs = this.world.history.operations.at(-1)?.invokedAtMs ?? 0
    return Math.ceil(Math.max(this.lastPlannedMs, lastBegunMs) + this.recoveryMs)
  }

  /** Whether the run ends at this check if the nodes are still quiet. */
  isAboutToEnd(): boolean {
    return this.world.nowMs >= this.startWaiting()
  }

  isSteady(isQuiet: () => boolean): boolean {
    const { nowMs } = this.world
    this.startWaiting()
    if (nowMs < this.earliestEndMs || !isQuiet()) this.steadyAtMs = nowMs + this.steadyMs
    return nowMs >= this.steadyAtMs!
  }

  /** Whether the time to recover is over. A retry that is longer than all before it starts that time again. */
  isOver(): boolean {
    const { nowMs } = this.world
    if (nowMs < this.deadlineMs) return false
    const minLengthMs = Math.max(this.longestRetryMs, this.recoveryMs / 4)
    const retries = this.hasFixedLimit ? [] : this.listRetries().filter(({ lengthMs }) => lengthMs > minLengthMs)
    if (retries.length === 0) return true
    this.longestRetryMs = Math.max(...retries.map(({ lengthMs }) => lengthMs))
    this.lastPlannedMs = nowMs + Math.max(...retries.map(({ remainingMs }) => remainingMs))
    return false
  }

  /** The nodes have been given more to do. The run may end at the first check that finds them quiet. */
  restart(): void {
    this.lastPlannedMs = this.world.nowMs
    this.earliestEndMs = 0
    this.steadyAtMs = this.world.nowMs
  }

  private get steadyMs(): Millis {
    return this.hadLongOutage ? STEADY_AFTER_OUTAGE_MS : STEADY_MS
  }

  /** Returns the time at which the nodes count as steady if they stay quiet. */
  private startWaiting(): Millis {
    const { nowMs, kernels } = this.world
    if (this.steadyAtMs !== undefined) return this.steadyAtMs
    this.earliestEndMs = Math.max(kernels.connections.lastDueUs / 1000, nowMs + this.chooseTimerWaitMs())
    this.steadyAtMs = this.hadLongOutage ? nowMs + this.steadyMs : nowMs
    return this.steadyAtMs
  }

  private chooseTimerWaitMs(): Millis {
    const waitsForAll = this.world.options.seed % WAITING_RUNS.oneIn === 0
    const all = waitsForAll ? [...this.state.processes.values()].flatMap((process) => process.listTimers()) : []
    const soon = all.filter(({ remainingMs }) => remainingMs <= WAITING_RUNS.maxTimerMs)
    const affordableMs = (1000 * MAX_WAITING_EVENTS) / this.baseline.idleEventsPerSecond
    const retries = this.listRetries().filter(({ remainingMs }) => remainingMs <= affordableMs)
    return Math.max(0, ...[...soon, ...retries].map(({ remainingMs }) => remainingMs))
  }

  /** The pending timers that only faults have led to. */
  private listRetries(): readonly PendingTimer[] {
    const unusual = [...this.state.processes.values()].flatMap((process) =>
      process.listTimers().filter((timer) => this.baseline.timers.isUnusual(process.role.name, timer)),
    )
    return unusual.filter(({ remainingMs }) => remainingMs <= MAX_RETRY_MS)
  }
}
