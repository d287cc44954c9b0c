/** Why a finding happens and how to fix it, as plain data. `service-checks/reports/operations` turns it into sentences. */
import type { ReplySummary, Statement, StatementStore } from '../../stores/contract/statements.ts'
import type { SourceLocation } from '../../checks/verdict.ts'

export type DataLibrary = 'prisma' | 'drizzle' | 'typeorm' | 'sequelize' | 'knex' | 'mongoose'

/**
 * - `stale read`, `other write`, `relying write`: a read, the write that it missed, and what was done on its basis.
 * - `read`, `write`: steps that overlap in a race without such a read.
 * - `committed`, `missing`, `repeated`: what took effect under a fault, what never did, and what did once more.
 * - `caught error`, `rolled back`: a statement whose error was swallowed, and the COMMIT that therefore stored nothing.
 *   A COMMIT that the server has refused is itself a `caught error`.
 * - `empty transaction`: the BEGIN of a transaction that had no statement.
 */
export type CauseRole =
  | 'stale read'
  | 'other write'
  | 'relying write'
  | 'read'
  | 'write'
  | 'committed'
  | 'missing'
  | 'repeated'
  | 'caught error'
  | 'rolled back'
  | 'empty transaction'

/** A statement or a call that explains a finding. */
export interface CauseStep {
  readonly role: CauseRole
  /** The index of the call in `trial.calls` that led to it. Undefined for background work. */
  readonly call: number | undefined
  /** The service that sends it, and the one that answers. */
  readonly from: string
  readonly to: string
  /** The same for all values, such as `INSERT INTO orders` or `POST /charges`. */
  readonly name: string
  readonly text: string
  /** The tables that it reads or changes, or the route of a fake. */
  readonly tables: readonly string[]
  /** True for an HTTP call to a fake. */
  readonly isCall: boolean
  readonly statement?: Statement | undefined
  readonly source?: SourceLocation | undefined
  readonly library?: DataLibrary | undefined
  /** True for a write that was committed by itself, while its request had a transaction open on another connection. */
  readonly bypassesTransaction?: boolean | undefined
  /** Set if the step adds a job to a queue of BullMQ. */
  readonly job?: { readonly queue: string; readonly name: string } | undefined
  /** Where the timeline has it. `position` counts equal requests in that event. Undefined if it was never sent. */
  readonly sent?: { readonly node: string; readonly event: number; readonly position: number } | undefined
  readonly reply?: ReplySummary
}

export interface ColumnValue {
  readonly column: string
  readonly value: string | number | boolean | null
}

/** It covers only the rows that have all values of `where`. */
export interface UniqueIndex {
  readonly columns: readonly string[]
  readonly where: readonly ColumnValue[]
}

/** What is known about the data of a stale read. */
export interface ContestedData {
  readonly table: string
  /** The columns of its primary key. */
  readonly key: readonly string[]
  /** The columns that the other write changes, apart from times and generated values that only replace others. */
  readonly columns: readonly string[]
  /** Those of them that were null. */
  readonly nullColumns: readonly string[]
  /** Set if all that is wrong is these numbers, to which each call adds the same amount. */
  readonly counters: readonly string[]
  /** The write with which the reader itself changes the same row, if it does. */
  readonly ownWrite: 'update' | 'delete' | undefined
  /** True if the reader also writes to the database that it has read. */
  readonly isWrittenBack: boolean
  /** The other operation, or the service of background work, if that also reads without a lock before it writes. */
  readonly alsoIn: string | undefined
  /** True if one of the calls is refused when they run in turn. */
  readonly isRefusedSerially: boolean
  /** True if the reader and the other call each change or insert rows of the table, but not the same ones. */
  readonly writesOtherRows?: boolean | undefined
  /** True if the reader takes other steps when it comes second. */
  readonly isCheck?: boolean | undefined
  /** True if the relying write follows another statement in its transaction. */
  readonly isWithinTransaction?: boolean | undefined
  /** True if the reader sends the relying write more than once, as in a loop. */
  readonly repeatsWrite?: boolean | undefined
  /** Those of `counters` that each call lowers. */
  readonly debits?: readonly string[] | undefined
  /** The index that enforces what the read has looked for, if it holds in every serial state that was seen. */
  readonly index?: UniqueIndex | undefined
  /** Takes the place of `index` if the trials cannot show whether the application allows several such rows. */
  readonly possibleIndex?: UniqueIndex | undefined
  /** Takes the place of `index` if the rows are the items of a list. These columns name its parent. */
  readonly parentKey?: readonly string[] | undefined
  /** Those of `columns` whose value, as a driver returns it, may not equal the stored one: times and JSON. */
  readonly inexactColumns?: readonly string[] | undefined
  /** Set if the read fetches a row of this other table together with a list of rows, of which there may be none. */
  readonly parent?: { readonly table: string; readonly key: readonly string[] } | undefined
}

/** The steps are in the order in which they took effect, and those that never did come last. */
export type Cause =
  | { readonly kind: 'stale read'; readonly steps: readonly CauseStep[]; readonly data: ContestedData }
  | { readonly kind: 'overlap' | 'interrupted' | 'repeated'; readonly steps: readonly CauseStep[] }

/** What a finding damages, worst first. A `side effect` is a mail, a log or the like, which no operation reads. */
export const DAMAGES = ['data', 'availability', 'response', 'side effect'] as const
export type Damage = (typeof DAMAGES)[number]

interface RemedyOnRow {
  readonly store: StatementStore
  readonly table: string
  readonly key: readonly string[]
  /** The other operation, if it needs the same change. */
  readonly alsoIn: string | undefined
  /** Set if the code finds the row by other columns than `key`, which it then knows only after that read. */
  readonly lookup?: { readonly columns: readonly string[]; readonly nullColumns: readonly string[] } | undefined
  /** True if one request can change several rows in this way. */
  readonly hasSeveralRows?: boolean | undefined
}

/** A change that removes the cause. Each `kind` is a section of the manual's recipes. */
export type Remedy =
  | ({
      readonly kind: 'atomic-update'
      readonly columns: readonly string[]
      readonly debits?: readonly string[] | undefined
    } & RemedyOnRow)
  /** `isOnRow` is false if the read has no single row that could be locked. `parentKey` then names a list's parent. */
  | ({
      readonly kind: 'row-lock'
      readonly isOnRow: boolean
      readonly parentKey?: readonly string[] | undefined
    } & RemedyOnRow)
  | ({
      readonly kind: 'conditional-update'
      readonly verb: 'update' | 'delete'
      readonly columns: readonly string[]
      readonly nullColumns: readonly string[]
      /** True if its only column must be null for a call to succeed. Any other may be null only in this state. */
      readonly isSetOnce?: boolean | undefined
    } & RemedyOnRow)
  /** Without `columns`, the constraint exists, and only its error is not handled. */
  | {
      readonly kind: 'unique-constraint'
      readonly store: StatementStore
      readonly table: string
      readonly columns: readonly string[] | undefined
      readonly where?: UniqueIndex['where']
      /** True if the error would abort a transaction that has begun earlier. */
      readonly needsSavepoint?: boolean | undefined
    }
  | {
      readonly kind: 'checked-commit'
      /** True if the error that was ignored is that of an earlier statement. */
      readonly isRolledBack?: boolean | undefined
      /** The response, such as `401`, into which the code has turned an error although the writes took effect. */
      readonly refusal?: string | undefined
      /** True if the server has refused the COMMIT in a race, without any fault. */
      readonly isConflict?: boolean | undefined
    }
  | { readonly kind: 'lock-order'; readonly tables: readonly string[] }
  | {
      readonly kind: 'one-transaction'
      readonly tables: readonly string[]
      readonly isAcknowledged: boolean
      /** True if the code has a transaction, but the writes are not in it. */
      readonly hasEmptyTransaction?: boolean | undefined
      /** The tables that are written on another connection while the request's transaction is open. */
      readonly bypassingTables?: readonly string[] | undefined
      /** True for MongoDB, where a standalone server refuses transactions. */
      readonly needsReplicaSet?: boolean | undefined
    }
  /** `tables` get the same write twice, and `calls` are sent twice. */
  | { readonly kind: 'idempotency-key'; readonly tables: readonly string[]; readonly calls: readonly string[] }
  | {
      readonly kind: 'outbox'
      readonly tables: readonly string[]
      readonly calls: readonly string[]
      /** True if a call has been made and its record is missing, rather than the other way round. */
      readonly isCallFirst: boolean
    }
