import { mixText } from '../../sim/random/mix.ts'
import { needsLongRuns, settingsWithBug, systemOf } from '../scenario/planted.ts'
import type { StrategyName } from '../strategies/names.ts'
import type { Control, PlantedBug, Scenario, Settings } from '../scenario/scenario.ts'

/** A planted bug, which must be found, or a control, which must not be reported. */
export interface Mutant {
  readonly scenario: Scenario
  readonly system: string
  readonly id: string
  /** Undefined for a control. */
  readonly bug?: PlantedBug | undefined
  readonly settings: Settings
  /** The number of searches for this mutant, and the maximum number of runs in each. */
  readonly searches: number
  readonly budgetRuns: number
}

/** One search for one mutant by one strategy. */
export interface Trial {
  readonly mutant: Mutant
  readonly strategy: StrategyName
  readonly firstSeed: number
  /** Identifies the trial for a given first seed, regardless of which other mutants are measured. */
  readonly key: string
}

/** The default number of searches, and of runs per search, for each rarity. */
const EFFORT: { readonly [rarity in PlantedBug['rarity']]: { readonly searches: number; readonly runs: number } } = {
  common: { searches: 20, runs: 1_000 },
  rare: { searches: 20, runs: 5_000 },
  'very rare': { searches: 3, runs: 200_000 },
}
const EFFORT_FOR_CONTROLS = EFFORT.common
/** A default sweep has three long runs. */
const EFFORT_FOR_GROWTH = { searches: 3, runs: 3 }

function effortFor(bug: PlantedBug | undefined): typeof EFFORT_FOR_CONTROLS {
  if (bug === undefined) return EFFORT_FOR_CONTROLS
  return needsLongRuns(bug) ? EFFORT_FOR_GROWTH : EFFORT[bug.rarity]
}

/** The unmodified code serves as a control for every scenario that has planted bugs. */
const CORRECT: Control = { id: 'correct', about: 'nothing is changed' }

/** All mutants of some scenarios, the bugs first. */
export function mutantsOf(
  scenarios: readonly Scenario[],
  effort: { readonly searches?: number | undefined; readonly budgetRuns?: number | undefined },
): readonly Mutant[] {
  const mutantOf = (scenario: Scenario, id: string, bug?: PlantedBug): Mutant => {
    const usual = effortFor(bug)
    return {
      scenario,
      system: systemOf(scenario),
      id,
      bug,
      settings: id === CORRECT.id ? scenario.defaults : settingsWithBug(scenario, id),
      searches: effort.searches ?? usual.searches,
      budgetRuns: effort.budgetRuns ?? usual.runs,
    }
  }
  return scenarios.flatMap((scenario) => {
    const { bugs = [], controls = [] } = scenario
    if (bugs.length === 0) return []
    return [
      ...bugs.map((bug) => mutantOf(scenario, bug.id, bug)),
      ...[CORRECT, ...controls].map(({ id }) => mutantOf(scenario, id)),
    ]
  })
}

/** Seed spacing. Trials of a mutant never share a seed, and each mutant hashes to one of `PLACES` seed ranges. */
const SEEDS_PER_TRIAL = 1_000_000_000
export const MOST_TRIALS = 10_000
const SEEDS_PER_MUTANT = MOST_TRIALS * SEEDS_PER_TRIAL
const PLACES = 900
/** The largest first seed for which all seed ranges fit. */
export const LARGEST_FIRST_SEED = SEEDS_PER_TRIAL - 1

/**
 * Lists all trials in execution order, from common to very rare bugs. Bugs of equal rarity take turns, so that an
 * interrupted measurement has results for each. All strategies use the same seeds. Controls use only the first
 * strategy.
 */
export function trialsOf(
  mutants: readonly Mutant[],
  strategies: readonly StrategyName[],
  firstSeed: number,
): readonly Trial[] {
  const rounds = Math.max(0, ...mutants.map(({ searches }) => searches))
  const trials = Array.from({ length: rounds }, (_, index) => index).flatMap((index) =>
    mutants
      .filter(({ searches }) => index < searches)
      .flatMap((mutant) => {
        const { scenario, id, bug } = mutant
        const place = (mixText(mixText(0, scenario.name), id) >>> 0) % PLACES
        const seed = firstSeed + place * SEEDS_PER_MUTANT + index * SEEDS_PER_TRIAL
        return strategies.slice(0, bug === undefined ? 1 : undefined).map((strategy) => ({
          mutant,
          strategy,
          firstSeed: seed,
          key: `${scenario.name}/${id}/${strategy}/${index + 1}`,
        }))
      }),
  )
  return trials.sort((left, right) => stageOf(left.mutant) - stageOf(right.mutant))
}

/** Common bugs take minutes, controls spend all of their budget, and very rare bugs may take days. */
const STAGES: readonly (PlantedBug['rarity'] | undefined)[] = ['common', undefined, 'rare', 'very rare']

function stageOf({ bug }: Mutant): number {
  return STAGES.indexOf(bug?.rarity)
}
