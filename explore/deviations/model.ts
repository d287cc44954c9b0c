import type { RunPlan } from '../result.ts'
import type { PlannedOperation, Scenario, Settings } from '../scenario/scenario.ts'
import { subjectOf } from '../scenario/topology.ts'
import { AllowedDeviations, type FaultLimits, listLatencies } from './allowed.ts'
import type { Schedule } from './schedule.ts'
import { findEndOfStartUs, maxWaitUs } from './settling.ts'

/** The duration of a sync in the natural schedule. It is the shortest that a sweep draws. */
const SYNC_MS = 0.2
/** A crashed node is back after this time. A partition or a pause stands for a longer absence. */
export const RESTART_MS = 1
/** Operations that have not begun are planned this many durations ahead, where no run gets to. */
const PARKED_AFTER_DURATIONS = 100

/** One configuration of a scenario with one workload. A search explores each model separately. */
export interface Model {
  readonly scenario: Scenario
  /** The plan without faults and operations. Its recovery phase begins at the latest time that the scenario allows. */
  readonly plan: RunPlan
  readonly allowed: AllowedDeviations
  /** In the order in which they begin. Their planned times are ignored. */
  readonly operations: readonly PlannedOperation[]
  /** How many of the last operations wait for the recovery phase. */
  readonly finalOperations: number
  /** When the nodes have finished their start. Operations begin after it, and a run without any deviates until then. */
  readonly settledUs: number
  /** The longest that a step of an exchange takes: a handshake, a message, a sync or a restart. */
  readonly stepUs: number
}

export interface ModelSetup {
  readonly scenario: Scenario
  readonly settings: Settings
  readonly limits: FaultLimits
  /** Decides the scenario's `choose` calls. */
  readonly seed: number
  /** Decides the nodes' random draws. Default: `seed`. */
  readonly luck?: number
}

/** Creates a model without operations. */
export function createModel({ scenario, settings, limits, seed, luck = seed }: ModelSetup): Model {
  const calmAtMs = Math.round(settings.durationMs * scenario.calmAt)
  const unadjusted = { settings, network: scenario.network, faults: [], calmAtMs, endMs: settings.durationMs }
  const network = scenario.adjustPlan?.({ ...unadjusted, operations: [] }, seed)?.network ?? scenario.network
  const plan: RunPlan = {
    ...unadjusted,
    scenario: scenario.name,
    seed,
    luck,
    network: { ...network, loss: 0, duplication: 0, anyOrder: false, inOrder: true },
    syncMs: [SYNC_MS, SYNC_MS],
    operations: [],
  }
  const latencyMs = Math.max(...listLatencies(network).map(([minMs]) => minMs))
  return {
    scenario,
    plan,
    allowed: new AllowedDeviations(subjectOf(scenario, seed, settings).menu, network, limits),
    operations: [],
    finalOperations: 0,
    settledUs: findEndOfStartUs(scenario, plan),
    stepUs: Math.round(1000 * (2 * latencyMs + SYNC_MS + RESTART_MS)),
  }
}

/** For a scenario that has no operations: its runs deviate for as long as a wait may take, and not only in their start. */
export function withLongestStart(model: Model): Model {
  return { ...model, settledUs: maxWaitUs(model.plan) }
}

/** When the operation with this index is planned for as long as it has not begun. */
export function parkedAtMs({ plan }: Model, index: number): number {
  return Math.ceil(PARKED_AFTER_DURATIONS * plan.endMs) + index
}

/** The ordinary plan of a schedule. Operations that have not begun are parked. */
export function planOfSchedule(model: Model, { faults, startsUs }: Schedule, calmAtMs: number): RunPlan {
  const operations = model.operations.map((operation, index) => {
    const startUs = startsUs[index]
    return { ...operation, atMs: startUs === undefined ? parkedAtMs(model, index) : startUs / 1000 }
  })
  return { ...model.plan, faults, operations, calmAtMs }
}
