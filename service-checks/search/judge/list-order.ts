/** Compares the order of lists, which masked rows leave out. */
import type { Difference } from '../../results/operation-results.ts'
import { minus } from '../data/lists.ts'
import type { Masked } from './masker.ts'
import { rowNameOf } from './rows.ts'

interface StoredList {
  readonly row: string
  readonly column: string
  readonly items: readonly string[]
}

/** Finds the lists that have the same items on both sides, in another order. */
export function findReorderings(
  table: string,
  key: readonly string[],
  ourRows: readonly Masked[],
  theirRows: readonly Masked[],
): Difference[] {
  const ours = listsIn(ourRows, key)
  const theirs = listsIn(theirRows, key)
  const partners = Map.groupBy(minus(theirs, ours), identifyUnordered)
  return minus(ours, theirs).flatMap((list) => {
    const partner = partners.get(identifyUnordered(list))?.shift()
    if (partner === undefined) return []
    return { table, column: list.column, row: list.row, now: jsonOf(list), serial: jsonOf(partner) }
  })
}

function listsIn(rows: readonly Masked[], key: readonly string[]): StoredList[] {
  return rows
    .filter(({ lists }) => lists.length > 0)
    .flatMap((masked) => {
      const row = rowNameOf(masked, key)
      return masked.lists.map((list) => ({ ...list, row }))
    })
}

function identifyUnordered({ row, column, items }: StoredList): string {
  return JSON.stringify([row, column, [...items].sort()])
}

function jsonOf({ items }: StoredList): string {
  return `[${items.join(',')}]`
}
