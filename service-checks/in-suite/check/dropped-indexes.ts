/** Tests that drop a collection drop its indexes too, and trials then find duplicates that production rejects. */
import type { DroppedIndex } from '../../../stores/contract/statements.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import { type Goal, listDatabases } from './goals.ts'

export async function listDroppedIndexes(goal: Goal): Promise<readonly DroppedIndex[]> {
  const indexes: DroppedIndex[] = []
  for (const database of listDatabases(goal)) indexes.push(...((await database.listDroppedIndexes?.()) ?? []))
  return indexes
}

export function addDroppedIndexes(finding: OperationFinding, dropped: readonly DroppedIndex[]): OperationFinding {
  const extraRows = finding.differences.filter(({ column, serial }) => column === undefined && serial === undefined)
  const tables = new Set(extraRows.map(({ table }) => table.split('/').at(-1)))
  const droppedIndexes = dropped.filter(({ table }) => tables.has(table))
  return finding.check === 'race' && droppedIndexes.length > 0 ? { ...finding, droppedIndexes } : finding
}
