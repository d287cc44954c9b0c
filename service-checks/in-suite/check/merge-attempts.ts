/** Makes one result of the attempts of a whole suite. */
import type { OperationFinding, OperationsResult } from '../../../checks/operation-results.ts'
import { factsOfCause, groupFindings } from '../../journeys/check/causes.ts'
import { mergeResults } from '../../journeys/check/tally.ts'
import { unique } from '../../search/data/lists.ts'
import { isEntryForWarnings } from '../../search/explain/known.ts'
import type { ConfirmedFinding } from '../trials/executor.ts'
import type { CheckedAttempt } from './attempt.ts'
import { specFor, type SuiteRules } from './options.ts'

export interface RouteFinding {
  readonly finding: OperationFinding
  readonly routes: readonly string[]
}

/** `onlyFinding`: the id of the only finding to report. */
export function mergeAttempts(
  attempts: readonly CheckedAttempt[],
  rules: SuiteRules,
  onlyFinding: string | undefined,
): { readonly operations: OperationsResult; readonly findings: readonly RouteFinding[] } {
  const knownWarnings = (rules.known ?? []).filter(isEntryForWarnings)
  const isReported = ({ finding, obstacle }: ConfirmedFinding): boolean => {
    if (obstacle !== undefined && finding.doubt === undefined) return false
    if (finding.known.every((entry) => knownWarnings.includes(entry))) return false
    return onlyFinding === undefined || finding.id === onlyFinding || finding.related.ids.includes(onlyFinding)
  }
  const reported = attempts.flatMap(({ findings }) => findings).filter(isReported)
  const ranked = reported.map((confirmed, depth) => ({ ...confirmed, depth }))
  // A finding in doubt does not fail the check, so it must not stand for one that does.
  const causes = [
    ...groupFindings(ranked.filter(({ finding }) => finding.doubt === undefined)),
    ...groupFindings(ranked.filter(({ finding }) => finding.doubt !== undefined)),
  ]
  const results = attempts.map((attempt) => ({ result: reviseResult(attempt, isReported, knownWarnings) }))
  const { settleMs } = specFor(rules, new Map(), [])
  return {
    operations: mergeResults(settleMs, results, causes),
    findings: causes.map((cause) => ({
      finding: { ...cause[0].finding, ...factsOfCause(cause) },
      routes: unique(cause[0].routes),
    })),
  }
}

function reviseResult(
  { result, findings }: CheckedAttempt,
  isReported: (finding: ConfirmedFinding) => boolean,
  knownWarnings: readonly string[],
): OperationsResult {
  const reportedIds = new Set(findings.filter(isReported).map(({ finding }) => finding.id))
  const trials = result.trials.map((count) => ({
    ...count,
    findings: count.findings.filter((id) => reportedIds.has(id)),
  }))
  // No more time has passed in the repetition of a trial, so an anomaly that has vanished there was not repaired.
  const vanished = result.repaired.map((id) => ({ kind: 'unconfirmed', id }) as const)
  const known = { ...result.known }
  for (const entry of knownWarnings)
    known[entry] = findings.filter(({ finding }) => finding.known.includes(entry)).length
  return { ...result, trials, known, unknown: [...result.unknown, ...vanished], repaired: [] }
}
