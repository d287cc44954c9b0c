import type { ClusterView, NodeView } from '../../checks/property.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import type { FileUrl, NodeProgramOptions } from '../../nodejs/program-options.ts'
import type { QueryContext, ServiceProvider } from '../contract/service-provider.ts'

/** The options that all databases share. */
export interface DatabaseOptions {
  /** The directory of the server's programs. Default: `PETREL_POSTGRES_BIN`, `PETREL_MYSQL_BIN`, `PETREL_MONGODB_BIN` or `PETREL_REDIS_BIN`, or else the installed server. */
  readonly binaries?: string | undefined
  /** Server configuration, with the names of `postgresql.conf`, `my.cnf`, `redis.conf` or mongod's `--setParameter`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>> | undefined
  /** Set to false so that the server is never restarted or paused. Its connections can still fail. */
  readonly faults?: boolean | undefined
  /** A statement that uses more real CPU time than this fails the run as an endless query. Default: 5000. */
  readonly maxStatementCpuMs?: number | undefined
}

/** Runs a simulated database on a server that is already running, on any operating system. */
export interface ExternalServerOptions {
  /** The server's URL. Petrel works only in scratch databases there. Default: `PETREL_POSTGRES_SERVER` or `PETREL_REDIS_SERVER`, or else Petrel starts a private server. */
  readonly server?: string | undefined
  /** Allows a `server` that is not on a loopback address. Default: true if `PETREL_ALLOW_REMOTE_SERVER` is 1. */
  readonly allowRemoteServer?: boolean | undefined
}

/** How the initial state of a database is created. */
export interface SetUpOptions {
  /** The database to create, which `schema`, `migrate` and `query()` use. Default: the user's name in PostgreSQL, otherwise `test`. */
  readonly database?: string | undefined
  /** A user to create, with all privileges. Default: `postgres` in PostgreSQL, `root` in MySQL. */
  readonly user?: string | undefined
  /** The user's password. Without it, PostgreSQL and MySQL accept any password. */
  readonly password?: string | undefined
  /**
   * Your migration program, relative to the calling file. It runs once in simulation, after `schema`, with `DATABASE_URL`
   * (and PostgreSQL's `PG*` variables) set, and must exit with code 0.
   */
  readonly migrate?: string | FileUrl | (NodeProgramOptions & { readonly run: string | FileUrl }) | undefined
}

/** A real database server, for `services` in `simulation()` or `defineScenario()`. */
export interface Database<Result = unknown> extends ServiceProvider {
  /** Whether this host has the operating system, compiler and server that it needs. For `test.skipIf`. */
  isAvailable(): boolean
  /** Creates the machine of a node, for a hand-written topology. */
  readonly machine: () => AnyMachine
  /**
   * Reads committed data from a property, even while the node is down. Pass the property's view, or `view.node(name)` if
   * several nodes use this definition.
   */
  query<Typed = Result>(view: ClusterView | NodeView, statement: string, parameters?: readonly unknown[]): Typed
  /** Implements `sim.service(name).query()`. */
  query(context: QueryContext, statement: string, parameters?: readonly unknown[]): Promise<Result>
}

/**
 * What survives a restart of Redis.
 * - `always`: every acknowledged write (`appendfsync always`).
 * - `everysec`: the same, except that a power loss discards up to a second of writes (`appendfsync everysec`).
 * - `rdb`: the last snapshot, taken at a `save` point or a graceful shutdown. An unconfigured Redis works this way.
 * - `none`: nothing.
 */
export type RedisPersistence = 'always' | 'everysec' | 'rdb' | 'none'
