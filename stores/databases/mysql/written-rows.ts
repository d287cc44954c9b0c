import { comparable, type Condition, passes, type RowFilter } from '../../contract/row-filters.ts'
import type { Entry, TableCopy } from '../data/table-copy.ts'
import { filterOf } from '../sql/known-values.ts'
import type { RowWrite } from '../sql/reach.ts'
import { quoted, type Table } from './catalog.ts'
import { hasId, hasValue, lookupKeyOf } from './rows.ts'

/** The ids of entries by the value of a column. Values that cannot be compared are under undefined. */
type Index = Map<string | undefined, Set<string>>

/** What to read of a table: the rows that meet any of the conditions, which replace the entries with these ids. */
export interface Reading {
  readonly ids: ReadonlySet<string>
  readonly conditions: readonly string[]
}

/** Reading a whole table is then about as fast. */
const MAX_LOOKUPS = 5000

/** Finds the rows of one table that statements may have written, from what the statements say about them. */
export class WrittenRows {
  readonly table: Table
  private readonly copy: TableCopy
  /** By column. An index keeps the ids of rows that have changed since, which only costs a look. */
  private readonly indexes = new Map<string, readonly [Condition, Index]>()
  private maxId = 0
  /** Each id that the table's counter issues from now on is larger. */
  private settledMaxId = 0

  constructor(table: Table, copy: TableCopy) {
    this.table = table
    this.copy = copy
  }

  /** Undefined if the whole table has to be read. `restored` are the ids of entries that a reset has written. */
  reading(writes: readonly RowWrite[], restored: readonly string[]): Reading | undefined {
    const key = lookupKeyOf(this.table).map(({ name }) => name)
    if (key.length === 0) return undefined
    const ids = new Set(restored)
    const conditions = new Set<string>()
    for (const write of writes) {
      const filter = filterOf(write.relation, write.known)
      if (write.version === 'old') {
        if (filter.length === 0) return undefined
        for (const id of this.idsPassing(filter)) ids.add(id)
      } else if (write.assigned?.some((name) => key.includes(name)) !== false) {
        const condition = this.findNewRow(write, filter, key)
        if (condition === undefined) return undefined
        conditions.add(condition)
      }
    }
    if (ids.size + conditions.size > MAX_LOOKUPS) return undefined
    return { ids, conditions: [hasId(this.table, ids), ...conditions] }
  }

  /** Takes the entries that were read. `isSettled` means that no write is still under way. */
  found(entries: readonly Entry[], isWholeTable: boolean, isSettled: boolean): void {
    // TRUNCATE sets the counter back.
    if (isWholeTable) this.maxId = this.settledMaxId = 0
    for (const [condition, index] of this.indexes.values()) addTo(index, condition, entries)
    const counter = this.table.columns.find(({ isCounter }) => isCounter)?.name
    for (const { rows } of counter === undefined ? [] : entries)
      this.maxId = Math.max(this.maxId, Number(rows[0]![counter!]))
    if (isSettled && Number.isSafeInteger(this.maxId)) this.settledMaxId = this.maxId
  }

  private findNewRow({ known }: RowWrite, filter: RowFilter, key: readonly string[]): string | undefined {
    if (key.length === 1 && known.get(key[0]!) === 'fresh') return `${quoted(key[0]!)} > ${this.settledMaxId}`
    const onKey = filter.filter(({ column }) => key.includes(column))
    const parts = (onKey.length === key.length ? onKey : filter).map(({ column }) =>
      hasValue(
        this.table.columns.find(({ name }) => name === column)!,
        known.get(column) as readonly string[],
      ),
    )
    return parts.length === 0 ? undefined : parts.join(' AND ')
  }

  private idsPassing(filter: RowFilter): readonly string[] {
    const candidates = filter.map((condition) =>
      [undefined, ...condition.values].flatMap((value) => this.indexOf(condition).get(value) ?? []),
    )
    const sizeOf = (sets: readonly Set<string>[]): number => sets.reduce((sum, { size }) => sum + size, 0)
    const fewest = candidates.reduce((a, b) => (sizeOf(b) < sizeOf(a) ? b : a))
    return fewest
      .flatMap((ids) => [...ids])
      .filter((id) => this.copy.entries.get(id)?.rows.some((row) => passes(row, filter)))
  }

  private indexOf(condition: Condition): Index {
    if (!this.indexes.has(condition.column))
      this.indexes.set(condition.column, [condition, addTo(new Map(), condition, this.copy.entries.values())])
    return this.indexes.get(condition.column)![1]
  }
}

function addTo(index: Index, { column, comparison }: Condition, entries: Iterable<Entry>): Index {
  for (const { id, rows } of entries) {
    if (rows[0]![column] === null) continue
    const value = comparable(rows[0]![column], comparison)
    index.set(value, (index.get(value) ?? new Set<string>()).add(id))
  }
  return index
}
