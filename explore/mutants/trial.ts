import type { RunMode } from '../run/run.ts'
import type { Search } from '../sweep/search.ts'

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

/** The client oracle needs runs to continue after an invariant is violated. */
export function modeOf(oracle: Oracle): RunMode {
  return { keepGoing: oracle !== 'internal' }
}

/** Continues a trial for up to `count` runs. `search` must be at the trial's current position. */
export function continueTrial(search: Search, begun: TrialProgress, oracle: Oracle, count: number): TrialProgress {
  let { hit, clientHit, unknown } = begun
  const endRuns = begun.runs + count
  while (!isOver({ runs: search.runs, hit, clientHit, unknown }, oracle, endRuns)) {
    const { seed, verdict, violations, clientVisible } = search.next(modeOf(oracle))
    const run = search.runs
    if (verdict === 'violated') hit ??= { run, seed, property: violations[0]!.property }
    if (clientVisible !== undefined) clientHit ??= { run, seed, property: clientVisible.property }
    if (verdict === 'unknown') unknown++
  }
  return { runs: search.runs, hit, clientHit, unknown }
}
