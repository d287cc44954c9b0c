/** The data type of a column. */
export type CellKind = 'text' | 'number' | 'time'
/**
 * A cell type or a virtual column. `folder` is the data set's subdirectory that contains the file, such as a city.
 * `flag` is non-empty if the user has set that flag.
 */
export type ColumnKind = CellKind | 'folder' | 'flag'

/** The reason for rejecting a row, such as `created_at is no time`. Rejected rows are counted by reason. */
export type Refusal = string

/** A table of a data set, with the parser for its rows. */
export interface Entity<Row extends object> {
  /** The name of the table's files or directory. */
  readonly name: string
  /** The columns that are needed, in the order in which `read` takes their cells. */
  readonly columns: readonly (readonly [name: string, kind: ColumnKind])[]
  /** A text column that rows are grouped by. File readers convert it to Unicode NFC, which deterministic code cannot. */
  readonly keyColumn?: string
  readonly read: (cells: readonly string[]) => Row | Refusal
}

export function isRefused<Row extends object>(row: Row | Refusal): row is Refusal {
  return typeof row === 'string'
}

/** Defines a table with one column per field. A row is rejected if any cell's parser returns undefined. */
export function entityOf<Row extends object>(
  name: string,
  fields: {
    readonly [Field in keyof Row]: readonly [
      column: string,
      kind: ColumnKind,
      read: (cell: string) => Row[Field] | undefined,
    ]
  },
): Entity<Row> {
  const names = Object.keys(fields) as (keyof Row)[]
  return {
    name,
    columns: names.map((field) => [fields[field][0], fields[field][1]]),
    read: (cells) => {
      const row: Partial<Row> = {}
      for (let place = 0; place < names.length; place++) {
        const field = names[place]!
        const [column, kind, read] = fields[field]
        const value = read(cells[place] ?? '')
        if (value === undefined) return `${column} is no ${kind}`
        row[field] = value
      }
      return row as Row
    },
  }
}
