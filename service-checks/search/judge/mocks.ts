/** Under a fault, a request must call each mock as often as a serial run does that leaves the same data. */
import { coveredBy } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import type { Anomaly } from './anomaly.ts'
import type { FoundDifference } from './comparer.ts'
import type { Match } from './expiry.ts'
import type { SerialRuns } from './serial-runs.ts'

/** Judges a trial's calls to mocks. `equal` are the allowed serial runs that have the data of the trial. */
export function judgeMockCalls(result: TrialResult, equal: readonly Match[], serial: SerialRuns): Anomaly | undefined {
  const compared = equal.map((match) => compareCalls(result, match.serial, serial))
  if (compared.some(({ length }) => length === 0)) return undefined
  const differences = compared[0]!
  const anomaly = { result, serial: equal[0]!.serial, differences }
  if (differences.some(({ isDuplicate }) => isDuplicate)) return { ...anomaly, symptom: { kind: 'repeated' } }
  if (result.calls.some(({ outcome }) => outcome === 'ok')) return { ...anomaly, symptom: { kind: 'lost' } }

  const extraCalls = differences.filter(({ now }) => now !== undefined)
  const remains = [...serial.comparer.differences(result.changes, serial.untouched), ...extraCalls]
  return { ...anomaly, symptom: { kind: 'half done' }, remains }
}

/**
 * Compares how often two runs have called each mock. A mock that only a failure calls, such as that of an error report,
 * is not compared.
 */
function compareCalls(result: TrialResult, reference: TrialResult, serial: SerialRuns): FoundDifference[] {
  const usual = serial.once(result.trial.operations[0]!)[0]?.mockSteps ?? []
  const differences: FoundDifference[] = []
  for (const [id, steps] of Map.groupBy(usual, (step) => step.id)) {
    const { table } = steps[0]!
    const actual = countEffects(result, id)
    const expected = countEffects(reference, id)
    if (actual === expected || coveredBy(serial.spec.ignore)(table)) continue
    const isDuplicate = actual > expected && expected > 0
    if (isDuplicate && coveredBy(serial.spec.atLeastOnce)(table)) continue

    const row = JSON.stringify({ calls: actual, serially: expected })
    if (actual < expected) differences.push({ table, now: undefined, serial: row })
    else differences.push({ table, now: row, serial: undefined, isDuplicate })
  }
  return differences
}

function countEffects({ mockSteps = [] }: TrialResult, id: string): number {
  return mockSteps.filter((step) => step.id === id && step.effect !== 'none').length
}
