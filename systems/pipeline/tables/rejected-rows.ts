import { dateOf } from '../../../nodes/tables/cells.ts'
import type { Entity, Refusal } from '../../../nodes/tables/entity.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'

/** Rows that were rejected for the same reason. */
export interface RefusedRows {
  count: number
  /** The location and value of the first one: `users.csv, line 7 ("soon")`. */
  readonly first: string
}

/** The accepted and rejected rows of a table so far. */
export interface ReadCount {
  rows: number
  readonly refused: Map<Refusal, RefusedRows>
}

/** A file with a larger share of invalid rows is probably being misread. */
export const MAX_REJECTED_PERCENT = 5

export function addRefused({ refused }: ReadCount, cause: Refusal, rows: number, first: () => string): void {
  const known = refused.get(cause)
  if (known === undefined) refused.set(cause, { count: rows, first: first() })
  else known.count += rows
}

/** @throws UsageError if too many rows of a file were rejected. It names the most common cause. */
export function checkRejectedShare({ rows, refused }: ReadCount, maxPercent: number): void {
  const rejected = [...refused.values()].reduce((sum, { count }) => sum + count, 0)
  const all = rows + rejected
  if (100 * rejected <= maxPercent * all) return
  const mostCommonFirst = [...refused].sort(([, one], [, other]) => other.count - one.count)
  const [cause, { first }] = mostCommonFirst[0]!
  const neededPercent = Math.ceil((100 * rejected) / all)
  throw new UsageError(
    'bad-table',
    `${first}: ${describeCause(cause)}. Invalid rows in this file: ${rejected} of ${all}, which is over ${maxPercent}%. ` +
      `Correct them, or pass --max-rejected ${neededPercent} to leave them out of the answers.`,
  )
}

/** The cell that made a row invalid. The rejection reason starts with the name of its column. */
function cellOf<Row extends object>({ columns }: Entity<Row>, cause: Refusal, cells: readonly string[]): string {
  return cells[columns.findIndex(([name]) => cause.startsWith(`${name} `))] ?? ''
}

/** Refines the rejection reason for a number that is too large or too precise, or a date without a time. */
export function preciseCause<Row extends object>(
  entity: Entity<Row>,
  cause: Refusal,
  cells: readonly string[],
): Refusal {
  const cell = cellOf(entity, cause, cells)
  if (/^[+-]?\d{10,}(?:\.\d*)?$/.test(cell)) return cause.replace(/is no (?:amount|number)$/, 'is too large')
  if (/^[+-]?\d*\.\d{4,}$/.test(cell)) return cause.replace(/is no amount$/, 'has more than three decimals')
  return dateOf(cell) === undefined ? cause : cause.replace(/is no time$/, 'has no time of day')
}

/** Causes are also keys in stored results and JSON reports, so they are reworded only for display. */
export function describeCause(cause: Refusal): string {
  return cause.replace(' is no ', ' is not a valid ')
}

export function valueOf<Row extends object>(entity: Entity<Row>, cause: Refusal, cells: readonly string[]): string {
  const cell = cellOf(entity, cause, cells)
  return cell === '' ? '' : ` (${JSON.stringify(cell.slice(0, 40))})`
}
