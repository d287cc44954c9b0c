import type { Entity } from '../../tables/entity.ts'

/** A record of plain data. All rows that a stage outputs must have the same fields. */
export type Row = object

/** A partitioning key. Rows with equal keys go to the same instance. */
export type Key = string | number

/**
 * A graph of stages that computes results from uploaded rows. Its functions must be pure and independent of row order.
 */
export interface Pipeline {
  /** The prefix of its queue names. */
  readonly name: string
  /**
   * Sessions of another version restart from the beginning. So do they after an edit of the pipeline's own functions.
   * Put here what those functions call or capture, such as their settings.
   */
  readonly version?: string
  /** The tables that clients send, in any order. */
  readonly sources: readonly Entity<Row>[]
  /** The stages by name. List each stage after its inputs. */
  readonly stages: Readonly<Record<string, Stage>>
  /** The results that a client receives, by name. */
  readonly answers: Readonly<Record<string, Answer>>
}

export type Stage = Filter | Group | Aggregate | Top | Join

export type Answer = WholeAnswer | SortedAnswer

/** A result that is computed from all its rows in memory. */
export interface WholeAnswer {
  /** A stage name, or `refused` for the {@link RefusedRows} of all sources. */
  readonly from: string
  lines(rows: readonly Row[]): Iterable<readonly string[]>
}

/** A sorted result with one line per row. Its rows need not fit in memory. */
export interface SortedAnswer {
  readonly from: string
  /** A total order: different rows must not compare equal. */
  compare(one: Row, other: Row): number
  line(row: Row): readonly string[]
}

interface Taking {
  /** The input stage or source. */
  readonly from: string
}

/** A stateless stage. */
interface Passing extends Taking {
  /** The number of workers that share its queue. By default it has no queue and runs inline in the upstream stage. */
  readonly instances?: number
}

/** A stateful stage, which outputs rows only after it has received all its input. */
interface Keeping extends Taking {
  /** The number of partitions. Default: 1. */
  readonly instances?: number
}

/** Keeps the rows that pass `where` and transforms them with `select`. */
export interface Filter extends Passing {
  readonly kind: 'filter'
  where?(row: Row): boolean
  select?(row: Row): Row
}

/** Merges rows with equal keys within each batch, to reduce the traffic to a following aggregate. */
export interface Group extends Passing {
  readonly kind: 'group'
  select?(row: Row): Row
  by(row: Row): Key
  merge(one: Row, other: Row): Row
}

/** Merges all rows with equal keys. */
export interface Aggregate extends Keeping {
  readonly kind: 'aggregate'
  by(row: Row): Key
  merge(one: Row, other: Row): Row
}

/** Keeps the first rows of each group. `compare` must be a total order. */
export interface Top extends Keeping {
  readonly kind: 'top'
  /** The grouping key. Default: one group for all rows. */
  by?(row: Row): Key
  compare(one: Row, other: Row): number
  /** The number of rows kept per group. Default: all. */
  readonly count?: number
}

/**
 * Joins each row with the table entry for its key. Rows are buffered until the table is complete, so if there are many,
 * aggregate them first or broadcast the table.
 */
export interface Join extends Keeping {
  readonly kind: 'join'
  /**
   * Keeps the whole table in memory on every instance. Any instance can then join any batch immediately, and only
   * batches that arrive before the table is complete are buffered.
   */
  readonly broadcast?: boolean
  on(row: Row): Key
  /** The stage or source that is the table. */
  readonly table: string
  by(entry: Row): Key
  /** Resolves two table entries with the same key. */
  merge(one: Row, other: Row): Row
  join(row: Row, entry: Row | undefined): Row
}

/** The rows of a source that were rejected as invalid. */
export interface RefusedRows {
  readonly source: string
  readonly reason: string
  readonly count: number
}
