import type { Statement } from './statements.ts'
import { STEP_EFFECTS, type StepRequest } from '../../sim/protocols/steps.ts'
import { passes, type RowAccess } from './row-filters.ts'
import type { CommitHold, StoredRow } from './service-provider.ts'

/** Tables as the service's `StoreSnapshot` names them, or `'all'` if the step may touch any of them. */
export type TableSet = readonly string[] | 'all'

/** What a step does to the data of the service that answers it. */
export interface DataAccess {
  readonly effect: StepRequest['effect']
  readonly reads: TableSet
  /** The tables that it may write, even if it matched no row this time. A commit has those of its transaction. */
  readonly writes: TableSet
  /** The tables in which the server saw it change a row. Undefined if the server cannot tell. */
  readonly changed: readonly string[] | undefined
  /** Narrows some of the tables in `reads` and `writes` to rows. In the others it may touch any row. */
  readonly rows?: readonly RowAccess[] | undefined
  /** An outline of each statement. Undefined if the store has no tables, or the statements are not visible. */
  readonly outlines?: readonly StatementOutline[] | undefined
}

/** What a statement itself names, without what it reaches through foreign keys or triggers. Names are in lower case. */
export interface StatementOutline {
  /** `isInsert` is true if the statement only inserts into that table. */
  readonly tables: readonly { readonly name: string; readonly isInsert: boolean }[]
  readonly columns: ColumnUse
  /** The columns that an update or an upsert sets. */
  readonly assigned?: readonly string[]
  /** True for a read that locks its rows against other writers. */
  readonly isLocking?: boolean
}

export interface ColumnUse {
  /** The columns whose stored values can decide the statement's result, or `'all'` if it does not name them. */
  readonly values: readonly string[] | 'all'
  /** The columns by which the statement sorts, if a later column breaks their ties. */
  readonly sortKeys: readonly string[]
}

/** A request to a server that Petrel can ask what the request did. */
export interface StoreRequest extends StepRequest {
  /** The result can grow until the request is answered. */
  readonly access: () => DataAccess
  /** Whether it only reads and writes rows, waits for their locks, and shows nothing to others before a commit. */
  readonly isIsolated?: () => boolean
  /** What its text says, for the explanation of a finding. */
  readonly describe?: () => Statement
  readonly outline?: () => StatementOutline
  /** Set for an autocommit statement that can be held between its execution and its commit. */
  readonly holdCommit?: () => CommitHold
  /** Set with `holdCommit`: whether the statement depends on rows that it does not lock. */
  readonly usesSnapshot?: () => boolean
}

export function accessOfRequests(requests: readonly StepRequest[]): DataAccess {
  const access = unionOf(requests.map(accessOfRequest))
  const outlines = requests.flatMap((request: Partial<StoreRequest>) => request.outline?.() ?? [])
  return outlines.length === 0 ? access : { ...access, outlines }
}

function accessOfRequest({ access, effect, tables }: StepRequest & Partial<StoreRequest>): DataAccess {
  if (access !== undefined) return access()
  const isRead = effect === 'read' || effect === 'routine'
  return { effect, reads: tables ?? 'all', writes: isRead ? [] : (tables ?? 'all'), changed: isRead ? [] : undefined }
}

export function strongest(effects: readonly StepRequest['effect'][]): StepRequest['effect'] {
  return effects.reduce((a, b) => (STEP_EFFECTS.indexOf(b) > STEP_EFFECTS.indexOf(a) ? b : a), 'routine')
}

export function unionOfTables(sets: readonly TableSet[]): TableSet {
  return sets.includes('all') ? 'all' : [...new Set(sets.flat())]
}

export function hasTable(tables: TableSet, table: string): boolean {
  return tables === 'all' || tables.some((one) => isSameTable(one, table))
}

export function isSameTable(a: string, b: string): boolean {
  return a === b || a.toLowerCase() === b.toLowerCase()
}

/** What several requests do together. A table stays narrowed to rows only if each request that touches it narrows it. */
export function unionOf(parts: readonly DataAccess[]): DataAccess {
  if (parts.length === 1) return parts[0]!
  const unfiltered = unionOfTables(parts.map(unfilteredTablesOf))
  const rows = parts.flatMap((part) => part.rows ?? []).filter(({ table }) => !hasTable(unfiltered, table))
  const isChangeKnown = parts.every(({ changed }) => changed !== undefined)
  return {
    effect: strongest(parts.map(({ effect }) => effect)),
    reads: unionOfTables(parts.map(({ reads }) => reads)),
    writes: unionOfTables(parts.map(({ writes }) => writes)),
    changed: isChangeKnown ? [...new Set(parts.flatMap(({ changed }) => changed!))] : undefined,
    ...(rows.length > 0 && { rows }),
  }
}

function unfilteredTablesOf({ reads, writes, rows = [] }: DataAccess): TableSet {
  const touched = unionOfTables([reads, writes])
  return touched === 'all' ? touched : touched.filter((name) => !rows.some(({ table }) => isSameTable(table, name)))
}

function mayAccess(access: DataAccess, side: 'reads' | 'writes', table: string, row: StoredRow): boolean {
  if (!hasTable(access[side], table)) return false
  const narrowed = access.rows?.filter((one) => isSameTable(one.table, table)) ?? []
  return narrowed.length === 0 || narrowed.some((one) => one[side].some((filter) => passes(row, filter)))
}

/** Whether the outcome of a step could depend on a row, given as a snapshot shows it. */
export function mayRead(access: DataAccess, table: string, row: StoredRow): boolean {
  return mayAccess(access, 'reads', table, row)
}

/** Whether a step could create, change or delete a row, given as a snapshot shows it. */
export function mayWrite(access: DataAccess, table: string, row: StoredRow): boolean {
  return mayAccess(access, 'writes', table, row)
}

export function mayTouch(access: DataAccess, table: string, row: StoredRow): boolean {
  return mayRead(access, table, row) || mayWrite(access, table, row)
}
