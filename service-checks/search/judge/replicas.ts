/** Several replicas must not repeat what one replica does once. The serial runs are from worlds with one replica. */
import { CALLS, MAILS, pathOf, serviceOf } from '../data/paths.ts'
import type { Changes, TrialResult } from '../data/trial.ts'
import { forEachLeaf, valuesIn } from '../data/values.ts'
import type { GuessedDifference, Ruling } from './anomaly.ts'
import { type FoundDifference, numberIn } from './comparer.ts'
import { REPLICA } from './masker.ts'
import type { SerialRuns } from './serial-runs.ts'

export function judgeReplicas(result: TrialResult, serial: SerialRuns): Ruling {
  const [label] = result.trial.operations
  const [alone] = label === undefined ? serial.of() : serial.once(label)
  if (alone === undefined) return {}
  const comparer = serial.comparer.withSlowJobs()
  const differences = comparer.differences(result.changes, alone.changes)
  const before = label === undefined ? { ...alone.changes, tables: {} } : serial.untouched
  const effect = comparer.differences(alone.changes, before)
  const isWork = label === undefined ? pendingWorkIn(alone, serial) : () => true

  // A job that runs every minute may get one turn more or fewer. Each replica repeats all of its turns.
  const extraRows = differences.filter(({ isDuplicate }) => isDuplicate === true)
  const repeatedRows = [...Map.groupBy(extraRows, ({ table, now }) => JSON.stringify([table, now])).values()].filter(
    (rows) => {
      const { table, now } = rows[0]!
      const count = (changes: Changes): number =>
        comparer.maskedRows(changes, table).filter(({ text }) => text === now).length
      const isOwn = count(before) === 0 && rows.length >= count(alone.changes)
      return isOwn && isWork(rows[0]!) && !namesItsWriter(rows[0]!, label, serial)
    },
  )
  const multiplied = differences.filter(
    (one) => isMultiplied(one) && isWork(one) && effect.some((own) => own.table === one.table),
  )
  const repeated = [...repeatedRows.flat(), ...multiplied]
  const excused = differences.filter((one) => !repeated.some((other) => pathOf(other) === pathOf(one)))
  const unblamed = excused.filter((one) => one.isDuplicate === true || isMultiplied(one))
  const guessed = unblamed.map((one): GuessedDifference => ({
    rule: 'per replica',
    difference: { ...one, column: CALLS },
    otherwise: { symptom: { kind: 'repeated' }, result, serial: alone, differences: [one] },
  }))
  if (repeated.length === 0) return { excused, guessed }
  return { anomaly: { symptom: { kind: 'repeated' }, result, serial: alone, differences: repeated }, excused, guessed }
}

/** Whether a number has changed by a multiple of the change that one replica makes. In a new row it starts at 0. */
function isMultiplied({ column, before = '0', now, serial }: FoundDifference): boolean {
  const times = (numberIn(now) - numberIn(before)) / (numberIn(serial) - numberIn(before))
  return column !== undefined && Number.isInteger(times) && times > 1
}

/** Whether a row holds the name of a replica, or a random value that one process writes for every call. */
function namesItsWriter({ table, now }: FoundDifference, label: string | undefined, serial: SerialRuns): boolean {
  if (now!.includes(REPLICA)) return true
  return (label === undefined ? serial.of() : serial.of(label, label)).some(({ changes, later }) => {
    const rows = serial.comparer.withSlowJobs().maskedRows(later?.changes ?? changes, table)
    const names = rows.filter(({ text }) => text === now).flatMap((row) => row.names.filter((name) => !name.isUnique))
    return [...Map.groupBy(names, ({ column, name }) => JSON.stringify([column, name])).values()].some(
      ({ length }) => length > 1,
    )
  })
}

/**
 * Without a call, replicas also announce themselves and send metrics. A job works on stored data instead: it changes a
 * row that `setup` left, passes a stored value on to another system, or sends mail.
 */
function pendingWorkIn(idle: TrialResult, serial: SerialRuns): (difference: FoundDifference) => boolean {
  const once = serial.comparer.differences(idle.changes, { ...idle.changes, tables: {} })
  const changesOldRow = once.some(({ serial: old }) => old !== undefined)
  return (difference) => {
    if (changesOldRow && once.some((one) => pathOf(one) === pathOf(difference))) return true
    const service = serviceOf(difference.table)
    if (difference.column !== undefined || !serial.spec.fakes.includes(service)) return false
    if (difference.table === `${service}/${MAILS}`) return true
    const values = new Set<string>()
    forEachLeaf(difference.now, '', (leaf) => valuesIn(leaf, values))
    return idle.changes.oldValues.some((value) => values.has(value))
  }
}
