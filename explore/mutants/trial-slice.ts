import type { RunMode } from '../run/run.ts'
import { needsLongRuns } from '../scenario/planted.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { runSeed, type SweepRequest } from '../sweep/sweep.ts'
import { isOver, type Oracle, type TrialProgress } from './trial.ts'

/** A part of a trial, short enough for one task of a worker. */
export interface TrialSlice {
  readonly firstSeed: number
  readonly begun: TrialProgress
  readonly oracle: Oracle
  /** The maximum number of runs. */
  readonly count: number
}

export function continueTrial(scenario: Scenario, request: SweepRequest, slice: TrialSlice): TrialProgress {
  const { firstSeed, begun, oracle, count } = slice
  // No other strategy checks `bounded`.
  const isLong = needsLongRuns(scenario.bugs?.find(({ id }) => id === request.settings.bug))
  const fitting: SweepRequest = isLong ? { ...request, strategy: 'long' } : request
  // The client oracle needs runs to continue after an invariant is violated.
  const mode: RunMode = { keepGoing: oracle !== 'internal', wire: request.wire === true }
  let { runs, hit, clientHit, unknown } = begun
  while (!isOver({ runs, hit, clientHit, unknown }, oracle, begun.runs + count)) {
    const { seed, verdict, violations, clientVisible } = runSeed(scenario, fitting, firstSeed + runs, mode).result
    runs++
    if (verdict === 'violated') hit ??= { run: runs, seed, property: violations[0]!.property }
    if (clientVisible !== undefined) clientHit ??= { run: runs, seed, property: clientVisible.property }
    if (verdict === 'unknown') unknown++
  }
  return { runs, hit, clientHit, unknown }
}
