import { types } from 'node:util'
import type { Comparison } from '../../contract/row-filters.ts'
import type { StoreQuery } from '../../contract/service-provider.ts'
import type { Scope } from '../data/mirrored-state.ts'
import { Catalog, type Column, type ForeignKey, type Relation, type UniqueKey } from '../sql/catalog.ts'

export interface TableColumn {
  readonly name: string
  /** Such as `int(10) unsigned`. */
  readonly type: string
  readonly isKey: boolean
  readonly isGenerated: boolean
  readonly isCounter: boolean
}

/** A table whose rows are compared. */
export interface Table {
  /** In snapshots. */
  readonly name: string
  readonly database: string
  /** Its name in SQL. */
  readonly path: string
  readonly columns: readonly TableColumn[]
  /** The names of its triggers in SQL, in the order in which they fire. */
  readonly triggers: readonly string[]
  /** The last id that its counter has issued, when the catalog was read. */
  readonly lastId: number
  readonly isTransactional: boolean
}

/** The databases of a scope. */
export interface Schema {
  readonly catalog: Catalog
  readonly tables: readonly Table[]
  /** Scheduled events write without a client's statement. */
  readonly hasEvents: boolean
}

/** The columns of each view of information_schema that are needed. The first is the database. */
const SOURCES = {
  tables: 'table_schema, table_name, table_type, auto_increment, engine',
  columns:
    'table_schema, table_name, ordinal_position, column_name, column_type, column_key, extra, is_nullable, column_default, collation_name, character_maximum_length',
  statistics: 'table_schema, table_name, index_name, seq_in_index, non_unique, column_name, sub_part',
  key_column_usage:
    'table_schema, table_name, constraint_name, ordinal_position, column_name, referenced_table_schema, referenced_table_name, referenced_column_name',
  referential_constraints: 'constraint_schema, table_name, constraint_name, delete_rule, update_rule',
  triggers: 'trigger_schema, event_object_table, action_order, trigger_name, action_statement',
  views: 'table_schema, table_name, view_definition',
  routines: 'routine_schema, routine_name, routine_definition',
  events: 'event_schema, event_name, status',
}
type Source = keyof typeof SOURCES
/** `db` and `owner` are the first two columns. */
type Row = Readonly<Record<string, string | null>>

/** MariaDB refuses to list the events if it cannot run any. */
const EVENTS_DISABLED = 1577
const SCOPES: Readonly<Record<Scope, string>> = {
  server: "NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')",
  database: '= database()',
}

function queryOf(source: Source, scope: Scope): string {
  const [database, owner, ...rest] = SOURCES[source].split(', ')
  // MySQL returns the names in upper case unless they have an alias.
  return `SELECT ${database} AS db, ${owner} AS owner, ${rest.map((name) => `${name} AS ${name}`).join()}
    FROM information_schema.${source} WHERE ${database} ${SCOPES[scope]}
    ORDER BY 1, 2, 3${rest.length > 1 ? ', 4' : ''}`
}

export function catalogQueries(scope: Scope): readonly string[] {
  return Object.keys(SOURCES).map((source) => queryOf(source as Source, scope))
}

export async function readSchema(query: StoreQuery, mainDatabase: string, scope: Scope): Promise<Schema> {
  const read = (sql: string): Promise<object[]> =>
    query<object[]>(sql).catch((error: { errno?: number }) => {
      if (error.errno !== EVENTS_DISABLED) throw error
      return []
    })
  return schemaOf(await Promise.all(catalogQueries(scope).map(read)), mainDatabase)
}

/** The tables of the connection's database, from only those views that describe them. */
export async function readTables(query: StoreQuery): Promise<readonly Table[]> {
  const results: Row[][] = []
  for (const source of Object.keys(SOURCES)) {
    const isNeeded = source === 'tables' || source === 'columns' || source === 'triggers'
    results.push(isNeeded ? await query<Row[]>(queryOf(source, 'database')) : [])
  }
  return schemaOf(results, String(results[0]![0]?.['db'])).tables
}

const INTEGER_BITS: Readonly<Record<string, number>> = { tinyint: 8, smallint: 16, mediumint: 24, int: 32, bigint: 64 }
/** The collations of no particular language, under which different ASCII letters are never equal. */
const CASELESS =
  /^(?:utf8(?:mb[34])?|ascii|latin1)_(?:bin|(?:general|swedish|unicode(?:_520)?)_ci|(?:0900|uca1400)_(?:bin|a[is]_c[is]))$/
const ACTIONS: Readonly<Record<string, 'update'>> = { CASCADE: 'update', 'SET NULL': 'update', 'SET DEFAULT': 'update' }

export function quoted(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``
}

function pathOf(database: unknown, name: unknown): string {
  return `${quoted(String(database))}.${quoted(String(name))}`
}

/** The largest value of an integer type that a double holds exactly. */
export function maxIntegerOf(type: string): number | undefined {
  const bits = INTEGER_BITS[/^\w*/.exec(type)![0]]
  return bits && Math.min(Number.MAX_SAFE_INTEGER, 2 ** (type.includes('unsigned') ? bits : bits - 1) - 1)
}

function tableColumnOf(row: Row): TableColumn {
  return {
    name: row['column_name']!,
    type: row['column_type']!,
    isKey: row['column_key'] === 'PRI',
    isGenerated: /(?:VIRTUAL|STORED) GENERATED/.test(row['extra'] ?? ''),
    isCounter: row['extra']?.includes('auto_increment') === true,
  }
}

function columnOf(row: Row): Column {
  const { name, type, isGenerated, isCounter } = tableColumnOf(row)
  const maxInteger = maxIntegerOf(type)
  const isText = /^(?:(?:var)?char|\w*text)\b/.test(type) && CASELESS.test(row['collation_name'] ?? '')
  const comparison: Comparison | null = maxInteger !== undefined ? 'integer' : isText ? 'caseless' : null
  const isNullByDefault = row['is_nullable'] === 'YES' && (row['column_default'] ?? 'NULL') === 'NULL' && !isGenerated
  return {
    name,
    comparison: isGenerated ? null : comparison,
    limit: maxInteger ?? Number(row['character_maximum_length']),
    default: isCounter ? 'fresh' : isNullByDefault ? 'null' : 'other',
  }
}

function uniqueKeysOf(parts: readonly Row[], columns: readonly TableColumn[]): readonly UniqueKey[] {
  const unique = parts.filter((part) => part['non_unique'] === '0')
  return Array.from(Map.groupBy(unique, (part) => part['index_name']!).values(), (index) => {
    const isPlain = (part: Row): boolean =>
      part['sub_part'] === null && columns.some(({ name, isGenerated }) => name === part['column_name'] && !isGenerated)
    return { columns: index.filter(isPlain).map((part) => part['column_name']!), isComplete: index.every(isPlain) }
  })
}

function foreignKeyOf(rules: Row, usage: readonly Row[]): ForeignKey {
  const parts = usage.filter(
    (part) => part['constraint_name'] === rules['constraint_name'] && part['referenced_table_name'],
  )
  return {
    columns: parts.map((part) => part['column_name']!),
    parent: pathOf(parts[0]?.['referenced_table_schema'], parts[0]?.['referenced_table_name']),
    parentColumns: parts.map((part) => part['referenced_column_name']!),
    onDelete: rules['delete_rule'] === 'CASCADE' ? 'delete' : (ACTIONS[rules['delete_rule']!] ?? 'nothing'),
    onUpdate: ACTIONS[rules['update_rule']!] ?? 'nothing',
  }
}

function asText(row: object): Row {
  const textOf = (value: unknown): string | null =>
    value === null ? null : types.isUint8Array(value) ? Buffer.from(value).toString() : String(value)
  return Object.fromEntries(Object.entries(row).map(([name, value]) => [name, textOf(value)]))
}

/** `results` are those of {@link catalogQueries}. The tables of `mainDatabase` are named without it. */
export function schemaOf(results: readonly (readonly object[])[], mainDatabase: string): Schema {
  const sources = Object.keys(SOURCES)
  const rowsOf = (source: Source): readonly Row[] => results[sources.indexOf(source)]!.map(asText)
  const byOwner = sources.map((source) =>
    Map.groupBy(rowsOf(source as Source), (row) => pathOf(row['db'], row['owner'])),
  )
  const tables: Table[] = []
  const relations = rowsOf('tables').map((row): Relation => {
    const [database, name, path] = [row['db']!, row['owner']!, pathOf(row['db'], row['owner'])]
    const own = (source: Source): readonly Row[] => byOwner[sources.indexOf(source)]!.get(path) ?? []
    const isStored = row['table_type'] === 'BASE TABLE' || row['table_type'] === 'SYSTEM VERSIONED'
    const table = database === mainDatabase ? name : `${database}.${name}`
    const columns = own('columns').map(tableColumnOf)
    const triggers = own('triggers').map((trigger) => pathOf(database, trigger['trigger_name']))
    const isTransactional = row['engine'] === 'InnoDB'
    if (isStored)
      tables.push({
        name: table,
        database,
        path,
        columns,
        triggers,
        isTransactional,
        lastId: Number(row['auto_increment']) - 1,
      })
    return {
      id: path,
      schema: database,
      name,
      table: isStored ? table : null,
      query: isStored ? undefined : own('views')[0]?.['view_definition'] || null,
      children: [],
      columns: own('columns').map(columnOf),
      uniqueKeys: uniqueKeysOf(own('statistics'), columns),
      foreignKeys: own('referential_constraints').map((rules) => foreignKeyOf(rules, own('key_column_usage'))),
      triggers: own('triggers').map((trigger) => trigger['action_statement']!),
      policies: [],
      expressions: [],
    }
  })
  const routines = rowsOf('routines').map((row) => ({ name: row['owner']!, body: row['routine_definition'] ?? null }))
  const hasEvents = rowsOf('events').some((event) => event['status'] === 'ENABLED')
  return { catalog: new Catalog('mysql', relations, routines), tables, hasEvents }
}
