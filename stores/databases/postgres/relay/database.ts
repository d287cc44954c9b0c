/** A database of the suite: reads it, and copies it between two of the suite's transactions. */
import { setTimeout as delay } from 'node:timers/promises'
import { Obstructed } from '../../../../checks/suite-results.ts'
import type { StoreQuery } from '../../../contract/service-provider.ts'
import { type Connection, type DatabaseAddress, TIMEOUT_MS } from '../../definition.ts'
import type { DatabaseImage, SuiteDatabase } from '../../relay.ts'
import { OwnConnection } from '../../relaying/own-connection.ts'
import { quoted } from '../catalog.ts'
import { postgresClient } from '../client.ts'
import { Knowledge } from '../knowledge.ts'
import { saveSequences } from '../sequences.ts'
import { ONE_DATABASE, PostgresState } from '../state.ts'
import { dropCopiesOfKilledRuns, PostgresCopy } from './copy.ts'

/** A connection of the suite to this database. */
export interface Client {
  readonly isIdle: boolean
  /** Ends its session on the server, without the application noticing. */
  suspend(): Promise<void>
  resume(): Promise<void>
}

const POLL_MS = 10
/** A session of the suite is unknown while it logs in, and a tool that it has run may still be leaving. */
const STRANGER_WAIT_MS = 1000
const SESSIONS = `SELECT pid, concat_ws(', ', nullif(application_name, ''), 'backend ' || pid) AS name FROM pg_stat_activity
  WHERE datname = current_database() AND usename IS NOT NULL AND coalesce(backend_type, 'client backend') = 'client backend' AND pid <> pg_backend_pid()`
const HINDRANCES = `SELECT current_user AS role, (SELECT rolsuper OR rolcreatedb FROM pg_roles WHERE rolname = current_user) AS "mayCreate",
  (SELECT min(name) FROM (SELECT srvname AS name FROM pg_foreign_server UNION SELECT extname FROM pg_extension WHERE extname IN ('dblink', 'http')) links) AS link,
  EXISTS (SELECT FROM pg_class WHERE relpersistence = 't')
    OR EXISTS (SELECT FROM pg_locks JOIN pg_database d ON d.oid = database WHERE locktype = 'advisory' AND datname = current_database()) AS "hasSessionState"`

interface Hindrances {
  readonly role: string
  readonly mayCreate: boolean
  /** A way for SQL to reach other data than that of the copy. */
  readonly link: string | null
  readonly hasSessionState: boolean
}

export class PostgresDatabase implements SuiteDatabase {
  readonly knowledge = new Knowledge(false, [])
  readonly clients = new Set<Client>()
  /** The sessions that Petrel has opened for the suite. */
  readonly processIds = new Set<number>()
  currentCopy: PostgresCopy | undefined
  /** While this is set, no transaction may begin. */
  copying: Promise<unknown> | undefined
  private account: DatabaseAddress
  private hasSuperuser = false
  private readonly connection = new OwnConnection(() => this.connect())
  private readonly query: StoreQuery = this.connection.query
  private readonly state: PostgresState

  constructor(address: DatabaseAddress) {
    const channel = { query: this.query, close: () => {} }
    this.account = address
    this.state = new PostgresState(this.knowledge, address.database, () => channel, ONE_DATABASE)
  }

  /** A suite may migrate as a superuser, and run its application under a role with fewer rights. */
  noteLogin(account: DatabaseAddress, isSuperuser: boolean): void {
    if (!this.hasSuperuser) this.account = account
    this.hasSuperuser ||= isSuperuser
  }

  image(): Promise<DatabaseImage> {
    return this.connection.inTurn(async () => {
      const tables = await this.state.image()
      return { tables, structure: this.structure(), idCounters: await saveSequences(this.query) }
    })
  }

  copy(): Promise<PostgresCopy> {
    return this.connection.inTurn(async () => {
      await this.refuseStrangers()
      if (this.currentCopy?.structure === this.structure()) return this.currentCopy
      await this.dropCopy()
      await dropCopiesOfKilledRuns(this.query)
      const copy = (this.currentCopy = new PostgresCopy(this.account, this.structure()))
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

  /** Petrel's own session must not keep the suite from dropping the database, or from using it as a template. */
  disconnect(): Promise<void> {
    return this.connection.close()
  }

  async dropCopy(): Promise<void> {
    const copy = this.currentCopy
    this.currentCopy = undefined
    await copy?.drop()
  }

  private async connect(): Promise<Connection> {
    const connection = await postgresClient.connect(this.account)
    // A policy that hides rows then causes an error instead of an incomplete copy.
    await connection.query('SET row_security = off')
    return connection
  }

  /** The first word of the version is left out, because TRUNCATE changes it. */
  private structure(): string {
    const { version, tables } = this.knowledge.schemas.get(this.account.database)!
    return JSON.stringify([version.split(' ').slice(1), tables.map(({ id, path }) => [id, path])])
  }

  /** Such a session may be one that the application uses unseen, and a trial would then write to the original. */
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
    for (let waitedMs = 0; ![...this.clients].every(({ isIdle }) => isIdle); waitedMs += POLL_MS) {
      if (waitedMs >= TIMEOUT_MS) throw new Obstructed('open transaction')
      await delay(POLL_MS)
    }
    const [{ role, mayCreate, link, hasSessionState }] = await this.query<[Hindrances]>(HINDRANCES)
    if (!mayCreate)
      throw new Error(`Petrel cannot make a copy as ${role}. As a superuser, run: ALTER ROLE ${quoted(role)} CREATEDB`)
    if (link !== null) throw new Obstructed('server-wide', link)
    if (hasSessionState) throw new Obstructed('session state')
    await Promise.all(Array.from(this.clients, (client) => client.suspend()))
    try {
      await copy.create(this.query)
    } finally {
      for (const client of this.clients) await client.resume()
    }
  }
}
