/** Compares the calls that seem to have no effect. A gateway may well send a text message for a GET. */
import type { UncountedReason } from '../../results/excuses.ts'
import { distinct } from '../data/lists.ts'
import { CALLS, coveredBy } from '../data/paths.ts'
import type { TrialResult, UncountedCall } from '../data/trial.ts'
import type { GuessedDifference } from './anomaly.ts'
import type { Match } from './expiry.ts'
import { chooseSymptom } from './guesses.ts'
import type { SerialRuns } from './serial-runs.ts'

/** The reasons that leave out only the repetitions of a call. With a key or a PUT, one call is a row of the table. */
const REPETITIONS: ReadonlySet<UncountedReason> = new Set(['idempotency key', 'mail key', 'overwriting call'])

/** `equal` are the allowed serial runs that have the data of the trial. */
export function compareUncountedCalls(
  result: TrialResult,
  equal: readonly Match[],
  { spec }: SerialRuns,
): GuessedDifference[] {
  const { serial } = equal[0]!
  return distinct([result, serial].flatMap(listUncounted)).flatMap(({ table, reason }) => {
    const countIn = (run: TrialResult): number =>
      listUncounted(run).filter((call) => call.table === table && call.reason === reason).length
    const actual = countIn(result)
    const expected = countIn(serial)
    if (equal.some((match) => countIn(match.serial) === actual)) return []

    const counted = REPETITIONS.has(reason) ? 1 : 0
    if (counted > 0 && actual < expected) return []
    const isRepeated = actual > expected && expected + counted > 0
    if (isRepeated && coveredBy(spec.atLeastOnce)(table)) return []

    const difference = { table, column: CALLS, now: String(actual + counted), serial: String(expected + counted) }
    const symptom = chooseSymptom(spec, result, isRepeated)
    const differences = [difference]
    const remains = symptom.kind === 'half done' ? differences : undefined
    return { rule: reason, difference, otherwise: { symptom, result, serial, differences, remains } }
  })
}

function listUncounted({ changes, mockSteps = [] }: TrialResult): readonly UncountedCall[] {
  const lookups = mockSteps.filter(({ isLookup }) => isLookup)
  return [...(changes.uncountedCalls ?? []), ...lookups.map(({ table }) => ({ table, reason: 'mock lookup' }) as const)]
}
