/** Plans the runs of simulated days that check `bounded`. */
import type { BoundedProperty } from '../../checks/bounded.ts'
import { freshRecipe, type PlanRequest } from './drawn-plan.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'
import { planOperations } from '../scenario/topology.ts'

const DEFAULT_DURATION_MS = 3 * 24 * 3_600_000
/** By default, a long run has the operations and the timer events of this many usual runs. */
const USUAL_RUNS = 25
/** A run that has shown growth is repeated at this many times its length. Only that costs more, and it is rare. */
export const CONFIRMATION_FACTOR = 4

export function findBounded(scenario: Scenario, settings: Settings): BoundedProperty | undefined {
  return scenario.properties(settings).find((property) => property.kind === 'bounded')
}

/** A long run has only the network's background loss. A crash would clear the memory in which a leak shows. */
export function planLongRun({ scenario, seed, settings, choice }: PlanRequest): RunPlan | undefined {
  const property = findBounded(scenario, settings)
  if (property === undefined) return undefined
  const { defaults } = scenario
  const {
    durationMs = DEFAULT_DURATION_MS,
    operations = USUAL_RUNS * defaults.operations,
    timeoutFactor = Math.max(1, Math.floor(durationMs / (USUAL_RUNS * defaults.durationMs))),
  } = property
  const { luck, network, syncMs } = freshRecipe(scenario, seed, settings, { nemesis: choice.nemesis })
  const long = { ...settings, durationMs, operations, isLong: true, timeoutFactor }
  return withWorkload(scenario, { scenario: scenario.name, seed, luck, network, syncMs, faults: [] }, long)
}

/** The same load for longer, which tells growth from something that is still filling up to its bound. */
export function planConfirmation(scenario: Scenario, plan: RunPlan): RunPlan {
  const { settings } = plan
  return withWorkload(scenario, plan, {
    ...settings,
    durationMs: CONFIRMATION_FACTOR * settings.durationMs,
    operations: CONFIRMATION_FACTOR * settings.operations,
  })
}

type Unloaded = Omit<RunPlan, 'settings' | 'operations' | 'calmAtMs' | 'endMs'>

/** Workloads leave the end of a run for the recovery. The load is not steady there, so the run stops before it. */
function withWorkload(scenario: Scenario, plan: Unloaded, settings: Settings): RunPlan {
  const operations = planOperations(scenario, plan.seed, settings)
  const lastMs = operations.reduce((latestMs, { atMs }) => Math.max(latestMs, atMs), 0)
  const endMs = Math.ceil(lastMs >= settings.durationMs / 4 ? lastMs : settings.durationMs)
  return { ...plan, settings, operations, calmAtMs: endMs, endMs }
}
