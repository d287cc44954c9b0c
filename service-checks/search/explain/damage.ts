import type { Damage } from '../../results/finding-cause.ts'
import type { Difference, TrialDamage } from '../../results/operation-results.ts'
import { identifyDamage } from '../../reports/operations/differences.ts'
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

/** Keeps the first difference of each kind, and the first trial with each symptom that leaves the data right. */
export function selectDistinctDamages(damages: readonly TrialDamage[]): readonly TrialDamage[] {
  const seen = new Set<string>()
  const selected: TrialDamage[] = []
  for (const damage of damages) {
    const differences: TrialDamage['differences'][number][] = []
    for (const difference of damage.differences) {
      if (!seen.has(identifyDamage(difference))) differences.push(difference)
      seen.add(identifyDamage(difference))
    }
    const isNewSymptom = damage.differences.length === 0 && !selected.some(({ symptom }) => symptom === damage.symptom)
    if (differences.length > 0 || isNewSymptom) selected.push({ ...damage, differences })
  }
  return selected
}
