import type { Damage } from '../../../checks/finding-cause.ts'
import type { Difference } from '../../../checks/operation-results.ts'
import { type Anomaly, checkOf } from '../judge/anomaly.ts'

/** The worst that an anomaly does. Without `isSideEffect`, all data counts alike. */
export function damageOf(anomaly: Anomaly, isSideEffect: (difference: Difference) => boolean = () => false): Damage {
  const { differences, symptom } = anomaly
  if (checkOf(anomaly) === 'crash' || checkOf(anomaly) === 'stuck' || symptom.kind === 'start-up') return 'availability'
  // Something that may be used once has been used twice, although the rows look right.
  if (symptom.kind === 'both succeed') return 'data'
  if (differences.length === 0) return 'response'
  return differences.every(isSideEffect) ? 'side effect' : 'data'
}
