import { message } from '../codec.ts'
import type { Backend } from './backend.ts'
import { simpleQuery, typeOf } from './messages.ts'

/** Leaves out what belongs to an extension of the administrator, which services cannot change. */
export const OWN_RELATIONS = `pg_class c WHERE c.oid >= 16384 AND relpersistence <> 't' AND pg_has_role(relowner, 'USAGE')`

interface SavedTable {
  readonly name: string
  readonly path: string
  /** CopyData messages. */
  readonly rows: readonly Buffer[]
  /** The ids of the tables that TRUNCATE empties with it. */
  readonly referrers: readonly string[]
}

const TABLES = `SELECT c.oid, relname, c.oid::regclass, pg_relation_size(c.oid),
  (SELECT string_agg(coalesce(part.relid::oid, conrelid)::text, ' ') FROM pg_constraint LEFT JOIN pg_partition_tree(conrelid) part ON true
    WHERE confrelid = c.oid OR confrelid IN (SELECT pg_partition_ancestors(c.oid)))
  FROM ${OWN_RELATIONS} AND relkind = 'r' ORDER BY 1`

/** The rows and sequences that every run starts with. Tables are refilled whole, so that each row has the same position. */
export class InitialData {
  /** By object id. */
  readonly tables = new Map<string, SavedTable>()
  private sequences = ''

  async save(control: Backend): Promise<void> {
    for (const [id, name, path, size, referrers] of await control.query(TABLES)) {
      const replies = size === '0' ? [] : await control.ask([simpleQuery(`COPY ${path} TO STDOUT`)])
      const rows = replies.filter((reply) => typeOf(reply) === 'd')
      this.tables.set(id!, { name: name!, path: path!, rows, referrers: referrers!.split(' ') })
    }
    const sequences = await control.query(`SELECT c.oid, c.oid::regclass FROM ${OWN_RELATIONS} AND relkind = 'S'`)
    const values = await control.query(
      sequences.map(([id, path]) => `SELECT ${id}, last_value, is_called::text FROM ${path};`).join(''),
    )
    this.sequences = values.map((row) => `SELECT setval(${row.join()});`).join('')
  }

  /** The tables that must be refilled after writes to those with some ids or names. */
  affectedBy(writtenIds: ReadonlySet<string>, names: ReadonlySet<string>): readonly SavedTable[] {
    const ids = new Set(writtenIds)
    for (const [id, { name }] of this.tables) if (names.has(name)) ids.add(id)
    for (const id of ids) for (const referrer of this.tables.get(id)?.referrers ?? []) ids.add(referrer)
    return [...ids].flatMap((id) => this.tables.get(id) ?? [])
  }

  async restore(control: Backend, tables: readonly SavedTable[]): Promise<void> {
    const filled = tables.filter(({ rows }) => rows.length > 0)
    const truncation = tables.length === 0 ? '' : `TRUNCATE ${tables.map(({ path }) => `ONLY ${path}`).join()} CASCADE`
    const sql = [truncation, ...filled.map(({ path }) => `COPY ${path} FROM STDIN`), this.sequences].join(';')
    await control.ask([simpleQuery(sql), ...filled.flatMap(({ rows }) => [...rows, message('c')])])
  }
}
