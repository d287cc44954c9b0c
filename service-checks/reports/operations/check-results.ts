import { type CheckResult, joinShards } from '../../results/check-result.ts'
import { type OperationsResult, RACE_KINDS } from '../../results/operation-results.ts'
import type { SimulationSummary } from '../../results/simulation-summary.ts'
import type { ResultReader, SearchOutline } from '../../../explore/scenario/directed-search.ts'
import { describeCheck } from './check-text.ts'

/** Lets a sweep read the result of a check of operations or journeys. */
export const CHECK_RESULTS: ResultReader = { outline: outlineCheck, join: joinShards }

function outlineCheck(result: CheckResult): SearchOutline {
  const { routes, operations, journeys } = result
  const details: Partial<SimulationSummary> = { routes, operations, ...(journeys && { journeys }) }
  return {
    ...describeCheck(result),
    faults: faultsOf(operations),
    known: operations.known,
    details,
  }
}

/** The trials with a fault. A check that was stopped does not say how many of its untried ones have one, so all count. */
function faultsOf(result: OperationsResult): SimulationSummary['faults'] {
  const counts = result.trials.filter(({ kind }) => !RACE_KINDS.has(kind))
  const tried = counts.reduce((sum, { trials }) => sum + trials, 0)
  const untried = result.unknown.map((reason) => (reason.kind === 'stopped' ? (reason.untried ?? 0) : 0))
  return { tried, possible: untried.reduce((sum, count) => sum + count, tried) }
}
