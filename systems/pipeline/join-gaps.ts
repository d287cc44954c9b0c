import type { PipelineSystem } from './pipeline-system.ts'

/** Counts the rows of one result in which a join found nothing. */
export class JoinGaps {
  private readonly result: string
  private readonly columns: readonly {
    readonly name: string
    readonly index: number
    readonly table: string
    gaps: number
  }[]
  private rows = 0

  constructor({ answers, joinedColumns = {} }: Pick<PipelineSystem, 'answers' | 'joinedColumns'>, result: string) {
    this.result = result
    this.columns = (answers[result] ?? []).flatMap((name, index) => {
      const table = joinedColumns[name]
      return table === undefined ? [] : [{ name, index, table, gaps: 0 }]
    })
  }

  observe(row: readonly string[]): void {
    this.rows++
    for (const column of this.columns) if (row[column.index] === '') column.gaps++
  }

  /** Observes rows while passing them on, because a result may be too large to keep. */
  *observeAll(rows: Iterable<readonly string[]>): Generator<readonly string[]> {
    for (const row of rows) {
      this.observe(row)
      yield row
    }
  }

  warnings(): readonly string[] {
    return this.columns
      .filter(({ gaps }) => gaps > 0)
      .map(
        ({ name, table, gaps }) =>
          `Rows of ${this.result}.csv with no ${name}: ${gaps} of ${this.rows}. The table ${table} has none for their ids.`,
      )
  }
}
