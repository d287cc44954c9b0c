/** A copy of a suite's database, on the same server. Its objects keep their ids, which drivers have cached. */
import { Obstructed } from '../../../../checks/suite-results.ts'
import type { ChangeTracker, StoreQuery } from '../../../contract/service-provider.ts'
import type { DatabaseAddress, LiveDatabase } from '../../definition.ts'
import type { DatabaseCopy, DatabaseImage } from '../../relay.ts'
import { hasNoLocalOwner, newCopyName } from '../../relaying/copy-names.ts'
import { quoted } from '../catalog.ts'
import { postgresClient } from '../client.ts'

/** A live run always has a session on its copy. */
const UNUSED_DATABASES = `SELECT datname AS name FROM pg_database d
  WHERE pg_get_userbyid(datdba) = current_user AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE datid = d.oid)`
/** A template does not pass these on. Those of a role come last, because they take precedence. */
const DATABASE_SETTINGS = `SELECT nullif(setrole, 0)::regrole::text AS role, unnest(setconfig) AS setting FROM pg_db_role_setting
  WHERE setdatabase = (SELECT oid FROM pg_database WHERE datname = current_database())`

export async function dropCopiesOfKilledRuns(query: StoreQuery): Promise<void> {
  for (const { name } of await query<{ name: string }[]>(UNUSED_DATABASES))
    if (hasNoLocalOwner(name)) await query(`DROP DATABASE IF EXISTS ${name}`)
}

export class PostgresCopy implements DatabaseCopy {
  readonly name = newCopyName()
  readonly structure: string
  private readonly original: DatabaseAddress
  private live: LiveDatabase | undefined
  private state: ReturnType<LiveDatabase['state']> | undefined

  constructor(original: DatabaseAddress, structure: string) {
    this.original = original
    this.structure = structure
  }

  /** `query` must be the only session on the original. */
  async create(query: StoreQuery): Promise<void> {
    const { name, original } = this
    await query(`CREATE DATABASE ${name} TEMPLATE ${quoted(original.database)}`)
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
    this.live = await postgresClient.open({ ...original, database: name })
    this.state = this.live.state()
  }

  async load(image: DatabaseImage, firstId: number, spacing: number, ranges: number): Promise<ChangeTracker> {
    if (image.structure !== this.structure) throw new Obstructed('schema change')
    const tracker = await this.state!.trackFrom(image.tables)
    await this.live!.query(image.idCounters)
    await this.state!.spreadIds!(firstId, spacing, ranges)
    return tracker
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
}
