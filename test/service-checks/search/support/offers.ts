import { expect } from 'vitest'
import type { OperationFinding } from '../../../../service-checks/results/operation-results.ts'
import { offersOf } from '../../../../service-checks/reports/operations/hints.ts'

/** Pastes the options of each finding, and then all `known` entries. Returns the number of findings. */
export async function expectOffersToWork(findWith: (options: object) => Promise<readonly OperationFinding[]>) {
  const findings = await findWith({})
  for (const finding of findings.filter(({ hints }) => hints.length > 0)) {
    const fields = offersOf({ ...finding, known: [] }, 'json').map(({ code }) => code)
    const remaining = await findWith(JSON.parse(`{${fields.join()}}`))
    expect(remaining.map(identifyTrial)).not.toContainEqual(identifyTrial(finding))
  }
  if (findings.length > 0) {
    const remaining = await findWith({ known: findings.flatMap(({ known }) => known) })
    expect(remaining.flatMap(({ known }) => known)).toEqual([])
  }
  return findings.length
}

/** Leaves out the requests, which may have generated values. */
function identifyTrial({ id, trial: { kind, operations, step, status } }: OperationFinding) {
  return { id, kind, operations, step, status }
}
