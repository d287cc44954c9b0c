import type { DatabaseAddress } from '../../definition.ts'
import type { Account } from '../../engine/migration.ts'
import type { Administrator } from './administrator.ts'
import { Backend, type Settings } from './backend.ts'
import { Names } from './names.ts'
import { type Query, queryReader } from './queries.ts'
import { ScratchDatabase } from './scratch-database.ts'
import { substitutesFor } from './substitutes.ts'
import { withoutRealTimeouts } from './timeouts.ts'

export interface ScratchOptions {
  readonly account: Account
  readonly locale: string
  readonly settings: Settings
  /** The wall clock at the start of a run. */
  readonly startUs: number
}

/** As on the native engine, whatever the server's configuration says. */
const DEFAULT_SETTINGS: Settings = {
  timezone: 'UTC',
  datestyle: 'ISO, MDY',
  default_transaction_isolation: 'read committed',
  synchronous_commit: 'off',
  jit: 'off',
  max_parallel_workers_per_gather: 0,
  max_parallel_maintenance_workers: 0,
  synchronize_seqscans: 'off',
  deadlock_timeout: '1d',
  '_petrel.reports': 'on',
  '_petrel.pid': 0,
}
const TOO_MANY_CONNECTIONS = '53300'

/** The role and the databases that stand for one simulated server. */
export class ScratchServer {
  readonly options: ScratchOptions
  readonly names: Names
  readonly queryOf: (sql: string) => Query
  /** By their names in the simulation. */
  readonly databases = new Map<string, ScratchDatabase>()
  /** False during the set-up. */
  isFrozen = false
  private readonly administrator: Administrator
  private readonly login: DatabaseAddress
  private initialRoles: readonly string[] = []

  constructor(administrator: Administrator, login: DatabaseAddress, options: ScratchOptions) {
    this.administrator = administrator
    this.login = login
    this.options = options
    this.names = new Names(login.user!, options.account.user)
    this.queryOf = queryReader(this.names)
  }

  get control(): Backend {
    return this.databases.get(this.options.account.database)!.control
  }

  /** Only a superuser can give the scratch role this right. */
  get bypassesRowSecurity(): boolean {
    return this.administrator.isSuperuser
  }

  async hasRole(name: string): Promise<boolean> {
    const { names } = this
    return (
      names.role(name) === names.owner || (await this.administrator.rolesOf(names.owner)).includes(names.role(name))
    )
  }

  async createDatabase(name: string): Promise<void> {
    const { names } = this
    await this.administrator.createDatabase(
      names.database(name),
      names.owner,
      this.options.locale,
      substitutesFor(names),
    )
    const database = new ScratchDatabase(this.databases.size + 1, (settings) => this.open(name, settings))
    this.databases.set(name, database)
    await database.connect()
  }

  /** Keeps the present state as the one that every run starts from. */
  async freeze(): Promise<void> {
    const { administrator, names } = this
    for (const [name, database] of this.databases) {
      await database.freeze()
      await database.disconnect()
      await administrator.copyDatabase(
        names.template(name),
        names.owner,
        names.database(name),
        'ALLOW_CONNECTIONS false',
      )
      await database.connect()
    }
    this.initialRoles = await administrator.rolesOf(names.owner)
    this.isFrozen = true
  }

  async reset(): Promise<void> {
    const { administrator, names } = this
    const dropped = new Map<string, ScratchDatabase>()
    for (const [name, database] of this.databases) {
      if (database.initial !== undefined && (await database.refill())) continue
      await database.disconnect()
      await administrator.dropDatabase(names.database(name))
      if (database.initial === undefined) this.databases.delete(name)
      else dropped.set(name, database)
    }
    if (dropped.size > 0) await administrator.resetRoles(names.owner, this.initialRoles)
    for (const [name, database] of dropped) {
      await administrator.copyDatabase(names.database(name), names.owner, names.template(name))
      await database.connect()
    }
  }

  /** This also ends all connections. */
  remove(): Promise<void> {
    return this.administrator.removeStartingWith(this.names.owner)
  }

  private async open(name: string, settings: Settings): Promise<Backend> {
    const { startUs } = this.options
    const timeouts = withoutRealTimeouts(Number.parseInt(this.administrator.version))
    const all = { ...DEFAULT_SETTINGS, ...timeouts, '_petrel.time': `${startUs} ${startUs} ${startUs}`, ...settings }
    try {
      return await Backend.open({ ...this.login, database: this.names.database(name) }, all)
    } catch (error) {
      if ((error as { code?: string }).code !== TOO_MANY_CONNECTIONS) throw error
      throw new Error('PostgreSQL has no free connection. Run fewer test workers, or raise its max_connections.', {
        cause: error,
      })
    }
  }
}
