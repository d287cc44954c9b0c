/** Finds the values with which a request names rows, and gives it those of the rows that another request concerns. */
import { passes, type RowFilter } from '../../../stores/contract/row-filters.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import type { HttpRequest } from '../../agent/protocol.ts'
import { sortedBy } from '../../search/data/lists.ts'
import { MIN_UNIQUE_LENGTH } from '../../search/data/values.ts'
import type { ObservedRequest } from '../hub/requests.ts'
import { toTablePath } from './footprint.ts'
import { listValues, replaceValues } from './request-values.ts'

/** A value of a request that stands for a row. */
export interface Reference {
  readonly name: string
  readonly value: string
  readonly table: string
  readonly column: string
  /** Tells two rows of one table apart, such as the accounts of a transfer. */
  readonly position: number
}

export interface Table {
  readonly path: string
  readonly key: readonly string[]
  readonly rows: readonly StoredRow[]
  /** The conditions under which the request has used the table. Empty if they are not known. */
  readonly filters: readonly RowFilter[]
  /** The rows that the request has updated or deleted. */
  readonly modified: readonly StoredRow[]
}

/**
 * How many letters of two names are compared: enough to tell `post` from `user`, and few enough that `category` matches
 * `categories`.
 */
const STEM_LENGTH = 4

export function findReferences(request: ObservedRequest): readonly Reference[] {
  const tables = readTables(request, request.usedTables)
  const concerned = tables.flatMap((table) =>
    findConcernedRows(table, request).map((row, position) => ({ table, row, position })),
  )
  return listValues(request.captured.request).flatMap(({ name, value }) => {
    const matches = concerned.flatMap(({ table, row, position }) => {
      const column = findNamingColumn(table, row, value)
      return column === undefined ? [] : { table, column, position }
    })
    // A small id is that of a row in every table. A wrong choice only leaves the pair unraced, which the result says.
    const [best] = sortedBy(matches, ({ table, column }) => [
      Number(!table.path.split('/')[1]!.includes(name.toLowerCase().slice(0, STEM_LENGTH))),
      Number(!table.key.includes(column)),
      Number(table.modified.length === 0),
    ])
    return best === undefined ? [] : { ...best, name, value, table: best.table.path }
  })
}

/** Returns the request with its references pointing at the rows that `host` concerns, or at rows related to those. */
export function redirectReferences(
  request: HttpRequest,
  references: readonly Reference[],
  host: ObservedRequest,
): HttpRequest {
  const tables = readTables(host, [...host.usedTables, ...references.map(({ table }) => table)])
  const concerned = new Map(tables.map((table) => [table, findConcernedRows(table, host)]))
  const hostValues = new Set([...concerned.values()].flat().flatMap(listIdentifiers))
  return replaceValues(request, (value, name) => {
    const reference = references.find((one) => one.name === name && one.value === value)
    const table = tables.find(({ path }) => path === reference?.table)
    if (reference === undefined || table === undefined) return value
    const own = concerned.get(table)!
    const others = sortedBy(table.rows.filter((row) => !own.includes(row)).reverse(), (row) => [
      -listIdentifiers(row).filter((identifier) => hostValues.has(identifier)).length,
    ])
    const row = [...own, ...others][reference.position]
    return String(row?.[reference.column] ?? value)
  })
}

export function readTables(
  { before, access, rows: changed }: ObservedRequest,
  paths: readonly string[],
): readonly Table[] {
  const tables: Table[] = []
  for (const { service, image } of before.values())
    for (const [name, { key, entries }] of image.tables) {
      const path = toTablePath(service, name)
      const modified = changed.filter(
        (row) => row.identity !== undefined && toTablePath(row.service, row.table) === path,
      )
      if (!paths.includes(path) && modified.length === 0) continue
      const uses = access.get(service)?.rows?.filter(({ table }) => toTablePath(service, table) === path) ?? []
      tables.push({
        path,
        key,
        rows: entries.flatMap(({ rows }) => rows),
        filters: uses.flatMap(({ reads }) => reads).filter(({ length }) => length > 0),
        modified: modified.map(({ row }) => row),
      })
    }
  return tables
}

/** Returns the rows that the request has modified, followed by those that it names. */
function findConcernedRows(table: Table, { captured }: ObservedRequest): readonly StoredRow[] {
  const { rows, filters, modified } = table
  const values = new Set(listValues(captured.request).map(({ value }) => value))
  const isNamed = (row: StoredRow): boolean =>
    Object.values(row).some(
      (cell) => values.has(String(cell)) && findNamingColumn(table, row, String(cell)) !== undefined,
    )
  const selected = filters.length === 0 ? rows : rows.filter((row) => filters.some((filter) => passes(row, filter)))
  return [...new Set([...modified, ...selected.filter(isNamed)])]
}

function findNamingColumn({ key, filters }: Table, row: StoredRow, value: string): string | undefined {
  const compared = filters.flat().map(({ column }) => column)
  const mayBeAnyColumn = filters.length === 0 && value.length >= MIN_UNIQUE_LENGTH
  const columns = [...key, ...(mayBeAnyColumn ? Object.keys(row) : compared)]
  return columns.find((column) => String(row[column]) === value)
}

function listIdentifiers(row: StoredRow): readonly string[] {
  const scalars = Object.values(row).filter((cell) => typeof cell === 'string' || typeof cell === 'number')
  return scalars.map(String)
}
