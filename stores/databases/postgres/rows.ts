/** The SQL that reads and restores the rows of a table. */
import type { StoredRow } from '../../contract/service-provider.ts'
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
export const ROW_LISTS = `string_agg(ctid::text, ' ') AS positions, json_agg(_r.*)::text AS json, json_agg(ROW(_r.*)::text)::text AS texts`

/** Without `positions`, it reads all rows. */
export function rowsQuery(index: number, { path }: Table, positions: Iterable<string> | undefined): string {
  return `SELECT ${index} AS index, ${ROW_LISTS} FROM ONLY ${path} _r ${positions === undefined ? '' : atPositions(positions)}`
}

export function entriesOf({ shape }: Table, { positions, json, texts }: RowsResult): readonly Entry[] {
  const rows = parseRows(json ?? '[]')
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

/** Numbers that a double cannot hold become strings. */
function parseRows(json: string): StoredRow[] {
  const exact = json.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|-?[\d.]{16,}(?:e[+-]?\d+)?/gi, (token) =>
    token.startsWith('"') ? token : `"${token}"`,
  )
  return JSON.parse(exact) as StoredRow[]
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
  return `DELETE FROM ONLY ${path} ${refill === undefined ? condition : ''};
    INSERT INTO ${target} SELECT ${columns} FROM ${asRows(table, inserted)};`
}
