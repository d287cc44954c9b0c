import type { ColumnType, StoredRow, StoreQuery } from '../../contract/service-provider.ts'
import { cellText, holdsData, requireTables, ROWS_TO_READ, tablesOf } from '../data/fixtures.ts'
import type { FixtureFormat } from '../definition.ts'
import { quoted, readTables, type Table, type TableColumn as Column } from './catalog.ts'

/** These are written as `0x` and hexadecimal digits. */
const BINARY_TYPE = /^(?:\w*(?:binary|blob|geom|point|linestring|polygon)|bit\b)/
const SMALL_INTEGER_TYPE = /^(?:tiny|small|medium)?int\b/
/** The first match decides. Any other column takes text. */
const COLUMN_TYPES: readonly (readonly [RegExp, ColumnType])[] = [
  [/^\w*(?:binary|blob)/, 'bytes'],
  [/^(?:(?:tiny|small|medium|big)?int|decimal|float|double)\b/, 'number'],
  [/^uuid/, 'uuid'],
  [/^json/, 'json'],
  [/^(?!(?:var)?char|\w*text)/, 'other'],
]

function columnTypesOf(columns: readonly Column[]): Record<string, ColumnType> {
  return Object.fromEntries(
    columns.flatMap(({ name, type }) => {
      const found = COLUMN_TYPES.find(([pattern]) => pattern.test(type))
      return found === undefined ? [] : [[name, found[1]]]
    }),
  )
}

/** Only MariaDB has them. */
async function sequencesOf(query: StoreQuery): Promise<string[]> {
  const rows = await query<{ name: string }[]>(
    "SELECT table_name AS name FROM information_schema.tables WHERE table_schema = database() AND table_type = 'SEQUENCE' ORDER BY 1",
  )
  return rows.map(({ name }) => String(name))
}

/** It counts the values that the server has reserved, because only their users know which of them were handed out. */
async function lastValuesOf(query: StoreQuery): Promise<Record<string, number> | undefined> {
  const used: [string, number][] = []
  for (const name of await sequencesOf(query)) {
    const [row] = await query<{ last: string }[]>(
      `SELECT next_not_cached_value - increment AS last FROM ${quoted(name)} WHERE next_not_cached_value <> start_value`,
    )
    if (Number.isSafeInteger(Number(row?.last))) used.push([name, Number(row!.last)])
  }
  return used.length === 0 ? undefined : Object.fromEntries(used)
}

function columnsByTable(tables: readonly Table[]): Map<string, Column[]> {
  const withData = tables.filter(({ name }) => holdsData(name))
  return new Map(withData.map(({ name, columns }) => [name, columns.filter(({ isGenerated }) => !isGenerated)]))
}

/** Values other than small integers are read as text, which loses nothing. */
function selection({ name, type }: Column): string {
  if (SMALL_INTEGER_TYPE.test(type)) return quoted(name)
  // The text of a FLOAT has only six digits. That of the same number as a DOUBLE has all.
  if (type.startsWith('float')) return `CAST(${quoted(name)} + 0e0 AS CHAR) AS ${quoted(name)}`
  const value = BINARY_TYPE.test(type) ? `concat('0x', hex(${quoted(name)}))` : quoted(name)
  return `CAST(${value} AS CHAR) AS ${quoted(name)}`
}

function literal(value: unknown, column: Column | undefined): string {
  if (value === null || typeof value === 'number' || typeof value === 'boolean') return String(value)
  const text = cellText(value)
  if (BINARY_TYPE.test(column?.type ?? '') && /^0x[\da-f]*$/i.test(text)) return `unhex('${text.slice(2)}')`
  return `'${text.replaceAll(/['\\]/g, '\\$&')}'`
}

function insertion(table: string, columns: readonly Column[], rows: readonly StoredRow[]): string {
  const names = [...new Set(rows.flatMap(Object.keys))]
  const known = new Map(columns.map((column) => [column.name, column]))
  const values = rows.map((row) =>
    names.map((name) => (Object.hasOwn(row, name) ? literal(row[name], known.get(name)) : 'DEFAULT')),
  )
  return `INSERT INTO ${quoted(table)} (${names.map(quoted).join(', ')}) VALUES (${values.join('), (')})`
}

/** Triggers cannot be turned off. Returns the statements that create them again. */
async function dropTriggers(query: StoreQuery, tables: readonly Table[]): Promise<string[]> {
  const creations: string[] = []
  for (const trigger of tables.flatMap(({ triggers }) => triggers)) {
    const [shown] = await query<Record<string, string>[]>(`SHOW CREATE TRIGGER ${trigger}`)
    creations.push(`SET sql_mode = '${shown!['sql_mode']}'`, shown!['SQL Original Statement']!)
    await query(`DROP TRIGGER ${trigger}`)
  }
  return creations
}

export const mysqlFixtures: FixtureFormat = {
  async dump(query) {
    const tables: [string, StoredRow[]][] = []
    const columnTypes: [string, Record<string, ColumnType>][] = []
    for (const [name, columns] of columnsByTable(await readTables(query))) {
      const sql = `SELECT ${columns.map(selection).join(', ')} FROM ${quoted(name)} LIMIT ${ROWS_TO_READ}`
      const rows = await query<StoredRow[]>(sql)
      tables.push([name, rows])
      if (rows.length > 0) columnTypes.push([name, columnTypesOf(columns)])
    }
    return {
      tables: tablesOf(tables),
      sequences: await lastValuesOf(query),
      columnTypes: Object.fromEntries(columnTypes),
    }
  },

  async load(query, fixture) {
    const catalog = await readTables(query)
    const tables = columnsByTable(catalog)
    requireTables(Object.keys(fixture.tables), [...tables.keys()])
    const creations = await dropTriggers(query, catalog)
    const filled = Object.entries(fixture.tables).filter(([, rows]) => rows.length > 0)
    const lastValues = new Map(Object.entries(fixture.sequences ?? {}))
    const restarts = (await sequencesOf(query)).flatMap((name) => [
      `ALTER SEQUENCE ${quoted(name)} RESTART`,
      ...(lastValues.has(name) ? [`DO SETVAL(${quoted(name)}, ${lastValues.get(name)})`] : []),
    ])
    const statements = [
      ...restarts,
      ...[...tables.keys()].map((name) => `DELETE FROM ${quoted(name)}`),
      ...filled.map(([name, rows]) => insertion(name, tables.get(name)!, rows)),
    ]
    await query("SET @petrel_load_mode = @@sql_mode, sql_mode = 'NO_AUTO_VALUE_ON_ZERO', foreign_key_checks = 0")
    try {
      if (statements.length > 0) await query(statements.join(';'))
    } finally {
      for (const creation of creations) await query(creation)
      await query('SET sql_mode = @petrel_load_mode, foreign_key_checks = 1')
    }
  },
}
