/** Reads the definitions of a database's objects. Events are left out. */
import { escape } from 'sql-escaper'
import type { StoreQuery } from '../../contract/service-provider.ts'
import { listsMigrations } from '../data/migration-tables.ts'
import type { DatabaseAddress } from '../definition.ts'
import { quoted } from './catalog.ts'

export interface SchemaObject {
  readonly kind: 'TABLE' | 'SEQUENCE' | 'VIEW' | 'FUNCTION' | 'PROCEDURE' | 'TRIGGER'
  readonly name: string
  readonly engine?: string | null
  /** The table of a trigger. */
  readonly tableName?: string
}

const LISTS = [
  `SELECT IF(table_type IN ('VIEW', 'SEQUENCE'), table_type, 'TABLE') AS kind, table_name AS name, engine AS engine
    FROM information_schema.tables WHERE table_schema = database() ORDER BY 1, 2`,
  'SELECT routine_type AS kind, routine_name AS name FROM information_schema.routines WHERE routine_schema = database()',
  "SELECT 'TRIGGER' AS kind, trigger_name AS name, event_object_table AS tableName FROM information_schema.triggers WHERE trigger_schema = database() ORDER BY action_order",
]
const DEFINITION_COLUMN = /^(?:Create |SQL Original)/
/** A view may call a function. */
const CREATION_ORDER: readonly SchemaObject['kind'][] = [
  'SEQUENCE',
  'TABLE',
  'FUNCTION',
  'PROCEDURE',
  'VIEW',
  'TRIGGER',
]
/** The account and the counter belong to the server that was read. */
const PARTICULARS = / DEFINER=`[^`]*`@`[^`]*`| AUTO_INCREMENT=\d+/g

export async function listObjects(query: StoreQuery): Promise<SchemaObject[]> {
  return (await Promise.all(LISTS.map((sql) => query<SchemaObject[]>(sql)))).flat()
}

/** `sql` is undefined if the account may not see it. */
export async function definitionOf(
  query: StoreQuery,
  { kind, name }: SchemaObject,
): Promise<{ readonly sql: string | undefined; readonly sqlMode: string }> {
  const [shown] = await query<[Record<string, string | null>]>(`SHOW CREATE ${kind} ${quoted(name)}`)
  const sql = Object.entries(shown).find(([column]) => DEFINITION_COLUMN.test(column))?.[1]
  return { sql: sql ?? undefined, sqlMode: shown['sql_mode'] ?? '' }
}

export async function dumpSchema({ database }: DatabaseAddress, query: StoreQuery): Promise<string> {
  const objects = await listObjects(query)
  const statements: string[] = []
  for (const kind of CREATION_ORDER) {
    const definitions = new Map<string, string>()
    for (const object of objects.filter((one) => one.kind === kind)) {
      const { sql } = await definitionOf(query, object)
      if (sql === undefined) throw new Error(`the account may not read the ${kind.toLowerCase()} ${object.name}`)
      definitions.set(object.name, sql.replaceAll(PARTICULARS, '').replaceAll(`${quoted(database)}.`, ''))
      if (kind === 'TABLE' && listsMigrations(object.name))
        definitions.set(
          object.name,
          [definitions.get(object.name), ...(await insertions(query, object.name))].join(';\n'),
        )
    }
    statements.push(...(kind === 'VIEW' ? usedViewsFirst(definitions) : definitions.values()))
  }
  return ['SET foreign_key_checks = 0', ...statements, 'SET foreign_key_checks = 1;\n'].join(';\n\n')
}

async function insertions(query: StoreQuery, table: string): Promise<string[]> {
  const rows = await query<object[]>(`SELECT * FROM ${quoted(table)}`)
  return rows.map((row) => `INSERT INTO ${quoted(table)} VALUES (${escape(Object.values(row), true, 'Z')})`)
}

function usedViewsFirst(views: ReadonlyMap<string, string>): string[] {
  const visited = new Set<string>()
  const withUsed = (name: string): string[] => {
    if (visited.has(name)) return []
    visited.add(name)
    const sql = views.get(name)!
    return [...[...views.keys()].filter((other) => sql.includes(quoted(other))).flatMap(withUsed), sql]
  }
  return [...views.keys()].flatMap(withUsed)
}
