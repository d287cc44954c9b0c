/** Words the damage of a cause that Expected and Received leave out, so that accepting a finding accepts nothing unseen. */
import type { OperationFinding, TrialDamage } from '../../results/operation-results.ts'
import { sortByRelevance } from './comparison.ts'
import { identifyDamage, pathText, sidesOf } from './differences.ts'

export function describeOtherDamage(finding: OperationFinding): readonly string[] {
  const shownDamages = new Set(finding.differences.map(identifyDamage))
  const shownSymptoms = new Set([finding.symptom.kind])
  const lines: string[] = []
  for (const damage of finding.related.damages ?? []) {
    const label = damage.id === finding.id ? 'Also' : `Also (${damage.id})`
    if (damage.differences.length === 0 && !shownSymptoms.has(damage.symptom)) {
      shownSymptoms.add(damage.symptom)
      lines.push(`${label}: ${describeResponses(damage)}`)
    }
    for (const difference of sortByRelevance(damage.differences)) {
      if (shownDamages.has(identifyDamage(difference))) continue
      shownDamages.add(identifyDamage(difference))
      const { expected, received } = sidesOf(difference)
      lines.push(`${label}: ${received}, expected ${expected}`)
    }
  }
  return lines
}

export function nameOtherDamage({ differences, related: { damages = [] } }: OperationFinding): readonly string[] {
  const shownPaths = new Set(differences.map(pathText))
  const paths = sortByRelevance(damages.flatMap((damage) => damage.differences)).map(pathText)
  const others = [...new Set(paths)].filter((path) => !shownPaths.has(path))
  return others.length === 0 ? [] : [`Also damages: ${others.join(', ')}`]
}

function describeResponses({ symptom, responses }: TrialDamage): string {
  return responses.length === 0 ? symptom : `${symptom} (${responses.join(' and ')})`
}
