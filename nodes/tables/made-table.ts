/** A synthetic table with the columns and formats of the real data set. */
export interface MadeTable {
  readonly columns: readonly string[]
  readonly rows: Iterable<readonly string[]>
}
