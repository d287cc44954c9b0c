/** The SQL that reads and restores the rows of a table. */
import type { StoredRow } from '../../contract/service-provider.ts'
import { parseExactJson } from '../data/exact-json.ts'
import type { Entry, TableCopy } from '../data/table-copy.ts'
import { quoted, type Table } from './catalog.ts'

/** Three lists in the same order, which are null if there are no rows. `json` and `texts` are JSON arrays. */
export interface RowsResult {
  readonly index: number
  readonly positions: string | null
  readonly json: string | null
  readonly texts: string | null
}

function atPositions(positions: Iterable<string>): string {
  return `WHERE ctid = ANY('{${Array.from(positions, (position) => `"${position}"`).join()}}'::tid[])`
}

/** The columns of a {@link RowsResult}, for a table with the alias `_r`. */
export function rowLists({ jsonColumns }: Table): string {
  const row = jsonColumns ? `(SELECT _j FROM (SELECT ${jsonColumns}) _j)` : '_r.*'
  return `string_agg(ctid::text, ' ') AS positions, json_agg(${row})::text AS json, json_agg(ROW(_r.*)::text)::text AS texts`
}

/** Without `positions`, it reads all rows. */
export function rowsQuery(index: number, table: Table, positions: Iterable<string> | undefined): string {
  return `SELECT ${index} AS index, ${rowLists(table)} FROM ONLY ${table.path} _r ${positions === undefined ? '' : atPositions(positions)}`
}

export function entriesOf({ shape }: Table, { positions, json, texts }: RowsResult): readonly Entry[] {
  const rows = parseExactJson(json ?? '[]') as StoredRow[]
  const exact = JSON.parse(texts ?? '[]') as readonly string[]
  return positions?.split(' ').map((id, at) => ({ id, shape, exact: exact[at]!, rows: [rows[at]!] })) ?? []
}

/** Every world begins by reading all tables, and the large ones seldom differ from those of the previous world. */
const latestReads = new WeakMap<Table, { readonly result: RowsResult; readonly entries: readonly Entry[] }>()

/** Like `entriesOf`, for a result with all rows. */
export function allEntriesOf(table: Table, result: RowsResult): readonly Entry[] {
  const latest = latestReads.get(table)
  const lists = ['positions', 'json', 'texts'] as const
  if (latest !== undefined && lists.every((list) => latest.result[list] === result[list])) return latest.entries
  const entries = entriesOf(table, result)
  latestReads.set(table, { result, entries })
  return entries
}

function asRows({ type }: Table, entries: readonly Entry[]): string {
  const literals = entries.map(({ exact }) => `E'${exact.replaceAll(/['\\]/g, '$&$&').replaceAll('\n', '\\n')}'`)
  return `unnest(ARRAY[${literals.join()}]::${type}[])`
}

/** The statements that bring back a table's baseline. There are none if its columns have changed since. */
export function restoration(table: Table, copy: TableCopy): string {
  const { path, key } = table
  const columns = table.columns.map(({ name }) => quoted(name)).join()
  const { added, removed, refill } = copy
  const inserted = refill ?? removed
  if (!copy.isTouched || inserted.some(({ shape }) => shape !== table.shape)) return ''
  // Unlike its position, the key of a row stays the same if a service updates it in the meantime.
  const keyColumns = key.map(quoted).join()
  const condition =
    key.length === 0
      ? atPositions(added.map(({ id }) => id))
      : `WHERE (${keyColumns}) IN (SELECT ${keyColumns} FROM ${asRows(table, [...added, ...removed])})`
  const target = columns === '' ? path : `${path} (${columns}) OVERRIDING SYSTEM VALUE`
  const statements = `DELETE FROM ONLY ${path} ${refill === undefined ? condition : ''};
    INSERT INTO ${target} SELECT ${columns} FROM ${asRows(table, inserted)};`
  return table.isMaterializedView ? whileWritable(table, statements) : statements
}

/**
 * No statement gives a materialized view chosen rows, and REFRESH would lose its staleness. It is stored like a table, so
 * the catalog calls it one for a part of the transaction. Only a copy that Petrel has made is ever restored this way.
 */
function whileWritable({ id }: Table, statements: string): string {
  return `UPDATE pg_class SET relkind = 'r', relhasrules = false WHERE oid = ${id};
    ${statements}
    UPDATE pg_class SET relkind = 'm', relhasrules = true WHERE oid = ${id};`
}
