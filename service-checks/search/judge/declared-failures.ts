/** Applies `failureStates` and `compensations`, with which a test says what a failed operation may leave behind. */
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { namedBy, serviceOf } from '../data/paths.ts'
import type { Rules } from '../data/spec.ts'
import type { Changes, TableChanges } from '../data/trial.ts'
import { forEachLeaf } from '../data/values.ts'

/**
 * The changes without the rows in a failure state, and without the calls that cancel each other.
 * With `undoesLostCall`, one compensation belongs to a call that never reached `faultyService`, and not to its retry.
 */
export function withoutDeclaredFailures(
  changes: Changes,
  { failureStates, compensations }: Rules,
  faultyService?: string,
  undoesLostCall = false,
): Changes {
  const tables = new Map(Object.entries(changes.tables))
  for (const [entry, values] of Object.entries(failureStates)) {
    const isDeclared = namedBy([entry])
    const texts = new Set([values].flat().map(String))
    for (const [table, rows] of tables) {
      const hasFailed = (row: StoredRow): boolean => {
        let found = false
        forEachLeaf(row, table, (leaf, path) => (found ||= texts.has(String(leaf)) && isDeclared(path)))
        return found
      }
      tables.set(table, withoutRows(rows, rows.added.filter(hasFailed)))
    }
  }
  for (const entries of Object.entries(compensations)) {
    const [done, undoing] = entries.map((entry) => [...tables].find(([table]) => namedBy([entry])(table)))
    if (undoing === undefined) continue
    // A service cannot know that its failed call never arrived, so it has to undo that one too.
    const lostCalls = serviceOf(undoing[0]) === faultyService ? 1 : 0
    const isSameProvider = done !== undefined && serviceOf(done[0]) === serviceOf(undoing[0])
    const { added, unrelatedCalls = 0 } = undoing[1]
    const matchingCalls = added.length - (isSameProvider ? unrelatedCalls : 0)
    const pairs = Math.min(done?.[1].added.length ?? 0, matchingCalls)
    const count = Math.min(pairs + lostCalls, added.length)
    const undoneCount = undoesLostCall ? Math.max(0, count - lostCalls) : pairs
    tables.set(undoing[0], withoutRows(undoing[1], undoing[1].added.slice(0, count)))
    if (done !== undefined) tables.set(done[0], withoutRows(done[1], done[1].added.slice(0, undoneCount)))
  }
  return { ...changes, tables: Object.fromEntries(tables) }
}

/** Undoes the changes that have led to these rows. */
function withoutRows(changes: TableChanges, rows: readonly StoredRow[]): TableChanges {
  const { key, added, removed } = changes
  const isSameRow = (one: StoredRow, other: StoredRow): boolean =>
    key.length > 0 && key.every((column) => JSON.stringify(one[column]) === JSON.stringify(other[column]))
  return {
    ...changes,
    added: added.filter((row) => !rows.includes(row)),
    removed: removed.filter((old) => !rows.some((row) => isSameRow(old, row))),
  }
}
