import type { Hit, TrialProgress } from './trial.ts'

/** Statistics over the trials for one bug. */
export interface TrialFigures {
  /** The number of trials that found the bug or exhausted their budget. Unfinished trials are ignored. */
  readonly done: number
  readonly found: number
  /** The median runs to detection, with a miss counted as the full budget. Null until a trial has finished. */
  readonly medianRuns: number | null
  /** Whether the median trial missed the bug, so that the median is only a lower bound. */
  readonly isAtLeast: boolean
}

/** Statistics for one planted bug and one oracle. */
export interface LevelFigures {
  readonly strategy: TrialFigures
  /** Undefined if there is no baseline. */
  readonly baseline: TrialFigures | undefined
  /** The baseline's median divided by the strategy's. Undefined if either is unknown. */
  readonly timesFewer: number | undefined
}

/** Summarizes trials that share a budget. `hitOf` selects the detection for the desired oracle. */
export function trialFigures(
  trials: readonly TrialProgress[],
  budgetRuns: number,
  hitOf: (trial: TrialProgress) => Hit | undefined,
): TrialFigures {
  const hits = trials
    .flatMap((trial) => {
      const run = hitOf(trial)?.run
      if (run !== undefined && run <= budgetRuns) return [run]
      return trial.runs >= budgetRuns ? [Infinity] : []
    })
    .sort((left, right) => left - right)
  const middle = [hits[(hits.length - 1) >> 1], hits[hits.length >> 1]].filter((runs) => runs !== undefined)
  const counted = middle.map((runs) => Math.min(runs, budgetRuns))
  return {
    done: hits.length,
    found: hits.filter((runs) => runs !== Infinity).length,
    medianRuns: counted.length === 0 ? null : (counted[0]! + counted[1]!) / 2,
    isAtLeast: middle.includes(Infinity),
  }
}
