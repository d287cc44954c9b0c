import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { minus } from './lists.ts'
import type { ExperimentResult, StartRows, TableChanges } from './trial.ts'

/** By the path of a table: all its rows, in each of several states. */
export type TableStates = Readonly<Record<string, readonly (readonly StoredRow[])[]>>

/** The states that serial runs have reached from one start. A suggested constraint must hold in all of them. */
export class SerialStates {
  private start: StartRows | undefined
  private readonly changes: Readonly<Record<string, TableChanges>>[] = []

  add({ start, results }: ExperimentResult): void {
    this.start ??= start?.rows
    for (const { trial, changes } of results) if (trial.kind === 'serial') this.changes.push(changes.tables)
  }

  of(table: string): TableStates[string] {
    const rows = this.start?.[table] ?? []
    const changes = this.changes.flatMap((tables) => tables[table] ?? [])
    return [
      rows,
      ...changes.map(({ key, removed, added }) => {
        const identityOf = (row: StoredRow): string =>
          JSON.stringify(key.length === 0 ? row : key.map((name) => row[name]))
        return [...minus(rows, removed, identityOf), ...added]
      }),
    ]
  }

  /** For the tables that these changes add rows to. */
  ofGrowing(tables: Readonly<Record<string, TableChanges>>): TableStates {
    const growing = Object.entries(tables).filter(([, { added, removed }]) => added.length > removed.length)
    return Object.fromEntries(growing.map(([table]) => [table, this.of(table)]))
  }
}
