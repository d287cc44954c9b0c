/** What a page and the browser's process know of each other's IndexedDB objects. */
import type { SourceLine } from '../../../../sim/machine/kernel.ts'
import type { Millis, NodeId } from '../../../../sim/machine/machine.ts'
import type { Failure } from './errors.ts'
import type { IndexOptions, IndexTable, StoreOptions, StoreTable, UndoLog } from './tables.ts'

export type Mode = 'readonly' | 'readwrite' | 'versionchange'

interface Named {
  name: string
  isDeleted: boolean
  /** Whether the running upgrade has created it. */
  readonly isNew: boolean
}

export interface IndexSchema extends Named, IndexOptions {
  readonly table: IndexTable
}

export interface StoreSchema extends Named, StoreOptions {
  readonly table: StoreTable
  readonly indexes: Map<string, IndexSchema>
}

export type Schema = Map<string, StoreSchema>

/** A page, as the browser sees it. */
export interface Remote {
  readonly tab: NodeId
  /** Runs a task in the page, after those that were sent before. `what` names it in reports. */
  send(what: string, task: () => void): void
  /** Runs a task in the browser. Only the page calls this. */
  call(task: () => void): void
  /** These two are for the trace and for aimed faults. */
  hasCommitted(transaction: Transaction): void
  hasLost(transaction: Transaction): void
}

export interface Database {
  readonly name: string
  version: number
  schema: Schema
  readonly connections: Set<Connection>
  readonly transactions: Transaction[]
  openings: Opening[]
  isWatched: boolean
}

export interface Connection {
  readonly database: Database
  readonly page: Remote
  readonly version: number
  /** The page sets these when it gets the connection. The first returns whether the connection stays open. */
  onVersionChange?: (oldVersion: number, newVersion: number | null) => boolean
  onForcedClose?: () => void
}

export interface Transaction {
  readonly connection: Connection
  readonly mode: Mode
  readonly scope: readonly string[]
  readonly source: SourceLine | undefined
  state: 'waiting' | 'running' | 'ended'
  /** What the page has asked for while it was waiting. */
  readonly queued: (() => void)[]
  readonly undo: UndoLog
  readonly errors: Failure[]
  activeAtMs: Millis
  /** The page sets this. It gets no failure after a commit. */
  onEnd?: (failure: Failure | undefined) => void
}

export interface CommitRequest {
  /** How many errors the page has seen. After `commit()`, it can handle no further ones. */
  readonly handledErrors: number
  readonly addsData: boolean
  readonly isStrict: boolean
  /** The schema that an upgrade leaves. */
  readonly schema: Schema
}

/** A request to open a database. The page runs its callbacks. */
export interface Opening {
  readonly page: Remote
  readonly name: string
  /** Undefined for the current version, and null to delete the database. */
  readonly version: number | null | undefined
  onFailure(failure: Failure): void
  onBlocked(oldVersion: number, newVersion: number | null): void
  onDeleted(oldVersion: number): void
  onConnected(connection: Connection, schema: Schema, oldVersion: number, upgrade: Transaction | undefined): void
}

export function createTransaction(
  connection: Connection,
  mode: Mode,
  scope: readonly string[],
  source?: SourceLine,
): Transaction {
  return { connection, mode, scope, source, state: 'waiting', queued: [], undo: [], errors: [], activeAtMs: 0 }
}
