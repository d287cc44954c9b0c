import type { DataAccess } from '../../contract/data-access.ts'
import type { RowFilter } from '../../contract/row-filters.ts'

/** By the name of the table in snapshots. */
export type Filters = ReadonlyMap<string, readonly RowFilter[]>

export const NO_ACCESS: DataAccess = { effect: 'read', reads: [], writes: [], changed: [] }
export const READS_EVERYTHING: DataAccess = { ...NO_ACCESS, reads: 'all' }
export const WRITES_EVERYTHING: DataAccess = { effect: 'commit', reads: 'all', writes: 'all', changed: undefined }
export const EVERY_ROW: readonly RowFilter[] = [[]]

/** The access of a request outside a transaction. */
export function accessTo(reads: Filters, writes: Filters): DataAccess {
  const rows = [...new Set([...reads.keys(), ...writes.keys()])].map((table) => ({
    table,
    reads: simplified(reads.get(table)),
    writes: simplified(writes.get(table)),
  }))
  const tables = { reads: [...reads.keys()], writes: [...writes.keys()], rows }
  return writes.size > 0
    ? { effect: 'commit', ...tables, changed: undefined }
    : { effect: 'read', ...tables, changed: [] }
}

function simplified(filters: readonly RowFilter[] = []): readonly RowFilter[] {
  if (filters.some(({ length }) => length === 0)) return EVERY_ROW
  return filters.length < 2 ? filters : [...new Map(filters.map((filter) => [JSON.stringify(filter), filter])).values()]
}

/** The same access, made inside a transaction. */
export function uncommitted(access: DataAccess): DataAccess {
  return access.effect === 'commit' ? { ...access, effect: 'write' } : access
}

/** What committing does for one request of the transaction: it makes its writes visible, and reads nothing. */
export function committing({ effect, writes, changed, rows }: DataAccess): DataAccess {
  if (effect !== 'write' && effect !== 'commit') return NO_ACCESS
  const written = rows?.filter((one) => one.writes.length > 0).map((one) => ({ ...one, reads: [] }))
  return { effect: 'commit', reads: [], writes, changed, ...(written && { rows: written }) }
}
