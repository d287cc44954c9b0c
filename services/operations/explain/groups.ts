import { DAMAGES } from '../../../checks/finding-cause.ts'
import { OPERATION_CHECKS } from '../../../checks/operation-results.ts'
import { sortedBy, unique } from '../data/lists.ts'
import { pathOf } from '../data/paths.ts'
import type { Spec } from '../data/spec.ts'
import { type Anomaly, checkOf, idOf } from '../judge/anomaly.ts'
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
    Number(adviser.adviceFor(anomaly).isPossiblyHarmless),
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
  const byKey = new Map<string, Anomaly[]>()
  for (const anomaly of ranked) {
    const ownKey = JSON.stringify({ id: idOf(spec, anomaly) })
    const keys = [ownKey, ...causesOf(anomaly, adviser).map((cause) => JSON.stringify(cause))]
    const group = keys.map((key) => byKey.get(key)).find((one) => one !== undefined) ?? []
    // Only the first anomaly defines the cause, or chains of similar ones would merge different bugs.
    for (const key of group.length === 0 ? keys : [ownKey]) byKey.set(key, group)
    group.push(anomaly)
  }
  return unique(byKey.values()) as unknown as Group[]
}

/** What anomalies with different ids must have in common to be one finding. */
function causesOf(anomaly: Anomaly, adviser: Pick<Adviser, 'adviceFor'>): readonly object[] {
  const { hints, isPossiblyHarmless } = adviser.adviceFor(anomaly)
  if (isPossiblyHarmless) return hints.map((hint) => ({ sideEffect: 'path' in hint ? hint.path : undefined }))
  const paths = unique(anomaly.differences.map(pathOf)).sort()
  const step = anomaly.result.trial.target?.step
  return paths.length === 0 ? [] : [{ isRace: checkOf(anomaly) === 'race', step, paths }]
}
