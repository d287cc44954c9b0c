/** The pass of a model check that explores whole runs, on this host or on a fleet. */
import { chooseModels } from '../../explore/deviations/default-models.ts'
import { type BoundedModel, DeviationSearch } from '../../explore/deviations/search/search.ts'
import { type ModelOrigin, portableOf } from '../../explore/deviations/search/task.ts'
import { resultOf } from '../../explore/exhaustive/by-deviations.ts'
import { refuseOtherNodes } from '../../explore/exhaustive/explore-all.ts'
import type { SearchMonitor, SearchStop } from '../../explore/exhaustive/result.ts'
import { smallSystem } from '../../explore/exhaustive/small-scenario.ts'
import { exploreOnWorkers } from '../../runner/model-check/deviations.ts'
import type { OpenRunner } from '../../runner/sweep/task.ts'
import type { ModelCheck } from './exhaustive-orders.ts'
import { monitorOf } from './exhaustive-progress.ts'
import type { ModelCheckReport } from './exhaustive-reports.ts'

export interface DeviationCheck extends ModelCheck {
  readonly openRunner: OpenRunner
  readonly timeLimitMs: number | undefined
  /** Stops the search early with partial results. */
  readonly signal?: AbortSignal
}

/** A second pass rarely finishes three deviations, even for a tiny system. */
const DEFAULT_DEVIATIONS = 3
/** The effort of a second pass, in simulated events. Raft needs this much to finish one deviation. */
const DEFAULT_WORK = 6_000_000
/** The dozens of workloads that only add variety would take hours with more deviations than this. */
const MAX_FURTHER_DEVIATIONS = 1

const INTERRUPTED: SearchStop = { limit: 'time', reason: 'the check was interrupted' }

/** The number of deviations rises for as long as the default effort lasts, unless `--deviations` sets it. */
export async function checkDeviations(check: DeviationCheck): Promise<ModelCheckReport> {
  const { scenario, options, inputs, openRunner, signal } = check
  const { deviations, maxStates, drops, duplicates, kills, powerLosses, shard } = options
  const startedMs = performance.now()
  const watchLimits = monitorOf(scenario.name, check.timeLimitMs)
  const monitor: SearchMonitor = (progress) => (signal?.aborted === true ? INTERRUPTED : watchLimits(progress))
  const origin = { limits: { drops, duplicates, kills, powerLosses }, inputs }
  const search = new DeviationSearch(listModels(check, origin), shard)
  const limits = deviations === undefined ? { maxWork: DEFAULT_WORK } : { maxStates }
  const end = await exploreOnWorkers({ search, origin, limits, openRunner, monitor })
  const result = resultOf(search.models, end)
  const bounds = { deviations: deviations ?? DEFAULT_DEVIATIONS, maxStates, ...origin.limits }
  const wallMs = Math.round(performance.now() - startedMs)
  const report = { scenario: scenario.name, byDeviations: { bounds, result, wallMs, shard } }
  if (shard === undefined) return report
  const models = search.models.map((one) => ({ model: portableOf(one.model, origin), deviations: one.deviations }))
  const ending = end === undefined ? 'complete' : end === 'violation' ? 'violation' : 'cut'
  return { ...report, forMerge: { models, levels: search.ownTallies, ending, wallMs } }
}

function listModels({ scenario, options }: ModelCheck, origin: ModelOrigin): readonly BoundedModel[] {
  const { deviations, nodes, clients, operations, duration: durationMs, bug, seed } = options
  refuseOtherNodes(smallSystem(scenario, { ...scenario.defaults, operations: 0 }))
  const { main, further } = chooseModels(scenario, { ...origin, nodes, clients, operations, durationMs, bug, seed })
  const furtherDeviations = deviations === undefined ? DEFAULT_DEVIATIONS : Math.min(deviations, MAX_FURTHER_DEVIATIONS)
  return [
    ...main.map((model) => ({ model, deviations: deviations ?? DEFAULT_DEVIATIONS })),
    ...further.map((model) => ({ model, deviations: furtherDeviations })),
  ]
}
