import { SMALL_OFFSETS, spreadId } from '../data/id-counters.ts'
import { MirroredState } from '../data/mirrored-state.ts'
import type { Channel } from '../engine/driver.ts'
import {
  catalogQuery,
  type CatalogRow,
  type Schema,
  SCHEMA_VERSION,
  schemaOf,
  STRUCTURE_VERSION,
  type Table,
} from './catalog.ts'
import type { Knowledge } from './knowledge.ts'
import { readChangedPages, readWrittenTables } from './page-reader.ts'
import type { Access } from './reports.ts'
import { allEntriesOf, entriesOf, type RowsResult, rowsQuery, restoration } from './rows.ts'
import type { WrittenTables } from './written-tables.ts'

/** Which databases of a server a state reads and resets. */
export interface PostgresScope {
  /** An expression that changes with the schema. */
  readonly version: string
  /** A condition on `pg_class` for the relations whose rows are read. Default: ordinary tables. */
  readonly isStored?: string
  /** A query that returns one {@link Status}. */
  readonly status: string
  /** The statement that uses up some transaction ids, which all databases of a server share. */
  readonly skipTransactionIds: (count: number) => string
}

const IS_HOLDING = `state_change < now() - interval '1s'
  AND (state LIKE 'idle in%' OR pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory'))`

/** Only for a server that Petrel has started itself. */
export const WHOLE_SERVER: PostgresScope = {
  version: SCHEMA_VERSION,
  status: `SELECT ${SCHEMA_VERSION} AS version,
    (SELECT json_object_agg(datname, oid::text ORDER BY oid) FROM pg_database
      WHERE (datallowconn AND NOT datistemplate) OR datname = current_database()) AS databases,
    EXISTS (SELECT FROM pg_locks WHERE locktype = 'transactionid') AS "isWriting",
    (SELECT count(*) FROM pg_stat_get_activity(NULL) WHERE ${IS_HOLDING})::int AS held`,
  // The pause lets virtual time catch up with the readings of the clock.
  skipTransactionIds: (count) =>
    `DO $$ BEGIN FOR n IN 1..${count} LOOP PERFORM pg_current_xact_id(); ROLLBACK; END LOOP; PERFORM pg_sleep(0.05); END $$`,
}

const oneDatabase = (version: string): PostgresScope => ({
  version,
  status: `SELECT ${version} AS version, json_build_object(datname, oid::text) AS databases,
    EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE datid = d.oid AND backend_xid IS NOT NULL) AS "isWriting",
    (SELECT count(*) FROM pg_stat_get_activity(NULL) WHERE datid = d.oid AND ${IS_HOLDING})::int AS held
    FROM pg_database d WHERE datname = current_database()`,
  skipTransactionIds: () => 'SELECT',
})

export const ONE_DATABASE = oneDatabase(STRUCTURE_VERSION)

/** Only a superuser can write the rows of a materialized view, and nobody can read one that has not been populated. */
const IS_COPIED_VIEW = "relkind = 'm' AND relispopulated AND current_setting('is_superuser')::bool"

/** A database of a suite, or its copy. */
export const RELAYED_DATABASE: PostgresScope = {
  ...oneDatabase(`concat(${STRUCTURE_VERSION}, ARRAY(SELECT oid FROM pg_class WHERE ${IS_COPIED_VIEW} ORDER BY oid))`),
  isStored: `relkind = 'r' OR ${IS_COPIED_VIEW}`,
}

const SEQUENCES = `SELECT seqrelid::text AS id, coalesce(pg_sequence_last_value(seqrelid), seqstart)::float8 AS last, seqmax::float8 AS max
  FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid WHERE seqincrement > 0 AND seqstart < $1::bigint AND relpersistence <> 't'
    AND pg_has_role(relowner, 'USAGE') ORDER BY seqrelid`

export const STATUS_STATEMENT = 'petrel_status'
const UNKNOWN_STATEMENT = '26000'

/** The channels that have prepared the query for the status. */
const preparedChannels = new WeakSet<Channel>()

interface Status {
  readonly version: string
  /** The object ids, by name. */
  readonly databases: Readonly<Record<string, string>>
  /** Whether a transaction has written something, and not ended. */
  readonly isWriting: boolean
  readonly held: number
}

interface Database {
  readonly name: string
  readonly id: string
  readonly channel: Channel
  version: string
  tables: readonly Table[]
}

/** Reads the rows at the positions that the server reports as written, or else the pages that have changed. */
export class PostgresState extends MirroredState {
  private readonly knowledge: Knowledge
  private readonly mainName: string
  private readonly main: Channel
  private readonly connect: (database: string) => Channel
  /** By object id. */
  private readonly databases = new Map<string, Database>()
  /** The writes that have not been read back since their transactions ended. */
  private readonly log: Access[] = []
  /** True until the log has every write that the copies may lack. */
  private needsEverything = true
  private readonly scope: PostgresScope
  private readonly written: WrittenTables | undefined

  /** `written` is for a single database whose statements pass a relay. */
  constructor(
    knowledge: Knowledge,
    database: string,
    connect: (database: string) => Channel,
    scope: PostgresScope,
    written?: WrittenTables,
  ) {
    super()
    this.written = written
    written?.add('all')
    this.scope = scope
    this.knowledge = knowledge
    this.mainName = database
    this.main = connect(database)
    this.connect = connect
    if (knowledge.isObserved) knowledge.logs.push(this.log)
  }

  async spreadIds(firstId: number, spacing: number, ranges: number): Promise<void> {
    await this.main.query(this.scope.skipTransactionIds(firstId % SMALL_OFFSETS))
    await this.status()
    let count = 0
    for (const { channel } of this.databases.values()) {
      const sequences = await channel.query<{ id: string; last: number; max: number }[]>(SEQUENCES, [firstId])
      const moves = sequences.flatMap(({ id, last, max }) => {
        const start = spreadId({ firstId, spacing, ranges }, ++count, last, max)
        return start === undefined ? [] : `SELECT setval(${id}, ${start});`
      })
      if (moves.length > 0) await channel.query(moves.join(''))
      this.release(channel)
    }
  }

  /** Reads all tables, and returns false if one has changed that no statement has named. */
  async confirmWrittenTables(): Promise<boolean> {
    const expected = await this.image()
    await this.readEverything()
    const unnamed = [...expected].filter(([name, image]) => this.copyOf(name).image !== image)
    return unnamed.length === 0
  }

  protected async refresh(): Promise<number> {
    const written = this.written?.take() ?? 'all'
    try {
      if (written === 'all') return await this.readEverything()
      const tables = this.knowledge.schemas.get(this.mainName)!.tables.filter(({ name }) => written.has(name))
      await readWrittenTables(this.main.query, new Map(tables.map((table) => [table, this.copyOf(table.name)])))
      // A relay knows by itself which connections hold a transaction.
      return 0
    } catch (error) {
      this.written?.add('all')
      throw error
    }
  }

  private async readEverything(): Promise<number> {
    const logged = this.log.length
    const { version, isWriting, held } = await this.status()
    for (const database of this.databases.values()) {
      const isMain = database.channel === this.main
      const isQuiet =
        !this.needsEverything && database.version !== '' && !this.log.some((one) => one.database === database.id)
      if (isQuiet && !isMain) continue
      const [current] = isMain
        ? [{ version }]
        : await database.channel.query<Status[]>(`SELECT ${this.scope.version} AS version`)
      const known = database.tables
      if (current!.version !== database.version) await this.readCatalog(database, current!.version)
      await this.readRows(database, known)
      this.release(database.channel)
    }
    this.keepOnly(new Set([...this.databases.values()].flatMap(({ tables }) => tables.map(({ name }) => name))))
    if (!isWriting) this.log.splice(0, logged)
    this.needsEverything &&= isWriting || !this.knowledge.isObserved
    return held
  }

  protected async restore(): Promise<void> {
    for (const { channel, tables } of this.databases.values()) {
      const touched = tables.filter(({ name }) => this.copyOf(name).isTouched)
      const sql = touched.map((table) => restoration(table, this.copyOf(table.name))).join('')
      if (sql === '') continue
      // This role turns off triggers and foreign keys.
      await channel.query(`SET LOCAL session_replication_role = replica; ${sql}`)
      this.written?.add(new Set(touched.map(({ name }) => name)))
      this.release(channel)
    }
  }

  /** Also updates the list of databases, in which the main one is first. */
  private async status(): Promise<Status> {
    const prepare = `PREPARE ${STATUS_STATEMENT} AS ${this.scope.status};`
    const preparation = preparedChannels.has(this.main) ? '' : prepare
    preparedChannels.add(this.main)
    const [status] = await this.main.query<Status[]>(`${preparation} EXECUTE ${STATUS_STATEMENT}`).catch((error) => {
      // A restart of the server has ended the session that prepared it.
      if ((error as { code?: string }).code !== UNKNOWN_STATEMENT) throw error
      return this.main.query<Status[]>(`${prepare} EXECUTE ${STATUS_STATEMENT}`)
    })
    const ids = new Map(Object.entries(status!.databases))
    for (const [id, { name }] of this.databases) if (ids.get(name) !== id) this.databases.delete(id)
    for (const name of new Set([this.mainName, ...ids.keys()])) {
      const id = ids.get(name)!
      if (this.databases.has(id)) continue
      const channel = name === this.mainName ? this.main : this.connect(name)
      this.databases.set(id, { name, id, channel, version: '', tables: [] })
    }
    return status!
  }

  private async readCatalog(database: Database, version: string): Promise<void> {
    // Most worlds start with the schema that was read after the migration.
    const migrated = database.channel === this.main ? this.knowledge.schemas.get(database.name) : undefined
    const schema = migrated?.version === version ? migrated : await this.readSchema(database)
    this.knowledge.schemas.set(database.name, schema)
    database.version = schema.version
    database.tables = schema.tables
  }

  private async readSchema(database: Database): Promise<Schema> {
    const { knowledge, mainName } = this
    const [row] = await database.channel.query<CatalogRow[]>(catalogQuery(this.scope.version, this.scope.isStored))
    // A schema of the main database may have the same name as this database.
    const isAmbiguous = knowledge.schemas.get(mainName)?.tables.some(({ name }) => name.startsWith(`${database.name}.`))
    const prefix = database.name === mainName ? '' : database.name + (isAmbiguous === true ? ':' : '.')
    return schemaOf(row!, prefix, knowledge.isObserved)
  }

  /** `known` are the tables as they were when their rows were last read. */
  private async readRows({ id, channel, tables }: Database, known: readonly Table[]): Promise<void> {
    for (const { name, key } of tables) this.copyOf(name).key = key
    if (!this.knowledge.isObserved)
      return await readChangedPages(channel.query, new Map(tables.map((table) => [table, this.copyOf(table.name)])))
    const writes = this.log.filter(({ database }) => database === id)
    const needsAll = this.needsEverything || writes.some(({ kind }) => kind === 'overflowed')
    const isSame = (a: Table, b: Table): boolean => a.name === b.name && a.file === b.file && a.shape === b.shape
    const reads = tables.flatMap((table): { table: Table; positions?: ReadonlySet<string> }[] => {
      const own = writes.filter(({ relation }) => relation === table.id)
      const isRewritten = known !== tables && !known.some((earlier) => isSame(earlier, table))
      if (needsAll || isRewritten || own.some(({ kind }) => kind === 'wrote table')) return [{ table }]
      return own.length === 0 ? [] : [{ table, positions: new Set(own.map(({ position }) => position)) }]
    })
    if (reads.length === 0) return
    const queries = reads.map(({ table, positions }, index) => rowsQuery(index, table, positions))
    for (const result of await channel.query<RowsResult[]>(queries.join(' UNION ALL '))) {
      const { table, positions } = reads[result.index]!
      const copy = this.copyOf(table.name)
      if (positions === undefined) copy.replace(allEntriesOf(table, result))
      else copy.update(positions, entriesOf(table, result))
    }
  }

  /** An idle connection would keep a service from dropping or copying that database. */
  private release(channel: Channel): void {
    if (channel !== this.main) channel.close()
  }
}
