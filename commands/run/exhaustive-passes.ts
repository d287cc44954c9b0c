/** The two searches of `petrel run --exhaustive`. */
import { chooseModels } from '../../explore/deviations/default-models.ts'
import { type BoundedModel, exploreDeviations } from '../../explore/exhaustive/by-deviations.ts'
import { exploreAll, refuseOtherNodes } from '../../explore/exhaustive/explore-all.ts'
import type { SearchMonitor } from '../../explore/exhaustive/result.ts'
import { smallSystem } from '../../explore/exhaustive/small-scenario.ts'
import { originOf } from '../../explore/exhaustive/system.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { DeviationPass, OrderPass } from '../../reports/exhaustive/report.ts'
import { createMonitor } from '../../runner/model-check/explore-all.ts'
import type { PlainData } from '../../sim/machine/machine.ts'
import { chooseBounds, chooseWorkload } from './exhaustive-model.ts'
import type { ExhaustiveOptions } from './exhaustive-options.ts'
import { reportProgress } from './exhaustive-progress.ts'
import type { RunOptions } from './run-options.ts'

export interface ModelCheck {
  readonly scenario: Scenario
  readonly options: RunOptions & ExhaustiveOptions
  /** The workload that the user has given. */
  readonly inputs: readonly PlainData[] | undefined
}

/** A second pass rarely finishes three deviations, even for a tiny system. */
const DEFAULT_DEVIATIONS = 3
/** The effort of a second pass, in simulated events. Raft needs this much to finish one deviation. */
const DEFAULT_WORK = 6_000_000
/** With more, the dozens of workloads that only add variety would take hours. */
const MAX_FURTHER_DEVIATIONS = 1

export function checkEveryOrder({ scenario, options, inputs }: ModelCheck): OrderPass {
  const { settings, seed } = chooseWorkload(scenario, options, inputs)
  const bounds = chooseBounds(settings, options)
  const system = smallSystem(scenario, settings, seed, inputs)
  const startedMs = performance.now()
  const result = exploreAll(system, bounds, monitorOf(scenario, options.timeLimit))
  const wallMs = Math.round(performance.now() - startedMs)
  return { settings, seed, operations: originOf(system)!.operations, bounds, result, wallMs }
}

/** Without `--deviations`, their number rises for as long as the default effort lasts. */
export function checkDeviations(
  { scenario, options, inputs }: ModelCheck,
  timeLimitMs: number | undefined,
): DeviationPass {
  const { deviations, maxStates, nodes, clients, operations, duration: durationMs, bug, seed } = options
  const startedMs = performance.now()
  const monitor = monitorOf(scenario, timeLimitMs)
  refuseOtherNodes(smallSystem(scenario, { ...scenario.defaults, operations: 0 }))
  const request = { nodes, clients, operations, inputs, durationMs, bug, seed, limits: options }
  const { main, further } = chooseModels(scenario, request)
  const furtherDeviations = deviations === undefined ? DEFAULT_DEVIATIONS : Math.min(deviations, MAX_FURTHER_DEVIATIONS)
  const models: readonly BoundedModel[] = [
    ...main.map((model) => ({ model, deviations: deviations ?? DEFAULT_DEVIATIONS })),
    ...further.map((model) => ({ model, deviations: furtherDeviations })),
  ]
  const limits = deviations === undefined ? { maxWork: DEFAULT_WORK } : { maxStates }
  const result = exploreDeviations(models, limits, monitor)
  const { drops, duplicates, kills, powerLosses } = options
  const bounds = { deviations: deviations ?? DEFAULT_DEVIATIONS, maxStates, drops, duplicates, kills, powerLosses }
  return { bounds, result, wallMs: Math.round(performance.now() - startedMs) }
}

function monitorOf({ name }: Scenario, timeLimitMs: number | undefined): SearchMonitor {
  return createMonitor({ timeLimitMs, onProgress: reportProgress(name, (line) => process.stderr.write(line)) })
}
