/** Makes one result of the attempts of a whole suite. */
import type { CheckResult, RouteCoverage } from '../../results/check-result.ts'
import type { OperationFinding, OperationsResult, UnracedPair } from '../../results/operation-results.ts'
import { factsOfCause, groupFindings } from '../../journeys/check/causes.ts'
import { mergeResults } from '../../journeys/check/tally.ts'
import { unique } from '../../search/data/lists.ts'
import { findEqualEntry, isEntryForWarnings } from '../../search/explain/known.ts'
import { checkResultOf } from '../../search/explain/route-results.ts'
import type { AttemptFinding, CheckedAttempt } from './attempt.ts'
import { specFor, type SuiteRules } from './options.ts'
import { withSpecificLine } from './specific-lines.ts'

export type RouteFinding = Omit<AttemptFinding, 'obstacle'>

/** All that a result is made of, as plain data. */
export interface CheckSummary {
  readonly attempts: readonly CheckedAttempt[]
  readonly routes: readonly (RouteCoverage & { readonly isInOtherShard?: boolean })[]
  readonly unracedPairs: readonly UnracedPair[]
}

/**
 * Returns the result and the findings of a check. If `onlyFinding` is set, only the finding with that id is reported.
 */
export function concludeCheck(
  summary: CheckSummary,
  rules: SuiteRules,
  onlyFinding?: string,
): { readonly result: CheckResult; readonly findings: readonly RouteFinding[] } {
  const { operations: merged, findings } = mergeAttempts(summary.attempts, rules, onlyFinding)
  const operations = { ...merged, unracedPairs: summary.unracedPairs }
  const routes = summary.routes.map((route) => (route.isInOtherShard === true ? { ...route, isExcluded: true } : route))
  return { result: checkResultOf({ unit: 'route', routes, operations }), findings }
}

function mergeAttempts(
  attempts: readonly CheckedAttempt[],
  rules: SuiteRules,
  onlyFinding: string | undefined,
): { readonly operations: OperationsResult; readonly findings: readonly RouteFinding[] } {
  const knownWarnings = (rules.known ?? []).filter(isEntryForWarnings)
  const isReported = ({ finding, obstacle }: AttemptFinding): boolean => {
    if (obstacle !== undefined && finding.doubt === undefined) return false
    if (isAccepted(finding, knownWarnings)) return false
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
      finding: { ...withSpecificLine(cause, causes), ...factsOfCause(cause) },
      routes: unique(cause[0].routes),
      testFiles: cause[0].testFiles,
    })),
  }
}

function isAccepted({ known }: OperationFinding, knownWarnings: readonly string[]): boolean {
  return known.every((entry) => findEqualEntry(knownWarnings, entry) !== undefined)
}

function reviseResult(
  { result, findings }: CheckedAttempt,
  isReported: (finding: AttemptFinding) => boolean,
  knownWarnings: readonly string[],
): OperationsResult {
  const reportedIds = new Set(findings.filter(isReported).map(({ finding }) => finding.id))
  const accepted = findings.filter(({ finding }) => isAccepted(finding, knownWarnings))
  const acceptedIds = new Set(accepted.map(({ finding }) => finding.id))
  const trials = result.trials.map((count) => ({
    ...count,
    hasKnownFinding: count.hasKnownFinding || count.findings.some((id) => acceptedIds.has(id)),
    findings: count.findings.filter((id) => reportedIds.has(id)),
  }))
  // No more time has passed in the repetition of a trial, so an anomaly that has vanished there was not repaired.
  const vanished = result.repaired.map((id) => ({ kind: 'unconfirmed', id }) as const)
  const known = { ...result.known }
  for (const entry of knownWarnings)
    known[entry] = findings.filter(({ finding }) => finding.known.some((own) => findEqualEntry([entry], own))).length
  const guessesOfWarnings = findings.filter(isReported).flatMap(({ finding }) => finding.guesses ?? [])
  const guesses = [...(result.guesses ?? []), ...guessesOfWarnings]
  return { ...result, trials, known, guesses, unknown: [...result.unknown, ...vanished], repaired: [] }
}
