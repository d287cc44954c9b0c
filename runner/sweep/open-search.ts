import { openSearch, type Search } from '../../explore/sweep/search.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { SweepRequest } from '../../explore/sweep/sweep.ts'
import { continueTrial, modeOf, type Oracle, type TrialProgress } from '../../explore/mutants/trial.ts'

/** A slice of a trial. */
export interface TrialSlice {
  readonly key: string
  readonly firstSeed: number
  readonly begun: TrialProgress
  readonly oracle: Oracle
  /** The maximum number of runs. */
  readonly count: number
}

/** The previous slice's search. A worker stays with one trial, so a guided search can keep its corpus. */
const last: { key?: string; search?: Search } = {}

export function runSlice(scenario: Scenario, request: SweepRequest, slice: TrialSlice): TrialProgress {
  const search = searchAt(scenario, request, slice)
  const progress = continueTrial(search, slice.begun, slice.oracle, slice.count)
  Object.assign(last, { key: slice.key, search })
  return progress
}

function searchAt(scenario: Scenario, request: SweepRequest, { key, firstSeed, begun, oracle }: TrialSlice): Search {
  if (last.key === key && last.search?.runs === begun.runs) return last.search
  const search = openSearch(scenario, request, firstSeed, begun.runs)
  while (search.runs < begun.runs) search.next(modeOf(oracle))
  return search
}
