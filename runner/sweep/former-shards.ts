/** Reads the shards of versions up to 0.4, which have the result of a check as JSON in the names of their counters. */
import { type RouteCoverage, withStatuses } from '../../service-checks/results/check-result.ts'
import type { JourneysResult } from '../../service-checks/results/journey-results.ts'
import type { OperationsResult } from '../../service-checks/results/operation-results.ts'
import { detailsOfCall, factKey, SEPARATOR } from '../../explore/coverage.ts'
import type { SweepPart } from '../../explore/sweep/sweep.ts'
import type { UndeclaredCall } from '../../explore/undeclared.ts'

/** Version 0.3 has its result only in sentences, which stay among the counters. */
const NO_TRIALS: OperationsResult = {
  trials: [],
  missedSteps: 0,
  settleMs: 0,
  prunedTrials: 0,
  resetCosts: [],
  known: {},
  repaired: [],
  omissions: [],
  remarks: [],
  unknown: [],
}

export function withTypedResult(part: SweepPart): SweepPart {
  if (part.facts === undefined) return part
  const facts: Record<string, number> = {}
  let operations = NO_TRIALS
  let journeys: JourneysResult | undefined
  for (const [key, count] of Object.entries(part.facts)) {
    const [kind, first = '', call = '', calls = ''] = key.split(SEPARATOR)
    if (kind === 'operations') operations = JSON.parse(first) as OperationsResult
    else if (kind === 'journeys') journeys = JSON.parse(first) as JourneysResult
    else if (kind === 'unanswered' && call.startsWith('{'))
      facts[factKey(kind, first, calls, ...detailsOfCall(JSON.parse(call) as UndeclaredCall))] = count
    else facts[key] = count
  }
  if (facts['complete'] === undefined) return { ...part, facts }
  const checked = journeys?.checked ?? [...new Set(operations.trials.map(({ operation }) => operation))]
  const routes: RouteCoverage[] = [
    ...checked.map((name) => ({ name, gaps: [] })),
    ...(journeys?.unchecked ?? []).map(({ route, reason }) => ({ name: route, gaps: [{ reason }] })),
  ]
  const unit = journeys === undefined ? 'operation' : 'route'
  return { ...part, facts, check: withStatuses({ unit, routes, operations, journeys }) }
}
