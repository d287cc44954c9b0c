import type {
  StoredRow,
  StoredTable,
  StoreQuery,
  StoreSnapshot,
  StoreState,
} from '../../../services/script/service-provider.ts'

const USER_TABLES = `pg_class c WHERE relkind = 'r' AND relpersistence <> 't' AND c.oid >= 16384`
const TABLES = `SELECT c.oid::regclass::text AS name, c.reltype::regtype::text AS type,
  (SELECT string_agg(quote_ident(attname), ',') FROM pg_attribute
    WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '') AS columns,
  (SELECT json_agg(attname ORDER BY attnum)::text FROM pg_index, pg_attribute
    WHERE indrelid = c.oid AND indisprimary AND attrelid = c.oid AND attnum = ANY(indkey)) AS key
  FROM ${USER_TABLES} ORDER BY 1`
/** A hash of the list of tables, and the number of transactions and locks held. */
const HEAD = `SELECT (SELECT concat(sum(c.oid::bigint)) FROM ${USER_TABLES}) AS version,
  (SELECT count(*) FROM pg_stat_get_activity(NULL) WHERE state_change < now() - interval '1s'
    AND (state LIKE 'idle in%' OR pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory')))::int AS held`
const SPREAD = `SELECT setval(seqrelid, start) FROM (
  SELECT seqrelid, seqmin, seqmax, $1::bigint + $2::bigint * (row_number() OVER (ORDER BY seqrelid) % $3::int) AS start
  FROM pg_sequence WHERE seqincrement > 0 AND seqstart < $1::bigint) s
  WHERE start + $2::bigint < seqmax AND start > coalesce(pg_sequence_last_value(seqrelid), seqmin)`

interface Table {
  readonly name: string
  readonly type: string
  readonly columns: string
  readonly key: string | null
  /** Changes with every write, so that an unchanged table is not transferred again. */
  version?: string
  json?: string
  stored?: StoredTable
}

/** Numbers that a double cannot hold become strings. */
function parseRows(json: string): StoredRow[] {
  const exact = json.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|-?[\d.]{16,}(?:e[+-]?\d+)?/gi, (token) =>
    token.startsWith('"') ? token : `"${token}"`,
  )
  return JSON.parse(exact) as StoredRow[]
}

export class PostgresState implements StoreState {
  private readonly query: StoreQuery
  private tables: readonly Table[] = []
  private schemaVersion: string | undefined

  constructor(query: StoreQuery) {
    this.query = query
  }

  async spreadIds(firstId: number, spacing: number, ranges: number): Promise<void> {
    await this.query(SPREAD, [firstId, spacing, ranges])
  }

  async snapshot(): Promise<StoreSnapshot> {
    const [head] = await this.query<{ version: string; held: number }[]>(HEAD)
    if (head!.version !== this.schemaVersion) await this.prepare()
    this.schemaVersion = head!.version
    const versions = this.tables.map(({ version }) => version ?? 'none')
    const changed = await this.query<{ index: number; version: string; json: string | null }[]>(
      `EXECUTE petrel_snapshot('{${versions.join(',')}}')`,
    )
    for (const { index, version, json } of changed) {
      const table = this.tables[index]!
      const stored = { rows: parseRows(json ?? '[]'), key: JSON.parse(table.key ?? '[]') as string[] }
      Object.assign(table, { version }, json === table.json ? {} : { json, stored })
    }
    const tables = Object.fromEntries(this.tables.map(({ name, stored }) => [name.replaceAll('"', ''), stored!]))
    return { tables, held: head!.held }
  }

  async save(): Promise<() => Promise<void>> {
    await this.snapshot()
    const saved = new Map<string, { readonly json: string | undefined; readonly literal: string }>()
    for (const { name, json, stored } of this.tables) {
      const dump = `SELECT quote_literal(array_agg(_r)::text) AS literal FROM ONLY ${name} _r`
      const [row] = stored!.rows.length === 0 ? [] : await this.query<{ literal: string }[]>(dump)
      saved.set(name, { json, literal: row?.literal ?? 'NULL' })
    }
    return async () => {
      await this.snapshot()
      const refills = this.tables
        .filter(({ name, json }) => json !== saved.get(name)?.json)
        .map(
          ({
            name,
            type,
            columns,
          }) => `DELETE FROM ONLY ${name}; INSERT INTO ${name} (${columns}) OVERRIDING SYSTEM VALUE
            SELECT ${columns} FROM unnest(${saved.get(name)?.literal ?? 'NULL'}::${type}[]);`,
        )
      // This role turns off triggers and foreign keys.
      await this.query(`SET LOCAL session_replication_role = replica; ${refills.join(' ')} SELECT 1`)
    }
  }

  private async prepare(): Promise<void> {
    this.tables = await this.query<Table[]>(TABLES)
    const parts = this.tables.map(
      ({ name }, index) => `UNION ALL SELECT ${index}, version, (SELECT json_agg(_r)::text FROM ONLY ${name} _r)
        FROM (SELECT concat(count(*), '-', sum(xmin::text::bigint)) AS version FROM ONLY ${name}) v
        WHERE version <> $1[${index + 1}]`,
    )
    await this.query(`${this.schemaVersion === undefined ? '' : 'DEALLOCATE petrel_snapshot;'}
      SET plan_cache_mode = force_generic_plan;
      PREPARE petrel_snapshot(text[]) AS SELECT 0 AS index, '' AS version, '' AS json WHERE false ${parts.join(' ')}`)
  }
}
