/** A copy of a suite's database, on the same server. */
import { Obstructed } from '../../../contract/obstacle.ts'
import type { ChangeTracker, StoreQuery } from '../../../contract/service-provider.ts'
import type { TableImage } from '../../data/table-copy.ts'
import type { Connection, DatabaseAddress } from '../../definition.ts'
import { type DatabaseCopy, type DatabaseImage, findChangedObject, type SharedObjects } from '../../relay.ts'
import { hasNoLocalOwner, newCopyName } from '../../relaying/copy-names.ts'
import { withConnection } from '../../relaying/own-connection.ts'
import { catalogQuery, type CatalogRow, quoted, schemaOf } from '../catalog.ts'
import { postgresClient, requireRightToRestore } from '../client.ts'
import { Knowledge } from '../knowledge.ts'
import { dumpDatabase } from '../schema-dump.ts'
import { PostgresState, RELAYED_DATABASE } from '../state.ts'
import { WrittenTables } from '../written-tables.ts'
import { adjustCopy } from './adjustments.ts'
import { readCatalogVersions } from './copied-state.ts'
import { CounterWriter } from './counters.ts'
import { prepareSharedObjects, readSharedObjects } from './shared-objects.ts'
import { TypeIds } from './type-ids.ts'

/** Lists the databases without a session. A live run always has a session on its copy. */
const UNUSED_DATABASES = `SELECT datname AS name FROM pg_database d
  WHERE pg_get_userbyid(datdba) = current_user AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE datid = d.oid)`
/** Reads the settings of a database, which a template does not pass on. */
const DATABASE_SETTINGS = `SELECT nullif(setrole, 0)::regrole::text AS role, unnest(setconfig) AS setting FROM pg_db_role_setting
  WHERE setdatabase = (SELECT oid FROM pg_database WHERE datname = current_database())`
/** Reads the encoding and the locale of a database. The columns for ICU depend on the server's version. */
const LOCALE_OPTIONS = `SELECT format('ENCODING %s LC_COLLATE %L LC_CTYPE %L ', encoding, datcollate, datctype) || CASE fields ->> 'datlocprovider'
    WHEN 'i' THEN format('LOCALE_PROVIDER icu ICU_LOCALE %L', coalesce(fields ->> 'datlocale', fields ->> 'daticulocale'))
    WHEN 'b' THEN format('LOCALE_PROVIDER builtin BUILTIN_LOCALE %L', fields ->> 'datlocale')
    WHEN 'c' THEN 'LOCALE_PROVIDER libc' ELSE '' END AS options
  FROM pg_database d, to_jsonb(d) fields WHERE datname = current_database()`

export async function dropCopiesOfKilledRuns(query: StoreQuery): Promise<void> {
  for (const { name } of await query<{ name: string }[]>(UNUSED_DATABASES))
    if (hasNoLocalOwner(name)) await query(`DROP DATABASE IF EXISTS ${name}`)
}

export class PostgresCopy implements DatabaseCopy {
  readonly name = newCopyName()
  readonly structure: string
  readonly typeIds = new TypeIds()
  readonly written = new WrittenTables()
  private readonly original: DatabaseAddress
  private readonly isSuperuser: boolean
  private readonly counters = new CounterWriter()
  private sharedObjects: SharedObjects | undefined
  /** A link to other data that the original has, and that does not work in the copy. */
  private readonly link: string | undefined
  /** As they were before the first statement of the current trial whose effect is not known. */
  private catalogVersions: Promise<ReadonlyMap<string, string>> | undefined
  private readonly shapes = new Map<string, string>()
  private readonly reshapedTables = new WeakMap<TableImage, TableImage>()
  private live: Connection | undefined
  private state: PostgresState | undefined

  constructor(original: DatabaseAddress, structure: string, isSuperuser: boolean, link: string | undefined) {
    this.link = link
    this.isSuperuser = isSuperuser
    this.original = original
    this.structure = structure
  }

  /** Creates the copy with pg_dump, which leaves all sessions on the original alone. */
  async createFromDump(query: StoreQuery): Promise<void> {
    const { name, original } = this
    const dump = await dumpDatabase(original)
    const [{ options }] = await query<[{ options: string }]>(LOCALE_OPTIONS)
    await query(`CREATE DATABASE ${name} TEMPLATE template0 ${options}`)
    await withConnection(postgresClient.connect({ ...original, database: name }), (queryCopy) => queryCopy(dump))
  }

  /** Creates the copy with the original as its template. `query` must be the only session on the original. */
  async createFromTemplate(query: StoreQuery): Promise<void> {
    await query(`DROP DATABASE IF EXISTS ${this.name}`)
    await query(`CREATE DATABASE ${this.name} TEMPLATE ${quoted(this.original.database)}`)
  }

  async open(query: StoreQuery): Promise<void> {
    const { name, original } = this
    for (const { role, setting } of await query<{ role: string | null; setting: string }[]>(DATABASE_SETTINGS)) {
      const [parameter, value] = setting.split(/=(.*)/s) as [string, string]
      const target = role === null ? `DATABASE ${name}` : `ROLE ${role} IN DATABASE ${name}`
      // A list such as search_path would change its meaning as a literal.
      const [set] = await query<{ sql: string }[]>(
        "SELECT format('SELECT set_config(%L, %L, true)', $1::text, $2::text) AS sql",
        [parameter, value],
      )
      await query(`${set!.sql}; ALTER ${target} SET ${quoted(parameter)} FROM CURRENT`)
    }
    await query(`ALTER DATABASE ${name} SET synchronous_commit = off`)
    const live = (this.live = await postgresClient.connect({ ...original, database: name }))
    await requireRightToRestore(live.query)
    await adjustCopy(live.query)
    await prepareSharedObjects(live.query, original.database, this.isSuperuser)
    await this.typeIds.learn(query, live.query)
    const { version, isStored } = RELAYED_DATABASE
    const [catalog] = await live.query<[CatalogRow]>(`SET row_security = off; ${catalogQuery(version, isStored)}`)
    const schema = schemaOf(catalog, '', false)
    for (const table of schema.tables) this.shapes.set(table.name, table.shape)
    this.state = new PostgresState(
      new Knowledge(false, [[name, schema]]),
      name,
      () => live,
      RELAYED_DATABASE,
      this.written,
    )
  }

  async load(image: DatabaseImage, firstId: number, spacing: number, ranges: number): Promise<ChangeTracker> {
    if (image.structure !== this.structure) throw new Obstructed('schema change')
    this.sharedObjects ??= await readSharedObjects(this.live!.query)
    const tables = Array.from(image.tables, ([name, table]) => [name, this.reshape(name, table)] as const)
    const tracker = await this.state!.trackFrom(new Map(tables))
    await this.counters.write(this.live!.query, image.idCounters, { firstId, spacing, ranges })
    return tracker
  }

  /** Call this before a statement whose effect cannot be told from its text. */
  async admitOpaqueStatement(): Promise<void> {
    if (this.link !== undefined) throw new Obstructed('server-wide', this.link)
    await (this.catalogVersions ??= readCatalogVersions(this.live!.query))
  }

  async verify(): Promise<void> {
    const catalogVersions = await this.catalogVersions
    this.catalogVersions = undefined
    const before = this.sharedObjects
    this.sharedObjects = await readSharedObjects(this.live!.query)
    const changed = findChangedObject(before, this.sharedObjects)
    if (changed !== undefined) throw new Obstructed('changed by trial', changed)
    if (catalogVersions === undefined) return
    const catalog = findChangedObject(catalogVersions, await readCatalogVersions(this.live!.query))
    if (catalog !== undefined) throw new Obstructed('uncopied state', `the catalog ${catalog}`)
  }

  async confirmWrites(): Promise<boolean> {
    if (!this.written.isReliable) return true
    this.written.isReliable = await this.state!.confirmWrittenTables()
    return this.written.isReliable
  }

  /** Forgets the server-wide objects, because the tests may change them between two checks. */
  async release(): Promise<void> {
    this.sharedObjects = undefined
    this.catalogVersions = undefined
  }

  tables(): Promise<DatabaseImage['tables']> {
    return this.state!.image()
  }

  async isBlocked(processId: number): Promise<boolean> {
    return (await this.live!.query<unknown[]>('SELECT unnest(pg_blocking_pids($1))', [processId])).length > 0
  }

  async drop(): Promise<void> {
    await this.live?.close()
    // The suite may have dropped its own database.
    const connection = await postgresClient
      .connect({ ...this.original, database: 'postgres' })
      .catch(() => postgresClient.connect(this.original))
    try {
      await connection.query(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = $1 AND backend_type = 'client backend'",
        [this.name],
      )
      await connection.query(`DROP DATABASE IF EXISTS ${this.name}`)
    } finally {
      await connection.close()
    }
  }

  /**
   * Gives rows the shape that their table has in the copy. The shape of a row includes the ids of its types, which
   * differ in a restored dump.
   */
  private reshape(name: string, table: TableImage): TableImage {
    const shape = this.shapes.get(name)
    if (shape === undefined) throw new Obstructed('schema change')
    if (table.entries.length === 0 || table.entries[0]!.shape === shape) return table
    if (!this.reshapedTables.has(table))
      this.reshapedTables.set(table, { ...table, entries: table.entries.map((entry) => ({ ...entry, shape })) })
    return this.reshapedTables.get(table)!
  }
}
