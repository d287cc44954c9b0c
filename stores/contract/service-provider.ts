import type { AnyMachine } from '../../sim/machine/machine.ts'
import type { StepReader } from '../../sim/protocols/steps.ts'

/** A service that is not a Node.js program, such as a database. It is ready once its machine listens on a port. */
export interface ServiceProvider {
  /** Called before the first run in each thread, outside the simulation. It may be called again. */
  prepare?(name: string): Promise<void> | void
  /** Creates the machine for one start. Planning calls it too, so it must have no side effects. */
  machine(name: string): AnyMachine
  /** Set to false to spare its process. Its connections can still fail. */
  readonly faults?: boolean | undefined
  /** Creates the reader that names the steps of one connection. */
  steps?(server?: ServerSocket): StepReader
  /** Gives `checkOperations` access to the stored data. Called once for each run. */
  state?(query: StoreQuery, context: QueryContext): StoreState
  /** Replaces the stored data with the fixture that a journey has under the name `kind`. */
  readonly fixtures?: { readonly kind: string; load(query: StoreQuery, fixture: Fixture): Promise<void> }
  /** For a read replica: the provider of its primary, which holds the data that checks compare. */
  readonly replicaOf?: ServiceProvider
  /** For a read replica: stops applying the primary's writes, until the returned function is called. */
  beginLag?(machine: AnyMachine): () => void
  /** Stops sending writes to a standby, which takes over when the service next stops. */
  beginFailover?(machine: AnyMachine): void
  /** Passes a connection through the filter of one of its steps. The returned function releases the commit. */
  holdCommit?(server: ServerSocket, hold: CommitHold): () => void
  /** Names a request if there is no `steps` method, and in version 3 tokens. Must be pure. */
  describeRequest?(bytes: Uint8Array): RequestLabel | undefined
  /** Implements `sim.service(name).query()`. It runs in the test's process, on virtual time. */
  query?(context: QueryContext, statement: string, parameters?: readonly unknown[]): unknown
}

/** The provider's end of a connection. */
export interface ServerSocket {
  readonly machine: AnyMachine
  /** The id that the machine's kernel events have for it. */
  readonly socket: number
}

/** Filters a connection from the first byte of a request on, so that the server commits it only after `release`. */
export interface CommitHold {
  toServer(bytes: Uint8Array): Uint8Array
  toClient(bytes: Uint8Array): Uint8Array
  /** Returns what to send to the server now. Later bytes must still pass through the filter. */
  release(): Uint8Array
}

/** How reports and `sim.loseResponse` name a request. */
export interface RequestLabel {
  readonly label: string
  /** Multiplies the probability of a fault at the request and at its response. Default: 1. */
  readonly weight?: number
}

/** What a provider needs to answer a query. */
export interface QueryContext {
  readonly name: string
  /** The machine of the service's latest start. */
  readonly machine: AnyMachine
  /** Resolves after the first event that makes the condition true. */
  readonly until: (condition: () => boolean) => Promise<void>
}

/** Calls the provider's own `query` method. */
export type StoreQuery = <Result>(statement: string, parameters?: readonly unknown[]) => Promise<Result>

/** JSON values by column name. */
export type StoredRow = Readonly<Record<string, unknown>>

/** All rows of a database. A table that is not listed is empty. */
export interface Fixture {
  readonly tables: Readonly<Record<string, readonly StoredRow[]>>
  /** The last value of each sequence of PostgreSQL or MariaDB that has been used. */
  readonly sequences?: Readonly<Record<string, number>> | undefined
  /** The materialized views of PostgreSQL that had been filled. They are refreshed once the rows are there. */
  readonly views?: readonly string[] | undefined
  /** By table and column, for the columns that do not accept any text. Only a dump has it. */
  readonly columnTypes?: Readonly<Record<string, Readonly<Record<string, ColumnType>>>> | undefined
  /** The tables whose rows a dump could not read, or only in part, because of row security. */
  readonly hiddenTables?: readonly string[] | undefined
}

/** The values of an `other` column, such as an enum or a time, cannot be replaced by synthetic ones. */
export type ColumnType = 'bytes' | 'uuid' | 'number' | 'json' | 'list' | 'other'

/** Fixtures are committed, and loaded for each journey. */
export const MAX_FIXTURE_ROWS = 20_000

/** A table, collection, queue or group of keys. The order of its rows is not compared. */
export interface StoredTable {
  readonly rows: readonly StoredRow[]
  /** The columns that identify a row. */
  readonly key?: readonly string[]
  /** True if all its rows expire, like those of a cache. */
  readonly expires?: boolean
  /** The longest remaining lifetime among its rows that expire. */
  readonly lifetimeMs?: number
}

/** The committed data of a service at one instant. */
export interface StoreSnapshot {
  readonly tables: Readonly<Record<string, StoredTable>>
  /** The number of connections that have been idle for a second while holding a transaction or a lock. */
  readonly held?: number
}

/** The net difference of a table. An updated row is removed in its old version and added in its new one. */
export interface TableDifference extends Pick<StoredTable, 'expires' | 'lifetimeMs'> {
  readonly key: readonly string[]
  readonly removed: readonly StoredRow[]
  readonly added: readonly StoredRow[]
}

/** The tables that differ from an earlier state. `held` is as in {@link StoreSnapshot}. */
export interface StoreChanges {
  readonly tables: Readonly<Record<string, TableDifference>>
  readonly held: number
}

/** Compares the data of a service with its state when tracking began. */
export interface ChangeTracker {
  changes(): Promise<StoreChanges>
  /** Brings back the rows of that state. Id counters and the schema stay as they are. */
  reset(): Promise<void>
}

/** Reads and resets the data of a service during one run. */
export interface StoreState {
  snapshot(): Promise<StoreSnapshot>
  /** Returns a function that brings back the current data. Without this method, every trial starts a new world. */
  save?(): Promise<() => Promise<void>>
  /** Replaces repeated snapshots and `save`, at a cost that follows the rows that change. Called once for each run. */
  track?(): Promise<ChangeTracker>
  /** Moves the nth id counter to `firstId + spacing * (n % ranges)`, so that a new id is recognisable in any column. */
  spreadIds?(firstId: number, spacing: number, ranges: number): Promise<void>
}
