import { overallFigures, type OverallFigures } from './overall-figures.ts'
import { trialFigures, type LevelFigures } from './trial-figures.ts'
import type { StrategyName } from '../strategies/names.ts'
import type { Mutant, Trial } from './mutants.ts'
import type { Hit, Oracle, TrialProgress } from './trial.ts'

/** The configuration and progress of a `petrel mutants` measurement. */
export interface Measurement {
  readonly mutants: readonly Mutant[]
  readonly trials: readonly Trial[]
  /** Indexed by trial key. Trials that have not started are absent. */
  readonly progress: ReadonlyMap<string, TrialProgress>
  readonly strategy: StrategyName
  readonly baseline: StrategyName | undefined
  readonly oracle: Oracle
  readonly firstSeed: number
  readonly wallMs: number
}

export interface BugFigures {
  readonly mutant: Mutant
  readonly bug: NonNullable<Mutant['bug']>
  /** The statistics for each oracle. Undefined if that oracle was not selected. */
  readonly internal: LevelFigures | undefined
  readonly client: LevelFigures | undefined
  /** For each property, the number of searches in which it detected the bug first. */
  readonly properties: { readonly [name: string]: number }
}

export interface ControlFigures {
  readonly mutant: Mutant
  /** The number of searches that exhausted their budget or reported a false positive. */
  readonly done: number
  readonly runs: number
  readonly unknown: number
  readonly reported: readonly Hit[]
}

export interface MutantsFigures {
  readonly bugs: readonly BugFigures[]
  /** The statistics across all bugs for each oracle. Undefined if no bug was measured with it. */
  readonly overall: { readonly internal: OverallFigures | undefined; readonly client: OverallFigures | undefined }
  readonly controls: readonly ControlFigures[]
  /** Whether all requested searches have finished. */
  readonly complete: boolean
  readonly runs: number
  readonly verdict: 'ok' | 'violated' | 'unknown'
}

/** The statistics to display when there is room for only one oracle. */
export function headline({ internal, client }: BugFigures): LevelFigures {
  return (internal ?? client)!
}

/**
 * Summarizes a measurement. The verdict is `violated` if a control was reported or a search missed a common bug.
 * Otherwise it is `unknown` until all searches have finished.
 */
export function mutantsFigures(measurement: Measurement): MutantsFigures {
  const { mutants, trials, progress } = measurement
  const bugs = mutants.flatMap((mutant) =>
    mutant.bug === undefined ? [] : [bugFigures(measurement, mutant, mutant.bug)],
  )
  const controls = mutants.filter(({ bug }) => bug === undefined).map((mutant) => controlFigures(measurement, mutant))
  const failed = controls.some(({ reported }) => reported.length > 0) || bugs.some(isMissedThoughCommon)
  const complete =
    bugs.every(({ mutant, internal, client }) => [internal, client].every((level) => isDone(level, mutant))) &&
    controls.every(({ mutant, done }) => done === mutant.searches)
  return {
    bugs,
    overall: {
      internal: overallFigures(bugs.flatMap(({ internal }) => internal ?? [])),
      client: overallFigures(bugs.flatMap(({ client }) => client ?? [])),
    },
    controls,
    complete,
    runs: trials.reduce((sum, { key }) => sum + (progress.get(key)?.runs ?? 0), 0),
    verdict: failed ? 'violated' : complete ? 'ok' : 'unknown',
  }
}

/**
 * Whether a search missed a bug that is rated common. A search with only the client oracle uses `clientRarity`, because
 * a bug that invariants detect at once may rarely be visible to clients.
 */
export function isMissedThoughCommon(figures: BugFigures): boolean {
  const { rarity, clientRarity = rarity } = figures.bug
  const { done, found } = headline(figures).strategy
  return (figures.internal === undefined ? clientRarity : rarity) === 'common' && found < done
}

function isDone(level: LevelFigures | undefined, { searches }: Mutant): boolean {
  return (
    level === undefined || [level.strategy, level.baseline].every((figures) => (figures?.done ?? searches) === searches)
  )
}

function bugFigures(measurement: Measurement, mutant: Mutant, bug: NonNullable<Mutant['bug']>): BugFigures {
  const { oracle, strategy } = measurement
  const properties = new Map<string, number>()
  for (const { hit, clientHit } of progressOf(measurement, mutant, strategy)) {
    const property = (oracle === 'client' ? clientHit : hit)?.property.replace(/\(.*\)/, '')
    if (property !== undefined) properties.set(property, (properties.get(property) ?? 0) + 1)
  }
  return {
    mutant,
    bug,
    internal: oracle === 'client' ? undefined : levelFigures(measurement, mutant, ({ hit }) => hit),
    client: oracle === 'internal' ? undefined : levelFigures(measurement, mutant, ({ clientHit }) => clientHit),
    properties: Object.fromEntries(properties),
  }
}

function levelFigures(
  measurement: Measurement,
  mutant: Mutant,
  hitOf: (trial: TrialProgress) => Hit | undefined,
): LevelFigures {
  const { strategy: name, baseline: other } = measurement
  const figuresOf = (strategy: StrategyName) =>
    trialFigures(progressOf(measurement, mutant, strategy), mutant.budgetRuns, hitOf)
  const strategy = figuresOf(name)
  const baseline = other === undefined ? undefined : figuresOf(other)
  const medians = [strategy.medianRuns, baseline?.medianRuns ?? null] as const
  const known = medians[0] !== null && medians[1] !== null && strategy.found > 0
  return { strategy, baseline, timesFewer: known ? medians[1]! / medians[0]! : undefined }
}

function progressOf(
  { trials, progress }: Measurement,
  mutant: Mutant,
  strategy: StrategyName,
): readonly TrialProgress[] {
  return trials
    .filter((trial) => trial.mutant === mutant && trial.strategy === strategy)
    .flatMap(({ key }) => progress.get(key) ?? [])
}

function controlFigures(measurement: Measurement, mutant: Mutant): ControlFigures {
  const all = progressOf(measurement, mutant, measurement.strategy)
  const hits = all.flatMap(({ hit, clientHit }) => hit ?? clientHit ?? [])
  return {
    mutant,
    done: all.filter(({ runs, hit }) => hit !== undefined || runs >= mutant.budgetRuns).length,
    runs: all.reduce((sum, { runs }) => sum + runs, 0),
    unknown: all.reduce((sum, { unknown }) => sum + unknown, 0),
    reported: hits,
  }
}
