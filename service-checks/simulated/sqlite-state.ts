import type { SimulatedNode } from '../../sim/node/node.ts'
import type { StoredRow, StoredTable, StoreSnapshot, StoreState } from '../../stores/contract/service-provider.ts'
import { copyOf } from '../../nodejs/builtins/addons/sqlite/copy.ts'
import { jsonOf, quoted } from '../../nodejs/helpers/sqlite-expressions.ts'
import { databasesOn, writersOn } from '../../nodejs/builtins/addons/sqlite/files.ts'

/** Of the tables behind a full-text index, only the one with the text is independent of the order of writes. */
const COLUMNS = `SELECT json_object('table', t.name, 'name', c.name, 'isKey', c.pk, 'type', upper(c.type), 'parent',
    (SELECT f."table" FROM pragma_foreign_key_list(t.name) f WHERE f."from" = c.name))
  FROM (SELECT name FROM pragma_table_list WHERE name NOT GLOB 'sqlite_*'
    AND (type = 'table' OR type = 'shadow' AND name GLOB '*_content') ORDER BY name LIMIT -1) t, pragma_table_info(t.name) c`
const IDLE_MS = 1000
/** A key further above the largest old one was not chosen by SQLite. */
const MAX_NEW_IDS = 1000

interface Column {
  readonly table: string
  readonly name: string
  readonly isKey: number
  readonly type: string
  /** The table that it refers to. */
  readonly parent: string | null
}

interface Table {
  readonly key: readonly string[]
  /** By column, the table whose row ids it holds, in lower case. */
  readonly idsOf: ReadonlyMap<string, string>
  readonly rows: readonly StoredRow[]
}

function tablesOf(node: SimulatedNode, path: string): readonly (readonly [string, Table])[] {
  const query = copyOf(path, (file) => node.readBytes(file))
  const all = query<Column>(COLUMNS)
  const names = [...new Set(all.map(({ table }) => table))]
  const tables = names.map((name) => ({ name, columns: all.filter(({ table }) => table === name) }))
  const rows = names.map((): StoredRow[] => [])
  const selects = tables.map(
    ({ name, columns }, at) =>
      `SELECT '[${at},' || ${columns.map((column) => jsonOf(column.name)).join(" || ',' || ")} || ']' FROM ${quoted(name)};`,
  )
  for (const [at, ...values] of query<[number, ...unknown[]]>(selects.join('')))
    rows[at]!.push(Object.fromEntries(tables[at]!.columns.map(({ name }, index) => [name, values[index]])))
  return tables.map(({ name: table, columns }, at) => {
    const key = columns.filter(({ isKey }) => isKey).map(({ name }) => name)
    const ids = columns.filter(({ parent, isKey, type }) => parent ?? (isKey && key.length === 1 && type === 'INTEGER'))
    const idsOf = new Map(ids.map(({ name, parent }) => [name, (parent ?? table).toLowerCase()]))
    return [table, { key, idsOf, rows: rows[at]! }] as const
  })
}

/** The SQLite files that have been opened on the disks of some nodes. Reading them leaves no mark on the run. */
export class SqliteState implements StoreState {
  private readonly nodes: readonly SimulatedNode[]
  private readonly counters = new Map<string, { readonly lastOldId: number; readonly firstId: number }>()

  constructor(nodes: readonly SimulatedNode[]) {
    this.nodes = nodes
  }

  /** Row ids have no counter that could be moved, so snapshots renumber the new ones, in keys and foreign keys. */
  async spreadIds(firstId: number, spacing: number, ranges: number): Promise<void> {
    for (const [name, { key, idsOf, rows }] of this.read())
      if (idsOf.get(key[0]!) === name.toLowerCase())
        this.counters.set(name.toLowerCase(), {
          lastOldId: rows.reduce((last, row) => Math.max(last, Number(row[key[0]!])), 0),
          firstId: firstId + spacing * (this.counters.size % ranges),
        })
  }

  async snapshot(): Promise<StoreSnapshot> {
    const writers = (): readonly object[] => this.nodes.flatMap(({ disk }) => writersOn(disk))
    const earlier = writers()
    // This runs in a test body, where the global timers are virtual.
    if (earlier.length > 0) await new Promise((resolve) => setTimeout(resolve, IDLE_MS))
    const tables = Array.from(this.read(), ([name, table]) => [name, this.renumbered(table)] as const)
    return { tables: Object.fromEntries(tables), held: writers().filter((lock) => earlier.includes(lock)).length }
  }

  private renumbered({ key, idsOf, rows }: Table): StoredTable {
    const newIdsIn = (row: StoredRow): (readonly [string, number])[] =>
      [...idsOf].flatMap(([column, table]) => {
        const { lastOldId = Infinity, firstId = 0 } = this.counters.get(table) ?? {}
        const count = Number(row[column]) - lastOldId
        return count > 0 && count <= MAX_NEW_IDS ? [[column, firstId + count] as const] : []
      })
    return { key, rows: rows.map((row) => ({ ...row, ...Object.fromEntries(newIdsIn(row)) })) }
  }

  /** Tables with the same name, such as those of replicas or tenants, are listed as one. */
  private read(): ReadonlyMap<string, Table> {
    const tables = new Map<string, Table>()
    for (const node of this.nodes)
      for (const path of databasesOn(node.disk))
        for (const [name, table] of tablesOf(node, path))
          tables.set(name, { ...table, rows: [...(tables.get(name)?.rows ?? []), ...table.rows] })
    return tables
  }
}
