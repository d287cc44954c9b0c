import { relative, sep } from 'node:path'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { isRefused, type Entity, type Refusal } from '../../../nodes/tables/entity.ts'
import { readTable } from './read-table.ts'
import type { Spelling } from './spelling.ts'
import { dateOf } from '../../../nodes/tables/cells.ts'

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

/** Options for reading input files. */
export interface Reading extends Spelling {
  /** The input folder. */
  readonly data?: string
  /** The columns of kind `flag` that are set. */
  readonly flags?: ReadonlySet<string>
}

/** A file with this many rejected rows and no valid one is reported as an error. */
const MIN_ROWS_TO_BLAME_FILE = 10

/**
 * Reads, validates and counts the rows of a table's files, in batches.
 *
 * @throws UsageError if the table, or a file with many rows, has only invalid rows
 */
export async function* readEntity<Row extends object>(
  entity: Entity<Row>,
  paths: readonly string[],
  count: ReadCount,
  { data = '', flags = new Set(), ...spelling }: Reading = {},
): AsyncGenerator<readonly Row[], void> {
  const key = entity.columns.findIndex(([name]) => name === entity.keyColumn)
  for (const path of paths) {
    const ofFile: ReadCount = { rows: 0, refused: new Map() }
    const given = {
      folder: () => relative(data, path).split(sep)[0]!.toLowerCase(),
      flag: (column: string) => (flags.has(column) ? 'yes' : ''),
    }
    for await (const batch of readTable(path, entity.columns, spelling, given)) {
      const rows = batch.flatMap(({ line, cells }) => {
        const row = entity.read(
          key < 0 ? cells : cells.map((cell, index) => (index === key ? cell.normalize('NFC') : cell)),
        )
        if (!isRefused(row)) return [row]
        addRefused(
          ofFile,
          preciseCause(entity, row, cells),
          1,
          () => `${path}, line ${line}${valueOf(entity, row, cells)}`,
        )
        return []
      })
      ofFile.rows += rows.length
      yield rows
    }
    refuseUnreadable(ofFile, MIN_ROWS_TO_BLAME_FILE)
    count.rows += ofFile.rows
    for (const [cause, { count: rows, first }] of ofFile.refused) addRefused(count, cause, rows, () => first)
  }
  refuseUnreadable(count, 1)
}

function addRefused({ refused }: ReadCount, cause: Refusal, rows: number, first: () => string): void {
  const known = refused.get(cause)
  if (known === undefined) refused.set(cause, { count: rows, first: first() })
  else known.count += rows
}

function refuseUnreadable({ rows, refused }: ReadCount, minRows: number): void {
  const [entry] = refused
  if (rows > 0 || entry === undefined) return
  const [cause, { first }] = entry
  const all = [...refused.values()].reduce((sum, { count }) => sum + count, 0)
  if (all >= minRows)
    throw new UsageError('bad-table', `${first}: ${describeCause(cause)}. All ${all} rows are invalid.`)
}

/** The cell that made a row invalid. The rejection reason starts with the name of its column. */
function cellOf<Row extends object>({ columns }: Entity<Row>, cause: Refusal, cells: readonly string[]): string {
  return cells[columns.findIndex(([name]) => cause.startsWith(`${name} `))] ?? ''
}

/** Refines the rejection reason for a number that is too large or too precise, or a date without a time. */
function preciseCause<Row extends object>(entity: Entity<Row>, cause: Refusal, cells: readonly string[]): Refusal {
  const cell = cellOf(entity, cause, cells)
  if (/^[+-]?\d{10,}(?:\.\d*)?$/.test(cell)) return cause.replace(/is no (?:amount|number)$/, 'is too large')
  if (/^[+-]?\d*\.\d{4,}$/.test(cell)) return cause.replace(/is no amount$/, 'has more than three decimals')
  return dateOf(cell) === undefined ? cause : cause.replace(/is no time$/, 'has no time of day')
}

/** Causes are also keys in stored results and JSON reports, so they are reworded only for display. */
export function describeCause(cause: Refusal): string {
  return cause.replace(' is no ', ' is not a valid ')
}

function valueOf<Row extends object>(entity: Entity<Row>, cause: Refusal, cells: readonly string[]): string {
  const cell = cellOf(entity, cause, cells)
  return cell === '' ? '' : ` (${JSON.stringify(cell.slice(0, 40))})`
}
