import { DAMAGES } from '../../results/finding-cause.ts'
import {
  type Difference,
  needsFault,
  OPERATION_CHECKS,
  type Symptom,
  type TrialKind,
  type WarningReason,
} from '../../results/operation-results.ts'
import { differsOnlyInTimes } from '../../../sim/encoding/time-cells.ts'
import { sortedBy, unique } from '../data/lists.ts'
import { findMocksOfFile, pathOf } from '../data/paths.ts'
import type { Spec } from '../data/spec.ts'
import { type Anomaly, checkOf, identityOf } from '../judge/anomaly.ts'
import type { Adviser } from './hints.ts'

/** Anomalies with the same cause, the most informative first. */
export type Group = readonly [Anomaly, ...Anomaly[]]

function tablesOf({ differences }: Anomaly): string[] {
  return unique(differences.map(({ table }) => table))
}

/** Groups anomalies by cause, worst first. */
export function groupByCause(
  spec: Spec,
  adviser: Pick<Adviser, 'adviceFor' | 'damageOf'>,
  anomalies: readonly Anomaly[],
): readonly Group[] {
  const ranked = sortedBy(anomalies, (anomaly) => [
    Number(anomaly.warning !== undefined),
    Number(adviser.adviceFor(anomaly).isPossiblyHarmless),
    // A failure that the service has cleaned up must not stand for one that it has not.
    Number(
      adviser.adviceFor(anomaly).hints.some(({ option }) => option === 'failureStates' || option === 'compensations'),
    ),
    Number(differsOnlyInTimes(anomaly)),
    DAMAGES.indexOf(adviser.damageOf(anomaly)),
    OPERATION_CHECKS.indexOf(checkOf(anomaly)),
    // Wrong data says more than a status.
    Number(anomaly.differences.length === 0),
    // A trial that aims at a step reproduces regardless of timing.
    Number(anomaly.result.trial.target === undefined),
    Number(anomaly.result.trial.operations.some((label) => spec.operations[label]!.edit !== undefined)),
    Number(anomaly.retry?.repairs === true),
    // If one call races with a worker or reads from a lagging replica, a second only obscures it.
    checkOf(anomaly) === 'race' ? anomaly.result.calls.length : 0,
    -tablesOf(anomaly).length,
  ])
  const groups: { readonly members: [Anomaly, ...Anomaly[]]; readonly causes: readonly string[] }[] = []
  for (const anomaly of ranked) {
    const causes = causesOf(spec, anomaly, adviser).map((cause) => JSON.stringify(cause))
    const isNamesake = (other: Anomaly): boolean =>
      identityOf(spec, other) === identityOf(spec, anomaly) &&
      subjectOf(other.warning) === subjectOf(anomaly.warning) &&
      isCrashWithoutFault(other.symptom, other.result.trial) ===
        isCrashWithoutFault(anomaly.symptom, anomaly.result.trial) &&
      isFalseRefusal(other) === isFalseRefusal(anomaly) &&
      (checkOf(anomaly) !== 'race' || mayBeSameDamage(anomaly.differences, other.differences))
    // Only the first anomaly defines the cause, or chains of similar ones would merge different bugs.
    const group =
      groups.find(({ members }) => members.some(isNamesake)) ??
      groups.find((one) => one.causes.some((cause) => causes.includes(cause)))
    if (group === undefined) groups.push({ members: [anomaly], causes })
    else group.members.push(anomaly)
  }
  return groups.map(({ members }) => members)
}

/**
 * Whether a request was refused although its work was done. That has the id of a half-done write, but no transaction
 * fixes it.
 */
export function isFalseRefusal({ symptom }: { readonly symptom: Symptom }): boolean {
  return symptom.kind === 'refused but done'
}

/** The id of a crash names only its place, but one that needs no fault must not hide behind an injected one. */
export function isCrashWithoutFault(symptom: Symptom, trial: { readonly kind: TrialKind }): boolean {
  return symptom.kind === 'crash' && !needsFault(trial)
}

/** Two races of the same operations are two bugs if they damage different tables. */
export function mayBeSameDamage(one: readonly Difference[], other: readonly Difference[]): boolean {
  const [ours, theirs] = [majorTablesOf(one), majorTablesOf(other)]
  return ours.length === 0 || theirs.length === 0 || ours.some((table) => theirs.includes(table))
}

/** Leaves out logs and notices, unless nothing else differs. */
export function majorTablesOf(differences: readonly Difference[]): readonly string[] {
  const major = differences.filter(({ isMinor }) => isMinor !== true)
  return unique((major.length > 0 ? major : differences).map(({ table }) => table))
}

/** The mails, the table or the statement that a warning is about. All warnings about it are one finding. */
export function subjectOf(reasons: readonly WarningReason[] = []): string | undefined {
  if (reasons.some(({ kind }) => kind === 'commit reply')) return 'COMMIT'
  const table = (reasons.find((one) => one.kind === 'mail') ?? reasons.find((one) => 'table' in one))?.table
  return table && (findMocksOfFile(table) ?? table)
}

/** The error of a socket has no frame, and a query builder puts a different statement into its message each time. */
export function crashSiteOf(symptom: Symptom): string | undefined {
  return symptom.kind === 'crash' && symptom.frame === undefined && symptom.code !== undefined
    ? JSON.stringify([symptom.service, symptom.code])
    : undefined
}

/** What anomalies with different ids must have in common to be one finding. */
function causesOf(spec: Spec, anomaly: Anomaly, adviser: Pick<Adviser, 'adviceFor'>): readonly object[] {
  const { warning, symptom, result, differences } = anomaly
  const place = subjectOf(warning) ?? crashSiteOf(symptom)
  // If the log turns out to be read, its races and its faults are errors with different fixes.
  if (place !== undefined) return [{ place, isRace: spec.tableUses === 'later' && checkOf(anomaly) === 'race' }]
  const { hints, isPossiblyHarmless } = adviser.adviceFor(anomaly)
  if (isPossiblyHarmless) return hints.map(({ path }) => ({ sideEffect: path }))
  const step = result.trial.target?.step
  // The step of a commit is named after the first write of its transaction.
  const commit = /^\S+ COMMIT\b/.exec(step ?? '')?.[0]
  if (symptom.kind === 'lost' && result.trial.kind === 'lose' && result.calls.length === 1 && commit !== undefined)
    return [{ commit }]
  const paths = unique(differences.map(pathOf)).sort()
  if (paths.length === 0) return []
  return [{ isRace: checkOf(anomaly) === 'race', isFalseRefusal: isFalseRefusal(anomaly), step, paths }]
}
