/** What a store says about the requests that it receives, as plain data. */

export type StoreKind = 'postgres' | 'mysql' | 'mongodb' | 'redis'

/** Only `petrel test` sees the statements of SQLite. */
export type StatementStore = StoreKind | 'sqlite'

/** What the text of a request to a database says. Whatever is not one plain statement on one table is `other`. */
export interface Statement {
  readonly store: StatementStore
  readonly verb: 'read' | 'insert' | 'update' | 'delete' | 'commit' | 'rollback' | 'other'
  /** For SQL: the statement with its parameters filled in, and without the lists of columns that it reads or inserts. */
  readonly text?: string | undefined
  /** The columns of its condition. Undefined unless that consists only of comparisons of a column with one value. */
  readonly matches?: readonly string[] | undefined
  /** The further columns that this condition requires to be null. */
  readonly matchesNull?: readonly string[] | undefined
  /** The column that the statement's condition compares with a list of values, as with `IN`. */
  readonly matchesList?: string | undefined
  /** The columns that it sets to a value which does not depend on their present one. */
  readonly overwrites?: readonly string[] | undefined
  readonly isLocking?: boolean | undefined
  /** True if its result is computed from rows, as with `count` or `max`. */
  readonly isAggregate?: boolean | undefined
}

/** What a server has answered. `rows` is the number of rows that a read returned. */
export interface ReplySummary {
  readonly text: string
  readonly rows?: number | undefined
  readonly errorCode?: string | undefined
  /** Set if the server has reported success without any effect. */
  readonly outcome?: 'no rows' | 'rolled back' | undefined
}

/** A unique index that the application has created, and that the tests have dropped since. */
export interface DroppedIndex {
  readonly table: string
  readonly columns: readonly string[]
}
