import type { FaultKind } from '../../sim/faults/faults.ts'
import { extended } from '../../sim/machine/records.ts'
import { independentStream } from '../../sim/random/random.ts'
import { checkScenario } from '../scenario/checked-scenario.ts'
import { drawFaults } from '../strategies/fault-plan.ts'
import { guidedRecipe } from '../guided/knowledge.ts'
import type { Recipe } from '../guided/recipe.ts'
import { databasesOf, programsOf, withIdleGap } from './programs.ts'
import { withFewerRestarts } from './restarts.ts'
import type { RunPlan } from '../result.ts'
import type { NetworkOptions, Scenario, Settings } from '../scenario/scenario.ts'
import type { StrategyName } from '../strategies/names.ts'
import { planOperations, subjectOf } from '../scenario/topology.ts'
import { aimedAtMessages } from './message-plan.ts'
import { planAftermath } from './aftermath-plan.ts'
import { sampleTraffic } from './sample-traffic.ts'
import { aimAtActions, aimAtSteps } from './step-plan.ts'
import { aimAtFailovers, hasFailovers } from './failover-plan.ts'
import { aimAtTabs } from './tab-plan.ts'

export { planOperations, subjectOf, topologyOf } from '../scenario/topology.ts'

/** Each run draws one network speed and one disk speed. Their ratio decides races, such as a reply against a sync. */
const LATENCY_SCALES = [0.3, 1, 1, 2] as const
const SYNC_MS = [
  [0.2, 2],
  [0.2, 2],
  [1, 10],
  [5, 30],
  [20, 80],
] as const

/** Each aimed move needs a run of the fault phase to find its step, so there are few. */
const MOVES_AT_MESSAGES = [1, 1, 2] as const
const MOVES_IN_AFTERMATH = 3
/** Protocols over datagrams mostly fail by the order of their messages, and less often at a single step. */
const CHANCE_OF_SELECTING_TYPES = 0.8

/** Options for choosing the faults of a run. */
export interface PlanChoice {
  /** Only these kinds of faults. */
  readonly nemesis?: readonly FaultKind[] | undefined
  readonly strategy?: StrategyName | undefined
  /** The plans that a guided search has collected and mutates. */
  readonly corpus?: readonly Recipe[] | undefined
  /** The runs that the search of a script test has planned, by the seed that they replace. */
  readonly recipes?: Readonly<Record<number, Recipe>> | undefined
}

/**
 * Generates the workload, network and faults for a seed. The same arguments give the same plan. A plan mutated by a
 * guided search keeps the seed and workload of its parent.
 */
export function planRun(scenario: Scenario, seed: number, settings: Settings, choice: PlanChoice = {}): RunPlan {
  checkScenario(scenario)
  if (scenario.search !== undefined) {
    const recipe = choice.recipes?.[seed] ?? { ...freshRecipe(scenario, seed, settings, {}), script: { random: true } }
    return planOf(scenario, recipe, settings)
  }
  if (scenario.asyncNodes?.countTabSteps !== undefined) {
    const aimed = aimAtTabs(scenario, planQuietRun(scenario, seed, settings), choice)
    if (aimed !== undefined) return adjusted(scenario, aimed)
  }
  const moves = countAimedMoves(scenario, seed, settings, choice.strategy)
  if (moves > 0) {
    const quiet = planQuietRun(scenario, seed, settings)
    const aimed = aimAtSteps(scenario, quiet, moves, choice.nemesis)
    if (aimed !== undefined) return adjusted(scenario, aimed)
  } else if (choice.strategy === 'aftermath') {
    const { nemesis } = choice
    return planAftermath(scenario, seed, (one) => planRun(scenario, one, settings, { nemesis }), nemesis)
  } else if (choice.strategy === 'messages') {
    const quiet = planQuietRun(scenario, seed, settings)
    const aimed = aimedAtMessages(scenario, quiet, choice.nemesis)
    if (aimed !== undefined) return adjusted(scenario, aimed)
  } else if (choice.strategy === 'failovers' && hasFailovers(scenario, settings)) {
    return adjusted(scenario, aimAtFailovers(scenario, planQuietRun(scenario, seed, settings), choice.nemesis))
  }
  const corpus = choice.strategy === 'guided' ? (choice.corpus ?? []) : []
  const guided = guidedRecipe(seed, corpus, recoveryStart(scenario, settings))
  const plan = planOf(scenario, guided ?? freshRecipe(scenario, seed, settings, choice), settings)
  const isDefault = (choice.strategy ?? 'default') === 'default'
  if (!isDefault && moves === 0) return plan
  const general = withFewerRestarts(plan, programsOf(scenario, seed, settings))
  const { asyncNodes } = scenario
  return asyncNodes === undefined ? general : aimAtActions(scenario, asyncNodes, general, choice.nemesis)
}

function planQuietRun(scenario: Scenario, seed: number, settings: Settings): RunPlan {
  return expanded(scenario, freshRecipe(scenario, seed, settings, { nemesis: [] }), settings)
}

/** How many moves a strategy aims at steps. Bytes on TCP have no message types, which it would otherwise select. */
function countAimedMoves(scenario: Scenario, seed: number, settings: Settings, strategy?: StrategyName): number {
  if (strategy === 'aftermath') return scenario.asyncNodes === undefined ? 0 : MOVES_IN_AFTERMATH
  if (strategy !== 'messages' || programsOf(scenario, seed, settings).length === 0) return 0
  const random = independentStream(seed, 'aimed moves')
  const hasTypes = sampleTraffic(scenario, settings).types.length > 0
  return hasTypes && random.chance(CHANCE_OF_SELECTING_TYPES) ? 0 : random.pick(MOVES_AT_MESSAGES)
}

/** Expands a recipe into a full plan. */
export function planOf(scenario: Scenario, recipe: Recipe, settings: Settings): RunPlan {
  return adjusted(scenario, withIdleGap(scenario, expanded(scenario, recipe, settings)))
}

function expanded(scenario: Scenario, recipe: Recipe, settings: Settings): RunPlan {
  return {
    scenario: scenario.name,
    ...recipe,
    settings,
    operations: planOperations(scenario, recipe.seed, settings),
    calmAtMs: recoveryStart(scenario, settings),
    endMs: settings.durationMs,
  }
}

function adjusted(scenario: Scenario, plan: RunPlan): RunPlan {
  return Object.assign(plan, scenario.adjustPlan?.(plan, plan.seed))
}

function recoveryStart(scenario: Scenario, settings: Settings): number {
  return Math.round(settings.durationMs * scenario.calmAt)
}

function freshRecipe(scenario: Scenario, seed: number, settings: Settings, choice: PlanChoice): Recipe {
  const { nodes, menu, changeMembers } = subjectOf(scenario, seed, settings)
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
    databases: databasesOf(scenario, seed, settings),
    menu,
    changeMembers,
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
