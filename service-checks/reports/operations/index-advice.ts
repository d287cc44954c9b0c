/** Words what is known about a unique index that cannot be offered as the fix. */
import type { DroppedIndex } from '../../../stores/contract/statements.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import { isDuplicateInsert } from './patterns.ts'

export const KEEP_INDEXES = 'Let the tests delete the documents instead of dropping their collection.'

export function nameIndexes(indexes: readonly DroppedIndex[]): string {
  return indexes.map(({ table, columns }) => `${table} (${columns.join(', ')})`).join(', ')
}

export function describeIndexes({ cause, droppedIndexes }: OperationFinding): readonly string[] {
  if (droppedIndexes !== undefined)
    return [
      `The tests have dropped the application's unique index on ${nameIndexes(droppedIndexes)}, so production may not have this race. ${KEEP_INDEXES}`,
    ]
  if (cause?.kind !== 'stale read' || !isDuplicateInsert(cause)) return []
  const { table, possibleIndex, parentKey } = cause.data
  if (parentKey !== undefined)
    return [`The rows of ${table} look like a list, so let the writers of one ${parentKey.join(' and ')} take turns.`]
  if (possibleIndex === undefined) return []
  const { columns, where } = possibleIndex
  const condition = where.map(({ column, value }) => `${column} is ${value}`).join(' and ')
  const rows = `rows of ${table}${condition && ` in which ${condition}`}`
  return [
    `If ${rows} may never share their ${columns.join(' and ')}, a unique index fixes this. If they may, as in a list, it would reject valid requests, so let the writers take turns.`,
  ]
}
