/** Plans whose workload, network and faults are drawn from the seed. */
import type { FaultKind } from '../../sim/faults/faults.ts'
import { extended } from '../../sim/machine/records.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { World } from '../../sim/world.ts'
import type { RunPlan } from '../result.ts'
import type { NetworkOptions, Scenario, Settings } from '../scenario/scenario.ts'
import { planOperations, subjectOf } from '../scenario/topology.ts'
import { drawFaults } from '../strategies/fault-plan.ts'
import type { IngredientName, StrategyName } from '../strategies/names.ts'
import { databasesOf, programsOf, stopHandlersOf, withIdleGap } from './programs.ts'
import type { Recipe } from './recipe.ts'

/** Each run draws one network speed and one disk speed. Their ratio decides races, such as a reply against a sync. */
const LATENCY_SCALES = [0.3, 1, 1, 2] as const
const SYNC_MS = [
  [0.2, 2],
  [0.2, 2],
  [1, 10],
  [5, 30],
  [20, 80],
] as const

/** Options for choosing the faults of a run. */
export interface PlanChoice {
  /** Only these kinds of faults. */
  readonly nemesis?: readonly FaultKind[] | undefined
  readonly strategy?: StrategyName | undefined
  /** The runs that the search of a script test has planned, by the seed that they replace. */
  readonly recipes?: Readonly<Record<number, Recipe>> | undefined
}

/** Like `PlanChoice`, but it may also name one ingredient of the default strategy. */
export interface DrawChoice extends Pick<PlanChoice, 'nemesis'> {
  readonly strategy?: StrategyName | IngredientName | undefined
}

export interface PlanRequest {
  readonly scenario: Scenario
  readonly seed: number
  readonly settings: Settings
  readonly choice: PlanChoice
}

/** A plan that may still lack faults. It is complete once it has been run, which may be done only once. */
export interface RunDraft {
  readonly plan: RunPlan
  /** Call this with the world of the plan before its first event. It adds faults to both while the run goes on. */
  readonly strike?: (world: World) => void
}

/** Plans a run, or leaves it to the next planner by returning undefined. */
export type Planner = (request: PlanRequest) => RunPlan | undefined

export function planDrawnRun(request: Omit<PlanRequest, 'choice'> & { readonly choice: DrawChoice }): RunPlan {
  const { scenario, seed, settings, choice } = request
  return planOf(scenario, freshRecipe(scenario, seed, settings, choice), settings)
}

export function planScript({ scenario, seed, settings, choice }: PlanRequest): RunPlan {
  const recipe = choice.recipes?.[seed] ?? { ...freshRecipe(scenario, seed, settings, {}), script: { random: true } }
  return planOf(scenario, recipe, settings)
}

export function planQuietRun({ scenario, seed, settings }: PlanRequest): RunPlan {
  return expanded(scenario, freshRecipe(scenario, seed, settings, { nemesis: [] }), settings)
}

/** Expands a recipe into a full plan. */
export function planOf(scenario: Scenario, recipe: Recipe, settings: Settings): RunPlan {
  return adjusted(scenario, withIdleGap(scenario, expanded(scenario, recipe, settings)))
}

export function expanded(scenario: Scenario, recipe: Recipe, settings: Settings): RunPlan {
  return {
    scenario: scenario.name,
    ...recipe,
    settings,
    operations: planOperations(scenario, recipe.seed, settings),
    calmAtMs: recoveryStart(scenario, settings),
    endMs: settings.durationMs,
  }
}

export function adjusted(scenario: Scenario, plan: RunPlan): RunPlan {
  return Object.assign(plan, scenario.adjustPlan?.(plan, plan.seed))
}

export function recoveryStart(scenario: Scenario, settings: Settings): number {
  return Math.round(settings.durationMs * scenario.calmAt)
}

export function freshRecipe(scenario: Scenario, seed: number, settings: Settings, choice: DrawChoice): Recipe {
  const { nodes, menu, changeMembers, deploysDatagrams } = subjectOf(scenario, seed, settings)
  const random = independentStream(seed, 'network')
  // An empty list of fault kinds also turns off background loss and duplication.
  const share = choice.nemesis?.length === 0 ? 0 : 1
  const loss = share * scenario.network.loss * random.pick([0, 1, 1, 3])
  const duplication = share * scenario.network.duplication * random.pick([0, 1, 1, 3])
  const scale = random.pick(LATENCY_SCALES)
  const programs = programsOf(scenario, seed, settings)
  const subject = {
    nodes,
    programs,
    stopHandlers: stopHandlersOf(scenario, nodes),
    databases: databasesOf(scenario, seed, settings),
    menu,
    changeMembers,
    deploysDatagrams,
    calmAtMs: recoveryStart(scenario, settings),
    nemesis: choice.nemesis,
  }
  const { faults, anyOrder } = drawFaults(seed, subject, choice.strategy)
  const network = extended(scaleLatencies(scenario.network, scale), { loss, duplication })
  return {
    seed,
    luck: seed,
    network: anyOrder ? extended(network, { anyOrder }) : network,
    syncMs: random.pick(SYNC_MS),
    faults,
  }
}

/** Multiplies all latencies by `scale`. */
function scaleLatencies(
  { latencyMs, zones, bytesPerSecond }: NetworkOptions,
  scale: number,
): Omit<NetworkOptions, 'loss' | 'duplication'> {
  const scaled = ([min, max]: NetworkOptions['latencyMs']): NetworkOptions['latencyMs'] => [min * scale, max * scale]
  return {
    latencyMs: scaled(latencyMs),
    ...(zones === undefined ? {} : { zones: { ...zones, latencyMs: zones.latencyMs.map((row) => row.map(scaled)) } }),
    ...(bytesPerSecond === undefined ? {} : { bytesPerSecond }),
  }
}
