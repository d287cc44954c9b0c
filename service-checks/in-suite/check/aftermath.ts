/** Tests whether what a failed request leaves matters: keeps it, and sends the other requests that read its tables. */
import type { OperationFinding, WarningReason } from '../../results/operation-results.ts'
import { minus, unique } from '../../search/data/lists.ts'
import { ID_RANGES } from '../../search/data/masks.ts'
import { coveredBy, pathOf } from '../../search/data/paths.ts'
import type { Spec } from '../../search/data/spec.ts'
import { routesReading, usesOfRoute } from '../../search/data/table-use.ts'
import { serialTrial } from '../../search/data/trial.ts'
import { entryForWarnings } from '../../search/explain/known.ts'
import { isAmountOrJob } from '../../search/explain/mild-faults.ts'
import type { ObservedRequest } from '../hub/requests.ts'
import type { ConfirmedFinding, SuiteExecutor } from '../trials/executor.ts'
import type { Continuation } from '../trials/trial.ts'
import { maskGenerated } from './cache/generated-values.ts'
import { asSent } from './goals.ts'

export interface AftermathSetting {
  readonly spec: Spec
  readonly executor: SuiteExecutor
  /** The request that has failed. */
  readonly original: ObservedRequest
  readonly recentRequests: readonly ObservedRequest[]
}

/** Makes the finding a warning if no request notices its damage. `Hindsight` undoes that if further routes read it. */
export async function gradeByAftermath(
  confirmed: ConfirmedFinding,
  setting: AftermathSetting,
): Promise<OperationFinding> {
  const { finding, causeTrials = [] } = confirmed
  const { spec, executor, original } = setting
  const tables = unique(causeTrials.flatMap((one) => one.tables))
  if (!mayBeHarmless(confirmed, spec) || tables.some(coveredBy(spec.strict))) return finding
  const readersByTable = tables.map((table) => findReaders(table, setting))
  // Rows that no test reads may still be what the request is for.
  if (tables.length === 0 || readersByTable.some(({ length }) => length === 0)) return finding

  const requests = [...unique(readersByTable.flat()), original]
  const usual = await executor.continueAfter(serialTrial(), requests.map(asSent))
  if (usual === undefined || usual.some(({ response }) => response.outcome !== 'ok')) return finding
  const expected = summarize(usual)
  for (const { trial } of causeTrials) {
    const damaged = await executor.continueAfter(trial, requests.map(asSent))
    if (damaged === undefined || summarize(damaged) !== expected) return finding
  }
  const reasons = [{ kind: 'unnoticed', tables, routes: requests.map(({ route }) => route) }] as const
  if (finding.severity === 'warning') {
    const warningReasons = finding.warningReasons!.map((one) =>
      isProvisional(one) ? { ...one, otherwise: reasons } : one,
    )
    return { ...finding, warningReasons }
  }
  const known = unique(finding.known.map(entryForWarnings))
  return { ...finding, severity: 'warning', failsCheck: spec.failOn === 'warning', warningReasons: reasons, known }
}

/** Whether later requests may yet turn a warning with this reason into an error. */
function isProvisional(reason: WarningReason): boolean {
  return (reason.kind === 'log' || reason.kind === 'bookkeeping') && reason.otherwise === undefined
}

/** An amount, a call to a provider and a job matter even if no request shows them. */
function mayBeHarmless({ finding, result }: ConfirmedFinding, { strict }: Spec): boolean {
  const { severity, symptom, related, remainingChanges = [], warningReasons = [] } = finding
  if (severity === 'warning' && !warningReasons.some(isProvisional)) return false
  if (symptom.kind !== 'half done' || related.ids.length > 1) return false
  if (result.mockSteps?.some(({ effect }) => effect !== 'none')) return false
  const damage = [...remainingChanges, ...(related.damages ?? []).flatMap(({ differences }) => differences)]
  return !damage.some((one) => one.isCall || isAmountOrJob(one) || coveredBy(strict)(pathOf(one)))
}

/** The latest request of each other route that reads the table. */
function findReaders(table: string, { original, recentRequests }: AftermathSetting): readonly ObservedRequest[] {
  const readers = recentRequests.filter(({ route, isRead, isOk, taken, captured, obstacle }) => {
    const canRepeat = isOk && captured.app === original.captured.app && (obstacle ?? captured.obstacle) === undefined
    const steps = taken.map(({ service, access }) => ({ ...access(), to: service }))
    return canRepeat && route !== original.route && routesReading(table, usesOfRoute(route, isRead, steps)).length > 0
  })
  return [...new Map(readers.map((request) => [request.route, request])).values()]
}

/** A generated value that is not recognised makes two summaries differ, which leaves the finding an error. */
function summarize(continuations: readonly Continuation[]): string {
  const effects = continuations.map(({ response, steps, before, after }) => {
    const writes = unique([...Object.keys(before), ...Object.keys(after)])
      .sort()
      .flatMap((table) => {
        const { added: oldAdded = [], removed: oldRemoved = [] } = before[table] ?? {}
        const { added = [], removed = [] } = after[table] ?? {}
        const written = minus(added, oldAdded)
        const replacedCount = minus(removed, oldRemoved).length + minus(oldAdded, added).length
        return written.length + replacedCount === 0 ? [] : { table, written, replacedCount }
      })
    return { response, steps: steps.map(({ id }) => id), writes }
  })
  // The failed request has used up ids.
  const { firstId, spacing, count } = ID_RANGES
  const maskId = (digits: string): string =>
    Number(digits) >= firstId && Number(digits) < firstId + spacing * count ? '<id>' : digits
  return maskGenerated(effects, Date.now()).text.replaceAll(/\d+/g, maskId)
}
