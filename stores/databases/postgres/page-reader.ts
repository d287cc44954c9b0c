/** Finds the changed rows of a server that does not report them, by comparing a checksum for each range of pages. */
import type { StoreQuery } from '../../contract/service-provider.ts'
import type { Entry, TableCopy } from '../data/table-copy.ts'
import type { Table } from './catalog.ts'
import { entriesOf, ROW_LISTS, type RowsResult } from './rows.ts'

/** A change costs reading one range, of about a thousand small rows. Each range costs the planner time. */
const MIN_RANGE_PAGES = 8
const MAX_RANGES = 64
/** Every write gives a row version a new position or transaction id. The difference of two ages is that id as a number. */
const CHECKSUM = `concat(count(*), ' ', sum(hashtid(ctid) # hashint8(age(xmin)::int8 - (SELECT age('3'::xid))))) AS checksum`
const SIZES = `SELECT id::text, coalesce(pg_relation_size(id) / current_setting('block_size')::int, 0)::int AS pages FROM unnest($1::oid[]) id`

interface Range {
  readonly table: Table
  /** The end of a SELECT that reads it. */
  readonly source: string
}

interface Contents {
  readonly checksum: string
  readonly entries: readonly Entry[]
}

type Result = RowsResult & Pick<Contents, 'checksum'>

/** By the source of the range. All states of a database share these, until its schema changes. */
const latestReads = new WeakMap<Table, Map<string, Contents>>()
/** What each copy consists of. */
const applied = new WeakMap<TableCopy, ReadonlySet<Contents>>()

function rangesOf(table: Table, pages: number): readonly Range[] {
  // A power of two keeps the ranges in place while the table grows.
  const size = Math.max(MIN_RANGE_PAGES, 2 ** Math.ceil(Math.log2(pages / MAX_RANGES)))
  return Array.from({ length: Math.ceil(pages / size) }, (_, at) => ({
    table,
    source: `FROM ONLY ${table.path} _r WHERE ctid >= '(${at * size},0)' AND ctid < '(${(at + 1) * size},0)'`,
  }))
}

async function select(query: StoreQuery, columns: string, ranges: readonly Range[]): Promise<readonly Result[]> {
  const selects = ranges.map(({ source }, index) => `SELECT ${index} AS index, ${columns} ${source}`)
  return selects.length === 0 ? [] : await query<Result[]>(`${selects.join(' UNION ALL ')} ORDER BY 1`)
}

function apply(copy: TableCopy, current: ReadonlySet<Contents>): void {
  const previous = applied.get(copy)
  applied.set(copy, current)
  const entriesNotIn = (some: ReadonlySet<Contents>, others?: ReadonlySet<Contents>): readonly Entry[] =>
    [...some].filter((contents) => others?.has(contents) !== true).flatMap(({ entries }) => entries)
  const found = entriesNotIn(current, previous)
  if (previous === undefined) copy.replace(found)
  else
    copy.update(
      entriesNotIn(previous, current).map(({ id }) => id),
      found,
    )
}

/** Brings the copies up to date. */
export async function readChangedPages(query: StoreQuery, copies: ReadonlyMap<Table, TableCopy>): Promise<void> {
  const tables = [...copies.keys()]
  const sizes = await query<{ id: string; pages: number }[]>(SIZES, [tables.map(({ id }) => id)])
  const pagesById = new Map(sizes.map(({ id, pages }) => [id, pages]))
  const rangesByTable = new Map(tables.map((table) => [table, rangesOf(table, pagesById.get(table.id)!)]))
  const ranges = [...rangesByTable.values()].flat()
  for (const table of tables) if (!latestReads.has(table)) latestReads.set(table, new Map())
  const latestOf = ({ table, source }: Range): Contents | undefined => latestReads.get(table)!.get(source)
  const checksums = await select(query, CHECKSUM, ranges)
  const changed = ranges.filter((range, at) => latestOf(range)?.checksum !== checksums[at]!.checksum)
  for (const result of await select(query, `${CHECKSUM}, ${ROW_LISTS}`, changed)) {
    const { table, source } = changed[result.index]!
    latestReads.get(table)!.set(source, { checksum: result.checksum, entries: entriesOf(table, result) })
  }
  for (const [table, copy] of copies) apply(copy, new Set(rangesByTable.get(table)!.map((range) => latestOf(range)!)))
}
