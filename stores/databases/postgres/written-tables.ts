/** Tracks which tables the statements of a relay may have changed, so that the others need not be read. */
import type { Catalog, Relation } from '../sql/catalog.ts'
import { findReach } from '../sql/reach.ts'
import { parseRequest } from '../sql/script.ts'

/** The names that the tables have in snapshots. `all` includes the schema and the sequences. */
export type TableNames = ReadonlySet<string> | 'all'

export class WrittenTables {
  /** False once a full comparison has shown a write that no statement explains. */
  isReliable = true
  private noted: Set<string> | 'all' = new Set()

  get names(): TableNames {
    return this.isReliable ? this.noted : 'all'
  }

  add(tables: TableNames): void {
    if (tables === 'all') this.noted = 'all'
    else if (this.noted !== 'all') for (const name of tables) this.noted.add(name)
  }

  /** Returns the tables so far, and starts again with none. */
  take(): TableNames {
    const { names } = this
    this.noted = new Set()
    return names
  }
}

export function findWrittenTables(sql: string | undefined, catalog: Catalog | undefined): TableNames {
  if (sql === undefined || catalog === undefined) return 'all'
  const script = parseRequest(sql, 'postgres')
  const reach = findReach(script, catalog)
  const mayRewindSequence = script.calls.has('setval') || script.keywords.has('restart')
  if (reach.isOpaque || mayRewindSequence) return 'all'

  // A trigger can change a key that the statement does not name, and so start a cascade.
  const updates = reach.rowWrites.filter(({ assigned }) => assigned !== undefined)
  const rekeyed = new Set(updates.map(({ relation }) => relation).filter(hasTriggers))
  const tables = new Set(reach.writes.keys())
  for (const parent of rekeyed)
    for (const [child, { onUpdate }] of catalog.referrersOf(parent)) {
      if (onUpdate === 'nothing') continue
      if (child.table === null || hasTriggers(child)) return 'all'
      rekeyed.add(child)
      tables.add(child.table)
    }
  return tables
}

function hasTriggers({ triggers }: Relation): boolean {
  return triggers.length > 0
}
