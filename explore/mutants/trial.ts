/**
 * A trial is one of several independent searches for a planted bug, measured by the number of runs until the first
 * detection. This follows G. Klees et al., "Evaluating fuzz testing", CCS 2018.
 */

/**
 * What counts as a detection. `internal`: any property, including invariants on node state. `client`: only
 * client-visible properties. `both`: measures each separately over the same runs.
 */
export const ORACLES = ['internal', 'client', 'both'] as const
export type Oracle = (typeof ORACLES)[number]

/** The first run that detected the bug. */
export interface Hit {
  /** Counted from 1. */
  readonly run: number
  readonly seed: number
  readonly property: string
}

/** The progress of a trial as plain data, so that another worker can resume it. */
export interface TrialProgress {
  readonly runs: number
  /** The first detection by any property. */
  readonly hit?: Hit | undefined
  /** The first detection by a client-visible property. It never precedes `hit`. */
  readonly clientHit?: Hit | undefined
  /** The number of runs with the verdict `unknown`. */
  readonly unknown: number
}

export const UNBEGUN: TrialProgress = { runs: 0, unknown: 0 }

/** A trial ends when all selected oracles have detected the bug, or its budget is exhausted. */
export function isOver({ runs, hit, clientHit }: TrialProgress, oracle: Oracle, budgetRuns: number): boolean {
  return runs >= budgetRuns || (oracle === 'internal' ? hit : clientHit) !== undefined
}
