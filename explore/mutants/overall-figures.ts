import type { LevelFigures, TrialFigures } from './trial-figures.ts'

/** The cost of one strategy across several bugs. */
export interface MedianOfBugs {
  /** The median, across bugs, of the median runs to detection. A search that missed counts as its full budget. */
  readonly medianRuns: number
  /** Whether the median is only a lower bound, because a value at or below it is one. */
  readonly isAtLeast: boolean
  /** The numbers of successful and of finished searches, across all bugs. */
  readonly found: number
  readonly done: number
}

/** Statistics for one oracle, across the bugs that have a finished search for every strategy. */
export interface OverallFigures {
  readonly bugs: number
  readonly strategy: MedianOfBugs
  /** Undefined if there is no baseline. */
  readonly baseline: MedianOfBugs | undefined
  /** The speedup: the baseline's median divided by the strategy's. */
  readonly timesFewer: number | undefined
  /** The median of the speedups for individual bugs. */
  readonly timesFewerBugByBug: number | undefined
}

/** Undefined if no bug is measured yet. */
export function overallFigures(levels: readonly LevelFigures[]): OverallFigures | undefined {
  const measured = levels.filter(
    ({ strategy, baseline }) => strategy.medianRuns !== null && baseline?.medianRuns !== null,
  )
  if (measured.length === 0) return undefined
  const strategy = medianOf(measured.map((level) => level.strategy))
  const baselines = measured.flatMap((level) => level.baseline ?? [])
  const baseline = baselines.length === 0 ? undefined : medianOf(baselines)
  return {
    bugs: measured.length,
    strategy,
    baseline,
    timesFewer: baseline === undefined ? undefined : baseline.medianRuns / strategy.medianRuns,
    timesFewerBugByBug:
      baseline === undefined
        ? undefined
        : middleOf(measured.map((level) => level.baseline!.medianRuns! / level.strategy.medianRuns!)),
  }
}

function middleOf(values: readonly number[]): number {
  const sorted = [...values].sort((left, right) => left - right)
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2
}

function medianOf(ofBugs: readonly TrialFigures[]): MedianOfBugs {
  const medians = ofBugs.map(({ medianRuns }) => medianRuns!).sort((left, right) => left - right)
  const upper = medians[medians.length >> 1]!
  return {
    medianRuns: middleOf(medians),
    // An underestimate can change the median only if it lies at or below it.
    isAtLeast: ofBugs.some(({ medianRuns, isAtLeast }) => isAtLeast && medianRuns! <= upper),
    found: ofBugs.reduce((sum, { found }) => sum + found, 0),
    done: ofBugs.reduce((sum, { done }) => sum + done, 0),
  }
}
