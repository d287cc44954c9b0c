import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { CellKind, ColumnKind } from '../../../nodes/tables/entity.ts'
import { TextFault } from '../../../runtime/text/fault.ts'
import { fileBytes } from '../../../runtime/text/file-bytes.ts'
import { TableFault } from './fault.ts'
import { findHeader, placesOf } from './header.ts'
import { readRecords } from './records.ts'
import { Speller, type TableRow, AmbiguousCell, type RawBatch } from './speller.ts'
import type { Spelling } from './spelling.ts'
import type { TimeZones } from './time-zones.ts'
import { utf8Of } from './utf8.ts'
import { isIoError } from '../../../runtime/disk/io-error.ts'

export type Columns = readonly (readonly [name: string, kind: ColumnKind])[]

/** Supplies the values of columns that do not come from the file, by column kind. */
export type GivenCells = { readonly [kind in Exclude<ColumnKind, CellKind>]?: (column: string) => string }

export interface TableHooks extends GivenCells {
  /** Receives the names of all the file's columns, before any row is read. */
  readonly onHeader?: (names: readonly string[]) => void
  /** The columns whose times are checked and converted by `zones`. */
  readonly instants?: { readonly columns: readonly string[]; readonly zones: TimeZones }
}

const BATCH_ROWS = 4_000
/**
 * Reads a CSV file in batches. Detects the encoding, separator, column order, date format and decimal mark, unless they
 * are ambiguous. Skips empty rows and trims cells.
 *
 * @throws UsageError with the file, the line and the problem
 */
export async function* readTable(
  path: string,
  columns: Columns,
  spelling: Spelling = {},
  hooks: TableHooks = {},
): AsyncGenerator<readonly TableRow[], void> {
  try {
    const kinds = columns.map(([, kind]) => (isGiven(kind) ? 'text' : kind))
    const speller = new Speller(kinds, spelling)
    const open = (): AsyncIterable<RawBatch> => rowsOf(path, columns, hooks)
    const { instants } = hooks
    const instantIndexes = columns.flatMap(([name], index) =>
      instants?.columns.includes(name) === true ? [index] : [],
    )
    for await (const { rows } of open()) {
      let normalized = await normalize(rows, speller, open)
      for (const index of instantIndexes) normalized = withLocalTimes(normalized, rows, index, instants!.zones, path)
      yield normalized
    }
  } catch (error) {
    throw asUsageError(path, error)
  }
}

async function normalize(
  rows: readonly TableRow[],
  speller: Speller,
  open: () => AsyncIterable<RawBatch>,
): Promise<readonly TableRow[]> {
  try {
    return speller.spell(rows)
  } catch (error) {
    if (error instanceof AmbiguousCell && (await speller.learn(error.kind, open())))
      return normalize(rows, speller, open)
    throw error
  }
}

/** @param written the same rows as the file has them, because normalizing can drop a zone */
function withLocalTimes(
  normalized: readonly TableRow[],
  written: readonly TableRow[],
  column: number,
  zones: TimeZones,
  path: string,
): readonly TableRow[] {
  return normalized.map((row, index) => {
    const { line, cells } = row
    const local = zones.toLocal(written[index]!.cells[column]!, cells[column]!, path, line)
    if (local === cells[column]) return row
    return { line, cells: cells.map((cell, place) => (place === column ? local : cell)) }
  })
}

function isGiven(kind: ColumnKind): kind is keyof GivenCells {
  return kind === 'folder' || kind === 'flag'
}

async function* rowsOf(path: string, columns: Columns, hooks: TableHooks): AsyncGenerator<RawBatch, void> {
  const names = columns.flatMap(([name, kind]) => (isGiven(kind) ? [] : [name]))
  const cellsOf = cellSelector(columns, hooks)
  const text = utf8Of(fileBytes(path))
  try {
    const { value: head = Buffer.alloc(0) } = await text.next()
    const beginning = head.toString()
    const header = findHeader(beginning, names)
    const fromHeader = (async function* () {
      yield head.subarray(Buffer.byteLength(beginning.slice(0, header.offset)))
      yield* text
    })()
    let indexes: readonly number[] | undefined
    let width = 0
    let batch: TableRow[] = []
    for await (const some of readRecords(fromHeader, header)) {
      for (const { line, cells } of some) {
        if (indexes === undefined) {
          indexes = placesOf(names, cells, line)
          width = cells.length
          hooks.onHeader?.(cells)
          continue
        }
        if (cells.every((cell) => cell === '')) continue
        if (cells.length > width) checkExtraCells(cells, width, line)
        batch.push({ line, cells: cellsOf(indexes, cells) })
        if (batch.length < BATCH_ROWS) continue
        yield { rows: batch, separator: header.separator }
        batch = []
      }
    }
    if (batch.length > 0) yield { rows: batch, separator: header.separator }
  } finally {
    await text.return()
  }
}

/** Returns a function that selects a row's cells in the order of `columns`. */
function cellSelector(
  columns: Columns,
  given: GivenCells,
): (indexes: readonly number[], cells: readonly string[]) => readonly string[] {
  if (!columns.some(([, kind]) => isGiven(kind))) return (indexes, cells) => indexes.map((index) => cells[index] ?? '')
  const known = columns.map(([name, kind]) => (isGiven(kind) ? (given[kind]?.(name) ?? '') : undefined))
  return (indexes, cells) => {
    let next = 0
    return known.map((cell) => cell ?? cells[indexes[next++]!] ?? '')
  }
}

/** Allows trailing separators. Any other extra cell suggests an unquoted separator, which shifts the cells after it. */
function checkExtraCells(cells: readonly string[], width: number, line: number): void {
  if (cells.slice(width).every((cell) => cell === '')) return
  const cause = `the row has ${cells.length} cells, and the header has ${width}`
  throw new TableFault(line, `${cause}: put cells that contain the separator in quotes`)
}

function asUsageError(path: string, error: unknown): unknown {
  if (error instanceof TextFault) return new UsageError('bad-table', `${path}, line ${error.line}: ${error.message}.`)
  if (isIoError(error)) return error
  const { code = '', message } = error as NodeJS.ErrnoException
  if (code.startsWith('Z_')) return new UsageError('bad-table', `${path} is not a valid gzip file: ${message}.`)
  return /^E[A-Z]+$/.test(code) ? new UsageError('no-table', `${path} can't be read: ${message}.`) : error
}
