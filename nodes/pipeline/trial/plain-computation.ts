import { type Entity, isRefused } from '../../tables/entity.ts'
import type { MadeTable } from '../../tables/made-table.ts'
import type { ClientTable } from '../client/uploads.ts'
import type { Row } from '../declaration/pipeline.ts'

/** A single-process reference implementation that a pipeline's results must match. */
export interface PlainComputation {
  /** The tables, in the order in which they must be read. */
  readonly tables: readonly TakenTable[]
  /** @param top The number of rows per group in ranked results. */
  answers(top?: number): Readonly<Record<string, Iterable<readonly string[]>>>
}

export interface TakenTable {
  readonly entity: Entity<Row>
  readonly take: (row: Row) => void
}

export function taking<Taken extends object>(entity: Entity<Taken>, take: (row: Taken) => void): TakenTable {
  return { entity, take: take as TakenTable['take'] }
}

/** Projects generated tables onto the columns that a client sends. `given` supplies the virtual columns. */
export function clientTable(
  { name, columns }: Entity<Row>,
  made: readonly (MadeTable & { readonly given?: Readonly<Record<string, string>> })[],
): ClientTable {
  const rows = made.flatMap((table) => {
    const places = columns.map(([column]) => table.columns.indexOf(column))
    const given = columns.map(([column]) => table.given?.[column] ?? '')
    return [...table.rows].map((cells) => places.map((place, at) => cells[place] ?? given[at]!))
  })
  return { source: name, rows }
}

/** Returns the expected results, including the counts of rejected rows by reason. */
export function expectedAnswers(
  computation: PlainComputation,
  sent: readonly ClientTable[],
): Readonly<Record<string, readonly (readonly string[])[]>> {
  const refused = new Map<string, number>()
  for (const { entity, take } of computation.tables)
    for (const cells of sent.find(({ source }) => source === entity.name)!.rows) {
      const row = entity.read(cells)
      if (isRefused(row)) refused.set(`${entity.name}: ${row}`, (refused.get(`${entity.name}: ${row}`) ?? 0) + 1)
      else take(row)
    }
  const answers = Object.entries(computation.answers(Infinity)).map(([name, rows]) => [name, [...rows]])
  return {
    ...Object.fromEntries(answers),
    refused: [...refused].sort().map(([reason, rows]) => [reason, String(rows)]),
  }
}
