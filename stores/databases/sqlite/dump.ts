/** Reads a whole SQLite database with plain SQL, so that it works through any driver. */
import { refuseLargeDatabase } from '../relay.ts'
import { jsonOf, quoted } from '../../../nodejs/helpers/sqlite-expressions.ts'
import { chooseCopyMethod, type CopyMethod } from './virtual-tables.ts'

/** Returns the first column of each row. */
export type TextQuery = (sql: string) => string[]

export interface SchemaObject {
  readonly type: 'table' | 'index' | 'view' | 'trigger'
  readonly name: string
  readonly sql: string
}

export interface TableShape {
  readonly name: string
  /** Without the generated ones. */
  readonly columns: readonly string[]
  readonly key: readonly string[]
  /** - `key`: the row id is the primary key. `hidden`: no column shows it. `none`: the table is WITHOUT ROWID. */
  readonly rowId: 'key' | 'hidden' | 'none'
}

export interface SqliteSchema {
  readonly objects: readonly SchemaObject[]
  readonly tables: readonly TableShape[]
  readonly fullTextIndexes?: readonly string[]
  /** The virtual tables that a copy lacks. */
  readonly omittedTables?: readonly string[]
}

/** `id` and `literals` are SQL. `values` is in the order of the columns. */
export type DumpedRow = readonly [id: string, literals: string, values: readonly unknown[]]

export interface SqliteDump {
  readonly schema: SqliteSchema
  /** In the order of the schema's tables. */
  readonly rows: readonly (readonly DumpedRow[])[]
  /** The highest id that each table with AUTOINCREMENT has issued. */
  readonly lastIds: readonly (readonly [table: string, id: number])[]
}

const OBJECTS = `SELECT json_object('type', type, 'name', name, 'sql', sql) FROM main.sqlite_schema
  WHERE sql IS NOT NULL AND name NOT GLOB 'sqlite_*'
    AND tbl_name NOT IN (SELECT name FROM pragma_table_list WHERE schema = 'main' AND type = 'shadow') ORDER BY rowid`
const VIRTUAL_TABLES = "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type = 'virtual'"
/** SQLite makes an index for every primary key other than the row id. */
const TABLES = `SELECT json_object('name', t.name,
    'columns', json((SELECT json_group_array(name) FROM pragma_table_info(t.name))),
    'key', json((SELECT json_group_array(name) FROM pragma_table_info(t.name) WHERE pk)),
    'rowId', CASE WHEN t.wr THEN 'none'
      WHEN EXISTS (SELECT 1 FROM pragma_table_info(t.name) WHERE pk)
        AND NOT EXISTS (SELECT 1 FROM pragma_index_list(t.name) WHERE origin = 'pk') THEN 'key'
      ELSE 'hidden' END)
  FROM pragma_table_list t WHERE t.schema = 'main' AND t.type = 'table' AND t.name NOT GLOB 'sqlite_*' ORDER BY t.name`
const HAS_COUNTERS = "SELECT name FROM main.sqlite_schema WHERE name = 'sqlite_sequence'"
const COUNTERS = 'SELECT json_array(name, seq) FROM main.sqlite_sequence'

/** The columns that the `literals` of a row are for. */
export function storedColumns({ columns, rowId }: TableShape): readonly string[] {
  return [...(rowId === 'hidden' ? ['_rowid_'] : []), ...columns.map(quoted)]
}

const SIZE = `SELECT CAST((page_count - freelist_count) * page_size AS TEXT)
  FROM pragma_page_count, pragma_freelist_count, pragma_page_size`

/** The schema that was read last, and its definitions. Reading the shapes of its tables costs more than most rows do. */
let lastRead: { readonly definitions: string; readonly schema: SqliteSchema } | undefined

function selectJson<Value>(query: TextQuery, sql: string): Value[] {
  return query(sql).map((text) => JSON.parse(text) as Value)
}

export function dumpOf(query: TextQuery): SqliteDump {
  refuseLargeDatabase(Number(query(SIZE)[0]))
  const objects = selectJson<SchemaObject>(query, OBJECTS)
  const definitions = JSON.stringify(objects)
  if (lastRead?.definitions !== definitions) lastRead = { definitions, schema: readSchema(query, objects) }
  const { schema } = lastRead
  return {
    schema,
    rows: schema.tables.map((table) => readRows(query, table)),
    lastIds: query(HAS_COUNTERS).length === 0 ? [] : selectJson(query, COUNTERS),
  }
}

function readSchema(query: TextQuery, objects: readonly SchemaObject[]): SqliteSchema {
  const virtualNames = query(VIRTUAL_TABLES)
  const listVirtualTables = (method: CopyMethod): string[] =>
    objects
      .filter(({ name, sql }) => virtualNames.includes(name) && chooseCopyMethod(sql) === method)
      .map(({ name }) => name)
  const omittedTables = listVirtualTables('omit')
  const fullTextTables = listVirtualTables('rows').map((name): TableShape => {
    const columns = query(`SELECT name FROM pragma_table_info('${name.replaceAll("'", "''")}')`)
    return { name, columns, key: [], rowId: 'hidden' }
  })
  return {
    objects: objects.filter(({ name }) => !omittedTables.includes(name)),
    tables: [...selectJson<TableShape>(query, TABLES), ...fullTextTables],
    fullTextIndexes: listVirtualTables('rebuild'),
    omittedTables,
  }
}

/** Most tables of a test are empty, and the query for a table's rows is slow to compile. */
function readRows(query: TextQuery, table: TableShape): DumpedRow[] {
  const isEmpty = query(`SELECT 'row' FROM main.${quoted(table.name)} LIMIT 1`).length === 0
  return isEmpty ? [] : selectJson(query, rowsQuery(table))
}

function rowsQuery(table: TableShape): string {
  const joined = (parts: readonly string[]): string => parts.join(" || ',' || ")
  const id = joined(table.rowId === 'none' ? table.key.map((column) => literalOf(quoted(column))) : ['quote(_rowid_)'])
  const literals = joined(storedColumns(table).map(literalOf))
  const values = `'[' || ${joined(table.columns.map(jsonOf))} || ']'`
  return `SELECT json_array(${id}, ${literals}, json(${values})) FROM main.${quoted(table.name)}`
}

/** `quote` ends a text at its first NUL. */
function literalOf(column: string): string {
  const bytes = `CAST(${column} AS BLOB)`
  return `CASE WHEN typeof(${column}) = 'text' AND instr(${bytes}, x'00') THEN 'CAST(' || quote(${bytes}) || ' AS TEXT)'
    ELSE quote(${column}) END`
}
