/** Finds the changed rows of a server that does not report them, by comparing a checksum for each range of pages. */
import type { StoreQuery } from '../../contract/service-provider.ts'
import type { Entry, TableCopy } from '../data/table-copy.ts'
import type { Table } from './catalog.ts'
import { entriesOf, rowLists, type RowsResult } from './rows.ts'

/** A change costs reading one range, of about a thousand small rows. Each range costs the planner time. */
const MIN_RANGE_PAGES = 8
const MAX_RANGES = 64
/** Reading this many rows again takes less time than asking which of them have changed. */
const MAX_SMALL_ROWS = 50
/** Bounds the memory for one reply, to about 4 MiB of pages. */
const MAX_BATCH_PAGES = 512
/**
 * The checksum of a page. Every write gives a row version a new position or transaction id. The difference of two ages
 * is that id as a number. VACUUM FULL can move other rows to the same positions, but does so in a new file.
 */
const CHECKSUM = `concat(pg_relation_filenode(min(tableoid)), ' ', count(*), ' ', sum(hashtid(ctid) # hashint8(age(xmin)::int8 - (SELECT age('3'::xid))))) AS checksum`
const SIZES = `SELECT id::text, coalesce(pg_relation_size(id) / current_setting('block_size')::int, 0)::int AS pages FROM unnest($1::oid[]) id`

interface Range {
  readonly table: Table
  /** The end of a SELECT that reads it. */
  readonly source: string
  readonly pages: number
}

interface Contents {
  readonly checksum: string
  readonly entries: readonly Entry[]
}

type Result = RowsResult & Pick<Contents, 'checksum'>
type Copies = ReadonlyMap<Table, TableCopy>

/** By the source of the range. All states of a database share these, until its schema changes. */
const latestReads = new WeakMap<Table, Map<string, Contents>>()
/** What each copy consists of. */
const applied = new WeakMap<TableCopy, ReadonlySet<Contents>>()

function rangesOf(table: Table, pages: number): readonly Range[] {
  if (pages > 0 && pages <= MIN_RANGE_PAGES) return [{ table, pages, source: `FROM ONLY ${table.path} _r` }]
  // A power of two keeps the ranges in place while the table grows.
  const size = Math.max(MIN_RANGE_PAGES, 2 ** Math.ceil(Math.log2(pages / MAX_RANGES)))
  return Array.from({ length: Math.ceil(pages / size) }, (_, at) => ({
    table,
    pages: size,
    source: `FROM ONLY ${table.path} _r WHERE ctid >= '(${at * size},0)' AND ctid < '(${(at + 1) * size},0)'`,
  }))
}

async function select(
  query: StoreQuery,
  columnsOf: (table: Table) => string,
  ranges: readonly Range[],
): Promise<readonly Result[]> {
  const selects = ranges.map(({ table, source }, index) => `SELECT ${index} AS index, ${columnsOf(table)} ${source}`)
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

function splitIntoBatches(ranges: readonly Range[]): readonly (readonly Range[])[] {
  const batches: Range[][] = []
  let pages = Infinity
  for (const range of ranges) {
    if (pages >= MAX_BATCH_PAGES) {
      batches.push([])
      pages = 0
    }
    batches.at(-1)!.push(range)
    pages += range.pages
  }
  return batches
}

function findLatest({ table, source }: Range): Contents | undefined {
  return latestReads.get(table)?.get(source)
}

async function readRanges(query: StoreQuery, ranges: readonly Range[], copies: Copies): Promise<void> {
  for (const batch of splitIntoBatches(ranges))
    for (const result of await select(query, (table) => `${CHECKSUM}, ${rowLists(table)}`, batch)) {
      const { table, source } = batch[result.index]!
      const entries = entriesOf(table, result).map((entry) => copies.get(table)!.shareContents(entry))
      if (!latestReads.has(table)) latestReads.set(table, new Map())
      latestReads.get(table)!.set(source, { checksum: result.checksum, entries })
    }
}

/** Brings the copies up to date. */
export async function readChangedPages(query: StoreQuery, copies: Copies): Promise<void> {
  const tables = [...copies.keys()]
  const sizes = await query<{ id: string; pages: number }[]>(SIZES, [tables.map(({ id }) => id)])
  const pagesById = new Map(sizes.map(({ id, pages }) => [id, pages]))
  const rangesByTable = new Map(tables.map((table) => [table, rangesOf(table, pagesById.get(table.id)!)]))
  const ranges = [...rangesByTable.values()].flat()
  const unread = ranges.filter((range) => findLatest(range) === undefined)
  const known = ranges.filter((range) => findLatest(range) !== undefined)
  const checksums = await select(query, () => CHECKSUM, known)
  const changed = known.filter((range, at) => findLatest(range)!.checksum !== checksums[at]!.checksum)
  await readRanges(query, [...unread, ...changed], copies)
  for (const [table, copy] of copies) apply(copy, new Set(rangesByTable.get(table)!.map((range) => findLatest(range)!)))
}

/** Like `readChangedPages`, for tables that have probably changed. The small ones take a single query. */
export async function readWrittenTables(query: StoreQuery, copies: Copies): Promise<void> {
  const large = new Map([...copies].filter(([, { entries }]) => entries.size > MAX_SMALL_ROWS))
  if (large.size > 0) await readChangedPages(query, large)
  const small = [...copies.keys()].filter((table) => !large.has(table))
  const ranges = small.flatMap((table) => rangesOf(table, 1))
  await readRanges(query, ranges, copies)
  for (const range of ranges) apply(copies.get(range.table)!, new Set([findLatest(range)!]))
}
