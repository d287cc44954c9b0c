/**
 * Follows the times in updated rows. By its distance from the clock, a time that `setup` stored equals one that a call has
 * refreshed, so the ordinary comparison cannot see that a race has put the old one back.
 */
import type { Difference } from '../../results/operation-results.ts'
import { SECOND_MS } from '../data/instants.ts'
import type { Masked } from './masker.ts'
import { rowNameOf, shownColumn } from './rows.ts'

/** One column with a time, in a row that a trial has updated. */
export interface TimeUpdate<Row extends Masked = Masked> {
  readonly table: string
  readonly column: string
  readonly rowName: string
  readonly after: Row
  readonly oldMs: number
  readonly newMs: number
}

/** A time with microseconds is cut or rounded when it passes through a `Date`. */
const PRECISION_MS = 1
const OLD_TIME = '"<time from before>"'

export function timeUpdatesOf<Row extends Masked>(
  table: string,
  key: readonly string[],
  removed: readonly Row[],
  added: readonly Row[],
): readonly TimeUpdate<Row>[] {
  if (key.length === 0 || removed.length === 0) return []
  const originals = Map.groupBy(removed, (row) => rowNameOf(row, key))
  return added.flatMap((after) => {
    const rowName = rowNameOf(after, key)
    const [before, ...namesakes] = originals.get(rowName) ?? []
    if (before === undefined || namesakes.length > 0) return []
    return after.instants.flatMap(({ column }) => {
      const [oldMs, newMs] = [onlyTimeIn(before, column), onlyTimeIn(after, column)]
      return oldMs === undefined || newMs === undefined ? [] : [{ table, column, rowName, after, oldMs, newMs }]
    })
  })
}

/** The times of a list have no order in which to pair them. */
function onlyTimeIn({ instants }: Masked, column: string): number | undefined {
  const own = instants.filter((instant) => instant.column === column)
  return own.length === 1 ? own[0]!.ms : undefined
}

/** Equal for the same column of the same row in different trials. */
export function cellOf({ table, rowName, column }: TimeUpdate): string {
  return JSON.stringify([table, rowName, column])
}

export function isKept({ oldMs, newMs }: TimeUpdate): boolean {
  return Math.abs(newMs - oldMs) <= PRECISION_MS
}

/** Whole seconds do not count, because a slightly earlier call could have stored the old value again. */
export function isRefreshed(update: TimeUpdate): boolean {
  return !isKept(update) && [update.oldMs, update.newMs].some((ms) => ms % SECOND_MS !== 0)
}

/** The difference of a trial that lacks this update of a serial run. */
export function missedRefresh({ table, column, rowName, after }: TimeUpdate): Difference {
  return { table, column, row: rowName, before: OLD_TIME, now: OLD_TIME, serial: shownColumn(after, column) }
}
