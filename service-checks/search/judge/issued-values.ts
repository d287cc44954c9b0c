/** Random values are masked, but it still matters whether the one that a caller gets is the one that is stored. */
import { minus, unique } from '../data/lists.ts'
import { responsePath } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import { MIN_UNIQUE_LENGTH } from '../data/values.ts'
import type { Anomaly } from './anomaly.ts'
import type { SerialRuns } from './serial-runs.ts'

/** A new id or random value in the response to a successful write. */
interface IssuedValue {
  readonly operation: string
  readonly column: string
  readonly isStored: boolean
}

/** `matchingRuns` are the serial runs that end with the same data. */
export function judgeIssuedValues(
  result: TrialResult,
  matchingRuns: readonly TrialResult[],
  serial: SerialRuns,
): Anomaly | undefined {
  // The id of a process is random too, and the second replica rightly replaces it, unless the second call writes nothing.
  const writesOnce = ({ order, trial }: TrialResult): boolean =>
    serial.of(trial.operations[0]!).some((one) => one.order === order)
  if (result.trial.isSpread === true && !matchingRuns.some(writesOnce)) return undefined

  const dead = issuedIn(result, serial).filter(({ isStored }) => !isStored)
  const unexplained = matchingRuns.map((run) => {
    const usual = issuedIn(run, serial)
    return minus(dead, usual).find(({ operation, column }) =>
      usual.some((one) => one.isStored && one.operation === operation && one.column === column),
    )
  })
  if (unexplained[0] === undefined || unexplained.includes(undefined)) return undefined
  const { operation, column } = unexplained[0]
  const difference = { table: responsePath(operation), column, now: '"<not stored>"', serial: '"<stored>"' }
  return {
    symptom: { kind: 'value not stored', operation },
    result,
    serial: matchingRuns[0],
    differences: [difference],
  }
}

function issuedIn({ calls, changes }: TrialResult, { spec, comparer, untouched }: SerialRuns): readonly IssuedValue[] {
  const tables = unique(comparer.differences(changes, untouched).map(({ table }) => table))
  const stored = JSON.stringify(tables.map((table) => changes.tables[table]?.added))
  return calls.flatMap(({ operation: label, outcome, body }) => {
    const { name: operation, isRead } = spec.operations[label]!
    if (outcome !== 'ok' || isRead) return []
    return comparer
      .maskedResponse(operation, body, changes)
      .names.filter(({ name, isRandom, isUnique }) => (isRandom || isUnique) && name.length >= MIN_UNIQUE_LENGTH)
      .map(({ column, name }) => ({ operation, column, isStored: stored.includes(name) }))
  })
}
