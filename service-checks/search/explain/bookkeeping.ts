/** Finds the writes that may stay when a request fails, such as that of a login middleware to `last_active_at`. */
import { isIP } from 'node:net'
import type { BookkeepingColumn } from '../../results/operation-results.ts'
import { isTimeCell } from '../../../sim/encoding/time-cells.ts'
import { distinct } from '../data/lists.ts'
import { isSetFirst, tableUsesOf } from '../data/table-use.ts'
import { numberIn } from '../judge/comparer.ts'
import type { SerialRuns } from '../judge/serial-runs.ts'
import type { Profile } from '../learn/profile.ts'

/** The columns that are bookkeeping if many other routes set them too. */
export function findPossibleBookkeeping(profile: Profile, serial: SerialRuns): readonly BookkeepingColumn[] {
  return distinct(profile.labels.flatMap((label) => findInOperation(profile, serial, label)))
}

function findInOperation(profile: Profile, serial: SerialRuns, label: string): BookkeepingColumn[] {
  const uses = tableUsesOf(profile.stepsOf(label))
  const { tables } = profile.single(label).changes
  const columns: BookkeepingColumn[] = []
  for (const { table, column, now } of serial.effectOf(label)) {
    if (column === undefined || !isSetFirst(table, column, uses)) continue
    // A number may be a balance or a quota.
    if (!Number.isNaN(numberIn(now))) continue
    const isAddress = tables[table]?.added.some((row) => isIP(String(row[column])) !== 0) === true
    columns.push({ table, column, isStamp: isTimeCell(now) || isAddress })
  }
  // Bookkeeping says when something has happened, so its row gets a stamp.
  return columns.filter(({ table }) => columns.some((other) => other.table === table && other.isStamp))
}
