/** The rows of a recording. Journeys share most of them, so whatever is computed for a row is computed once. */
import type { ColumnType } from '../../../stores/contract/service-provider.ts'
import type { Fixtures, Row } from '../format/journey.ts'
import { type Leaf, leavesOf, mapLeaves, type Place } from '../format/leaves.ts'

/** Its keys begin with the table and the column. */
export interface CellPlace extends Place {
  readonly columnType?: ColumnType | undefined
}

export interface TableRow {
  readonly table: string
  readonly row: Row
  readonly columnTypes: Readonly<Record<string, ColumnType>> | undefined
}

/** The wrappers of Extended JSON whose values have a fixed form. */
const FIXED_WRAPPER = /^(?:\$(?:date|number\w+|timestamp|regularExpression)|subType)$/

/** Each row once, however many of the fixtures have it. */
export function distinctRows(all: readonly (Fixtures | undefined)[]): TableRow[] {
  const seen = new Set<Row | readonly Row[]>()
  const isNew = (item: Row | readonly Row[]): boolean => !seen.has(item) && seen.add(item) !== undefined
  return all
    .flatMap((fixtures) => Object.values(fixtures ?? {}))
    .flatMap(({ tables, columnTypes }) =>
      Object.entries(tables).flatMap(([table, rows]) =>
        isNew(rows) ? rows.filter(isNew).map((row) => ({ table, row, columnTypes: columnTypes?.[table] })) : [],
      ),
    )
}

export function mapCells({ table, row, columnTypes }: TableRow, map: (value: Leaf, place: CellPlace) => unknown): Row {
  // In a table of settings, one column names the value of another.
  const setting = [row['key'], row['name']].find((cell) => typeof cell === 'string')
  return mapLeaves(row, 'row', (value, { name: own, keys }) => {
    const isBinary = keys.at(-2) === '$binary'
    const name = isBinary ? (keys.at(-3) ?? own) : own === 'value' && keys.length === 1 ? (setting ?? own) : own
    const columnType = keys.some((key) => FIXED_WRAPPER.test(key)) ? 'other' : columnTypes?.[keys[0]!]
    return map(value, { part: 'row', name, keys: [table, ...keys], columnType })
  })
}

export function cellsOf(row: TableRow): (readonly [Leaf, CellPlace])[] {
  return leavesOf((map) => mapCells(row, map))
}

/** Finds the rows that have a value. */
export class RowIndex {
  readonly rows: readonly TableRow[]
  private readonly byValue = new Map<string, TableRow[]>()

  constructor(fixtures: readonly (Fixtures | undefined)[]) {
    this.rows = distinctRows(fixtures)
    for (const row of this.rows)
      mapLeaves(row.row, 'row', (value) => {
        const rows = this.byValue.get(String(value))
        if (rows === undefined) this.byValue.set(String(value), [row])
        else rows.push(row)
      })
  }

  rowsWith(text: string): readonly TableRow[] {
    return this.byValue.get(text) ?? []
  }

  /** Answers for one fixture: which of its rows have this value? */
  within(fixtures: Fixtures = {}): (text: string) => TableRow[] {
    const own = new Set(Object.values(fixtures).flatMap(({ tables }) => Object.values(tables).flat()))
    return (text) => this.rowsWith(text).filter(({ row }) => own.has(row))
  }
}
