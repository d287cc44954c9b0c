import type { ColumnType, Fixture, StoredRow, StoreQuery } from '../../contract/service-provider.ts'
import { cellText, holdsData, requireTables, ROWS_TO_READ, tablesOf } from '../data/fixtures.ts'
import type { FixtureFormat } from '../definition.ts'
import { quoted, type Stored, STORED_QUERY } from './catalog.ts'

interface Relation extends Omit<Stored, 'id'> {
  readonly schema: string
  readonly bareName: string
  /** True if a statement finds it without its schema. */
  readonly isVisible: boolean
  readonly hasRowSecurity: boolean
  readonly columnTypes: Readonly<Record<string, ColumnType>> | null
}

/** A domain has the category of its base type. Any type that is left out takes text with other letters in it. */
const COLUMN_TYPE = `CASE WHEN t.typcategory = 'N' THEN 'number'
  WHEN coalesce(element.typcategory, t.typcategory) IN ('B', 'D', 'E', 'G', 'I', 'N', 'R', 'T', 'V') THEN 'other'
  WHEN t.typcategory = 'A' THEN 'list'
  ELSE CASE t.typoutput::text WHEN 'byteaout' THEN 'bytes' WHEN 'uuid_out' THEN 'uuid' WHEN 'json_out' THEN 'json' WHEN 'jsonb_out' THEN 'json' END END`

const relationsQuery = (withTypes: boolean): string => `SELECT stored.*, nspname AS schema, relname AS "bareName",
    pg_table_is_visible(c.oid) AS "isVisible", relrowsecurity AND row_security_active(c.oid) AS "hasRowSecurity",
    (SELECT json_strip_nulls(json_object_agg(attname, ${COLUMN_TYPE}))
      FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_type element ON element.oid = t.typelem
      WHERE ${withTypes} AND attrelid = c.oid AND attnum > 0 AND t.typcategory <> 'S') AS "columnTypes"
  FROM (${STORED_QUERY}) stored JOIN pg_class c ON c.oid = stored.id::oid JOIN pg_namespace n ON n.oid = relnamespace`

/** A view is usually created after those that it reads. */
const VIEWS_QUERY = `SELECT c.oid::regclass::text AS path, concat(nullif(nspname, 'public') || '.', relname) AS "fullName",
    nspname AS schema, relname AS "bareName", pg_table_is_visible(c.oid) AS "isVisible", relispopulated AS "isFilled"
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'm' ORDER BY c.oid`

type Named = Pick<Relation, 'path' | 'fullName' | 'schema' | 'bareName' | 'isVisible'>

/** The ids of bool, int2 and int4. Other values are read as text, which loses nothing. */
const JSON_TYPES = new Set([16, 21, 23])

function selection({ name, typeId }: Stored['columns'][number]): string {
  return JSON_TYPES.has(typeId) ? quoted(name) : `${quoted(name)}::text AS ${quoted(name)}`
}

async function relationsOf(query: StoreQuery, withTypes: boolean): Promise<Relation[]> {
  return (await query<Relation[]>(relationsQuery(withTypes)))
    .filter(({ isOfExtension, columns, fullName }) => !isOfExtension && columns.length > 0 && holdsData(fullName))
    .sort((a, b) => (a.fullName < b.fullName ? -1 : 1))
}

/**
 * Gives each recorded name that of a relation. Tests often run in a schema of their own, which the simulated database
 * lacks. Its tables are then those of the same names on the search path, and they replace any that were recorded there.
 */
function relocated<Value>(recorded: Readonly<Record<string, Value>>, relations: readonly Named[]): Map<string, Value> {
  const result = new Map(Object.entries(recorded))
  const sources = new Map<string, string>()
  for (const [name, value] of Object.entries(recorded)) {
    if (relations.some(({ fullName }) => fullName === name)) continue
    const [schema, bareName] = name.includes('.') ? name.split(/\.(.*)/s) : ['public', name]
    const target = relations.find((one) => one.isVisible && one.bareName === bareName)
    if (target === undefined || relations.some((one) => one.schema === schema)) continue
    if (sources.has(target.fullName))
      throw new Error(
        `it has both ${sources.get(target.fullName)} and ${name}, and the simulated database has neither schema. Drop the schema of each test when it ends`,
      )
    sources.set(target.fullName, name)
    result.delete(name)
    result.set(target.fullName, value)
  }
  return result
}

async function refreshesOf(query: StoreQuery, { views = [] }: Fixture): Promise<string[]> {
  if (views.length === 0) return []
  const existing = await query<Named[]>(VIEWS_QUERY)
  const wanted = relocated(Object.fromEntries(views.map((name) => [name, true])), existing)
  return existing.filter(({ fullName }) => wanted.has(fullName)).map(({ path }) => `REFRESH MATERIALIZED VIEW ${path}`)
}

function literal(value: unknown): string {
  if (value === null) return 'NULL'
  return `E'${cellText(value).replaceAll(/['\\]/g, '\\$&').replaceAll('\n', '\\n')}'`
}

function insertion(path: string, rows: readonly StoredRow[]): string {
  const columns = [...new Set(rows.flatMap(Object.keys))]
  const values = rows.map((row) => columns.map((name) => (Object.hasOwn(row, name) ? literal(row[name]) : 'DEFAULT')))
  const names = columns.map(quoted)
  return `INSERT INTO ${path} (${names.join(', ')}) OVERRIDING SYSTEM VALUE VALUES (${values.join('), (')})`
}

export const postgresFixtures: FixtureFormat = {
  async dump(query) {
    const relations = await relationsOf(query, true)
    const selects = relations.map(({ path, isSequence, columns }, index) => {
      const rows = isSequence
        ? `SELECT last_value FROM ${path} WHERE is_called`
        : `SELECT ${columns.map(selection).join(', ')} FROM ONLY ${path} LIMIT ${ROWS_TO_READ}`
      return `SELECT ${index} AS index, coalesce(json_agg(petrel_row), '[]') AS rows FROM (${rows}) petrel_row`
    })
    const results =
      selects.length === 0 ? [] : await query<{ index: number; rows: StoredRow[] }[]>(selects.join(' UNION ALL '))
    const contents = results
      .sort((a, b) => a.index - b.index)
      .map(({ index, rows }) => ({ ...relations[index]!, rows }))
    const sequences = contents.flatMap(({ fullName: name, isSequence, rows }) => {
      const last = rows[0]?.['last_value']
      return isSequence && Number.isSafeInteger(last) ? [[name, last as number] as const] : []
    })
    const tables = contents.filter(({ isSequence }) => !isSequence)
    const views = (await query<(Named & { isFilled: boolean })[]>(VIEWS_QUERY)).filter(({ isFilled }) => isFilled)
    return {
      tables: tablesOf(tables.map(({ fullName, rows }) => [fullName, rows])),
      sequences: sequences.length === 0 ? undefined : Object.fromEntries(sequences),
      views: views.length === 0 ? undefined : views.map(({ fullName }) => fullName),
      columnTypes: Object.fromEntries(
        tables.flatMap(({ fullName, rows, columnTypes }) =>
          rows.length === 0 || columnTypes === null ? [] : [[fullName, columnTypes]],
        ),
      ),
      hiddenTables: tables.filter(({ hasRowSecurity }) => hasRowSecurity).map(({ fullName }) => fullName),
    }
  },

  async load(query, fixture) {
    const relations = await relationsOf(query, false)
    const [tables, sequences] = [relocated(fixture.tables, relations), relocated(fixture.sequences ?? {}, relations)]
    requireTables(
      [...tables.keys()],
      relations.map(({ fullName }) => fullName),
    )
    const statements = relations.flatMap(({ fullName: name, path, isSequence }) => {
      const [rows = [], last] = [tables.get(name), sequences.get(name)]
      if (!isSequence) return [`DELETE FROM ONLY ${path}`, ...(rows.length === 0 ? [] : [insertion(path, rows)])]
      if (last !== undefined) return `SELECT setval(${literal(path)}, ${last})`
      return `SELECT setval(seqrelid, seqstart, false) FROM pg_sequence WHERE seqrelid = ${literal(path)}::regclass`
    })
    // This role turns off triggers and foreign keys.
    await query(
      ['SET LOCAL session_replication_role = replica', ...statements, ...(await refreshesOf(query, fixture))].join(';'),
    )
  },
}
