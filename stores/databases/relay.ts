/** What `petrel test` needs of a store: to relay a suite's connections, and to send its trials to a copy. */
import type { ReplySummary, DroppedIndex } from '../contract/statements.ts'
import { MAX_DATABASE_MIB, Obstructed } from '../contract/obstacle.ts'
import type { ChangeTracker } from '../contract/service-provider.ts'
import type { StepRequest } from '../../sim/protocols/steps.ts'
import type { TableImage } from './data/table-copy.ts'

/** The application's end of a connection. */
export interface RelayClient {
  /** Set during a check of its process. A job or message of the tests waits for it, or would be handled on the copy. */
  readonly endOfCheck: Promise<void> | undefined
  /** What the server has sent it on a connection that the relay now replaces. */
  readonly greeting: Buffer | undefined
  /** What its driver has hashed while logging in. */
  readonly hashedInputs: Buffer[]
  /** For what the server sends unasked. */
  send(bytes: Buffer): void
  end(): void
}

export interface Execution {
  /** True in a trial. Without a copy of its database, the request throws `Obstructed`. */
  readonly usesCopy: boolean
  /** Answers with an error instead, and leaves the connection usable. */
  readonly fails?: boolean
  /** Awaited after the work of a statement and before its commit. Only for a step with `holdCommit`. */
  readonly beforeCommit?: (() => Promise<void>) | undefined
}

/** What a client sends before it waits for the server. The requests of a connection are executed one at a time. */
export interface RelayedRequest {
  readonly steps: readonly StepRequest[]
  /** Undefined while the client logs in. */
  readonly database: SuiteDatabase | undefined
  /** Names state that it uses, of a kind that the store does not both copy and compare. Exact only after an `image`. */
  findUncopiedState?(): string | undefined
  /** Returns the bytes for the client. */
  execute(execution: Execution): Promise<Buffer>
  /** The error for a request that is obstructed. Without it the connection is reset, and a driver may send it again. */
  refuse?(): Promise<Buffer>
  /** What the client gets instead of a reply that is lost. */
  withError(reply: Buffer): Buffer
  summarize(reply: Buffer): ReplySummary | undefined
}

/** One connection of the suite. */
export interface Relay {
  /** Whether its latest request has left a transaction open. */
  readonly isInTransaction: boolean
  /** Each request is executed before the next is taken. */
  split(bytes: Buffer): Iterable<RelayedRequest>
  /** Whether the request that it executes on the copy waits for another client. */
  isBlocked(): Promise<boolean>
  /** Ends its session on the copy, with all that this holds. */
  leaveCopy(): Promise<void>
  close(): Promise<void>
}

/** A version of each object that belongs to the whole server, such as a role, by its name in reports. */
export type SharedObjects = ReadonlyMap<string, string>

export function findChangedObject(
  before: SharedObjects = new Map(),
  after: SharedObjects = new Map(),
): string | undefined {
  return [...before.keys(), ...after.keys()].find((name) => before.get(name) !== after.get(name))
}

/** Throws if a database is too large. Call this before reading any row. */
export function refuseLargeDatabase(sizeBytes: number): void {
  if (sizeBytes > MAX_DATABASE_MIB * 2 ** 20) throw new Obstructed('large database')
}

/** The committed contents of a database at one moment. Images share the tables that have not changed. */
export interface DatabaseImage {
  readonly tables: ReadonlyMap<string, TableImage>
  /** Equal for images that fit into the same copy. */
  readonly structure: string
  /** In a form of the store's own. Redis has the lifetimes of its keys instead. */
  readonly idCounters: string
  /** The server-wide objects. Omitted if the store's relay can tell from each statement whether it changes any. */
  readonly sharedObjects?: SharedObjects
}

export interface DatabaseCopy {
  /** Gives the copy these contents. The tracker compares with them. `firstId` and the rest are as in `spreadIds`. */
  load(image: DatabaseImage, firstId: number, spacing: number, ranges: number): Promise<ChangeTracker>
  /** Throws `Obstructed` if a trial has reached beyond the copy since `load`. */
  verify?(): Promise<void>
  /** Compares all tables. Returns false if the tracker has missed a write, and then reads all of them from there on. */
  confirmWrites?(): Promise<boolean>
  /** For a store with a clock of its own: gives what is about to expire this much more time. */
  postponeExpiry?(byMs: number): Promise<void>
  /** Frees what the copy does not need until its next `load`. */
  release?(): Promise<void>
  /** Its present rows. */
  tables(): Promise<DatabaseImage['tables']>
}

/** A database that the suite uses. Petrel only ever reads it. */
export interface SuiteDatabase {
  /** Set if the copies of several databases share something, so that their checks must take turns. */
  readonly sharedResource?: object
  image(): Promise<DatabaseImage>
  /** Returns a text that is equal for equal schemas, also in another run. Call `image` first. */
  describeSchema(): Promise<string>
  /** For a store in which libraries create their indexes at the start, and tests drop them with the data. */
  listDroppedIndexes?(): Promise<readonly DroppedIndex[]>
  /** Makes or reuses a copy with the present structure. Throws `Obstructed` if trials could reach the original. */
  copy(): Promise<DatabaseCopy>
}

export interface RelayedServer {
  relay(client: RelayClient): Relay
  /**
   * Drops the copies that are not in use, since a suite may use a new database for each test. `isBusy` is true for a
   * database that another check is using.
   */
  dropUnusedCopies(isBusy: (database: SuiteDatabase) => boolean): Promise<void>
  /** Removes the copies. */
  close(): Promise<void>
}
