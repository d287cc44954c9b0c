/** A database of the suite: reads it and copies it. */
import { setTimeout as delay } from 'node:timers/promises'
import { Obstructed } from '../../../contract/obstacle.ts'
import type { StoreQuery } from '../../../contract/service-provider.ts'
import { type Connection, type DatabaseAddress, prepared, TIMEOUT_MS } from '../../definition.ts'
import { type DatabaseImage, refuseLargeDatabase, type SuiteDatabase } from '../../relay.ts'
import { OwnConnection } from '../../relaying/own-connection.ts'
import { postgresClient } from '../client.ts'
import { Knowledge } from '../knowledge.ts'
import { PostgresState, RELAYED_DATABASE } from '../state.ts'
import { WrittenTables } from '../written-tables.ts'
import { dropCopiesOfKilledRuns, PostgresCopy } from './copy.ts'
import { CounterReader } from './counters.ts'
import { readDefinitions } from './definitions.ts'
import { findLink, isPooler, refuseOldServer, refuseRowSecurity, refuseUncopyable } from './preflight.ts'
import { CustomSettings } from './session-state.ts'
import { prepareSharedObjects, readSharedObjects } from './shared-objects.ts'
import { Visitors } from './visitors.ts'

/** A connection of the suite to this database. */
export interface Client {
  readonly isIdle: boolean
  /** Reads the state of its session, and throws unless a new session can be given the same. */
  prepareToSuspend(): Promise<void>
  /** Ends its session on the server, without the application noticing. */
  suspend(): Promise<void>
  resume(): Promise<void>
}

const POLL_MS = 10
/**
 * How long to wait for an unknown session to go away. A session of the suite is unknown while it logs in, and a tool
 * that it has run may still be leaving.
 */
const STRANGER_WAIT_MS = 1000
const SESSIONS = `SELECT pid, concat_ws(', ', nullif(application_name, ''), 'backend ' || pid) AS name FROM pg_stat_activity
  WHERE datname = current_database() AND usename IS NOT NULL AND coalesce(backend_type, 'client backend') = 'client backend' AND pid <> pg_backend_pid()`
const CACHED_SEQUENCES = 'SELECT sequencename AS name FROM pg_sequences WHERE cache_size > 1 AND last_value IS NOT NULL'
/** The code that can set or read a custom setting without a client naming it. Lower ids are the server's own. */
const STORED_CODE = `SELECT prosrc AS sql FROM pg_proc WHERE oid >= 16384
  UNION SELECT concat_ws(' ', qual, with_check) FROM pg_policies
  UNION SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef
  UNION SELECT pg_get_ruledef(oid) FROM pg_rewrite WHERE oid >= 16384`
const SIZE = `SELECT coalesce(sum(pg_relation_size(oid) + coalesce(pg_relation_size(reltoastrelid), 0)), 0)::float8 AS bytes
  FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'm') AND relpersistence <> 't'`

export class PostgresDatabase implements SuiteDatabase {
  readonly knowledge = new Knowledge(false, [])
  readonly clients = new Set<Client>()
  /** The sessions that Petrel has opened for the suite. */
  readonly processIds = new Set<number>()
  readonly customSettings = new CustomSettings()
  readonly written = new WrittenTables()
  currentCopy: PostgresCopy | undefined
  /** While this is set, no transaction may begin. */
  copying: Promise<unknown> | undefined
  private account: DatabaseAddress
  private hasSuperuser = false
  private isPooled: boolean | undefined
  private readonly connection = new OwnConnection(() => this.connect())
  private readonly query: StoreQuery = this.connection.query
  private readonly state: PostgresState
  private readonly counters = new CounterReader()
  private readonly visitors = new Visitors()
  /** The cached definitions of the schema. Undefined if the schema may have changed since it was read. */
  private definitions: string | undefined

  constructor(address: DatabaseAddress) {
    const channel = { query: this.query, close: () => {} }
    this.account = address
    this.state = new PostgresState(this.knowledge, address.database, () => channel, RELAYED_DATABASE, this.written)
  }

  /**
   * Remembers the account to use, preferring a superuser. A suite may migrate as a superuser, and run its application
   * under a role with fewer rights.
   */
  noteLogin(account: DatabaseAddress, isSuperuser: boolean): void {
    if (!this.hasSuperuser) this.account = account
    // Petrel's open session would keep the rights of the earlier role.
    if (isSuperuser && !this.hasSuperuser) void this.disconnect()
    this.hasSuperuser ||= isSuperuser
  }

  image(): Promise<DatabaseImage> {
    return this.connection.inTurn(async () => {
      if (this.currentCopy?.written.isReliable === false) this.written.isReliable = false
      if (await this.visitors.mayHaveCome(this.query, this.processIds)) this.written.add('all')
      const readsAll = this.written.names === 'all'
      if (readsAll) this.definitions = undefined
      await this.refuseIfLarge()
      const tables = await this.state.image().catch(async (error: unknown) => {
        await this.query('ROLLBACK')
        await refuseRowSecurity(this.query)
        throw error
      })
      const sharedObjects = await readSharedObjects(this.query)
      const idCounters = await this.counters.read(this.query, readsAll)
      return { tables, sharedObjects, structure: this.structure(), idCounters }
    })
  }

  describeSchema(): Promise<string> {
    return this.connection.inTurn(async () => (this.definitions ??= await readDefinitions(this.query)))
  }

  copy(): Promise<PostgresCopy> {
    return this.connection.inTurn(async () => {
      if (this.currentCopy?.structure === this.structure()) return this.currentCopy
      await this.dropCopy()
      await refuseUncopyable(this.query, this.account)
      const link = await findLink(this.query)
      // Only a superuser can cut the links of a copy.
      if (link !== undefined && !this.hasSuperuser) throw new Obstructed('server-wide', link)
      await dropCopiesOfKilledRuns(this.query)
      const copy = (this.currentCopy = new PostgresCopy(this.account, this.structure(), this.hasSuperuser, link))
      const creation = this.create(copy)
      this.copying = Promise.allSettled([creation]).then(() => (this.copying = undefined))
      await this.copying
      await creation.catch(async (error: unknown) => {
        await this.dropCopy()
        throw error
      })
      return copy
    })
  }

  /**
   * Closes Petrel's own session, which must not keep the suite from dropping the database or using it as a template.
   */
  disconnect(): Promise<void> {
    return this.connection.close()
  }

  async dropCopy(): Promise<void> {
    const copy = this.currentCopy
    this.currentCopy = undefined
    await copy?.drop()
  }

  private async connect(): Promise<Connection> {
    this.isPooled ??= await isPooler(this.account)
    if (this.isPooled) throw new Obstructed('pooler', `${this.account.host}:${this.account.port}`)
    const connection = await postgresClient.connect(this.account)
    await prepared(connection, () => refuseOldServer(connection.query))
    // A policy that hides rows then causes an error instead of an incomplete copy.
    await connection.query('SET row_security = off')
    await prepareSharedObjects(connection.query, this.account.database, this.hasSuperuser)
    // The suite may have replaced the database meanwhile.
    this.written.add('all')
    return connection
  }

  private structure(): string {
    return this.knowledge.schemas.get(this.account.database)!.version
  }

  /** Throws if the database is too large. Measures only the tables that are about to be read. */
  private async refuseIfLarge(): Promise<void> {
    const { names } = this.written
    if (names !== 'all' && names.size === 0) return
    const tables = this.knowledge.schemas.get(this.account.database)?.tables ?? []
    const ids = names === 'all' ? undefined : tables.filter(({ name }) => names.has(name)).map(({ id }) => id)
    const condition = ids === undefined ? '' : ` AND oid = ANY('{${ids.join()}}')`
    const [{ bytes }] = await this.query<[{ bytes: number }]>(SIZE + condition)
    refuseLargeDatabase(bytes)
  }

  /**
   * Throws if another program stays connected. A template must have no session, and Petrel can suspend only those of
   * the suite.
   */
  private async refuseStrangers(): Promise<void> {
    for (let waitedMs = 0; ; waitedMs += 10 * POLL_MS) {
      const sessions = await this.query<{ pid: number; name: string }[]>(SESSIONS)
      const stranger = sessions.find(({ pid }) => !this.processIds.has(pid))
      if (stranger === undefined) return
      if (waitedMs >= STRANGER_WAIT_MS)
        throw new Obstructed('other client', `${this.account.database} (${stranger.name})`)
      await delay(10 * POLL_MS)
    }
  }

  private async create(copy: PostgresCopy): Promise<void> {
    for (const { sql } of await this.query<{ sql: string | null }[]>(STORED_CODE))
      this.customSettings.learnFromSql(sql ?? '')
    try {
      await copy.createFromDump(this.query)
    } catch (dumpError) {
      await this.createFromTemplate(copy).catch((error: unknown) => {
        if (!(error instanceof Obstructed)) throw error
        throw Obstructed.by({ ...error.obstacle, dumpFailure: (dumpError as Error).message })
      })
    }
    await copy.open(this.query)
  }

  private async createFromTemplate(copy: PostgresCopy): Promise<void> {
    await this.refuseStrangers()
    const [cached] = await this.query<{ name: string }[]>(CACHED_SEQUENCES)
    if (cached !== undefined) throw new Obstructed('session state', `cached values of ${cached.name}`)
    for (let waitedMs = 0; ![...this.clients].every(({ isIdle }) => isIdle); waitedMs += POLL_MS) {
      if (waitedMs >= TIMEOUT_MS) throw new Obstructed('open transaction')
      await delay(POLL_MS)
    }
    for (const client of this.clients) await client.prepareToSuspend()
    await Promise.all(Array.from(this.clients, (client) => client.suspend()))
    const creation = await Promise.allSettled([copy.createFromTemplate(this.query)])
    const resumptions = await Promise.allSettled(Array.from(this.clients, (client) => client.resume()))
    for (const result of [...resumptions, ...creation]) if (result.status === 'rejected') throw result.reason
  }
}
