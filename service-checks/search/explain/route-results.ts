/** Builds the result of a whole check from those of its searches. */
import { type CheckParts, type CheckResult, type RouteGap, withStatuses } from '../../results/check-result.ts'
import type { OperationsResult } from '../../results/operation-results.ts'
import { Secrets } from '../../../reports/activity/secrets.ts'
import { unique } from '../data/lists.ts'
import type { Spec } from '../data/spec.ts'

/** The user has chosen to leave out all that such a route writes, so it does not prevent a pass. */
const ONLY_IGNORED: RouteGap = { reason: 'bookkeeping', detail: 'it changes only data that is in "ignore"' }

/** Masks the credentials in the responses that the result quotes. */
export function checkResultOf(parts: CheckParts): CheckResult {
  const unknown = new Secrets().redactData(parts.operations.unknown)
  return withStatuses({ ...parts, operations: { ...parts.operations, unknown } })
}

export function operationsCheckResult(spec: Pick<Spec, 'operations'>, operations: OperationsResult): CheckResult {
  const names = unique(Object.values(spec.operations).map(({ name }) => name))
  const routes = names.map((name) => ({ name, gaps: gapsOf(spec, operations, name) }))
  return checkResultOf({ unit: 'operation', routes, operations })
}

/** What one search has left unchecked of the operation with this name. */
export function gapsOf(
  spec: Pick<Spec, 'operations'>,
  { unknown, trials }: OperationsResult,
  name: string,
): RouteGap[] {
  // The label of a derived request is that of its original with a suffix.
  const isOwn = (label: string): boolean =>
    Object.hasOwn(spec.operations, label) ? spec.operations[label]!.name === name : label.startsWith(`${name} (`)
  const gaps = unknown.flatMap((reason): RouteGap[] => {
    if (reason.kind === 'no effect' && reason.isIgnored === true) return isOwn(reason.operation) ? [ONLY_IGNORED] : []
    if (reason.kind === 'fails alone' || reason.kind === 'no effect' || reason.kind === 'steps missed')
      return isOwn(reason.operation) ? [{ reason: reason.kind }] : []
    const isCutShort = reason.kind === 'stopped' && (reason.untried === undefined || reason.operations.includes(name))
    return isCutShort ? [{ reason: 'not finished' }] : []
  })
  const hasGivenUp = unknown.length > 0 && trials.length === 0
  return gaps.length === 0 && hasGivenUp ? [{ reason: 'not finished' }] : gaps
}
