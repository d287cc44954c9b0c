/**
 * Finds the requests for which the guess that a list's order does not matter cannot hold, because they change only that
 * order. `search/judge/list-order.ts` compares the order that trials leave.
 */
import { coveredBy, isOrderStrict, ORDER } from '../../search/data/paths.ts'
import type { Spec } from '../../search/data/spec.ts'
import type { Changes } from '../../search/data/trial.ts'
import { decoded, isTree } from '../../search/data/values.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'

/** Returns the path of a list that has its former items in another order, unless an option settles that guess. */
export function findUnsettledReordering(
  tables: Changes['tables'],
  rules: Pick<Spec, 'ignore' | 'strict'>,
): string | undefined {
  const isIgnored = coveredBy(rules.ignore)
  const isSettled = (path: string): boolean => isIgnored(`${path}.${ORDER}`) || isOrderStrict(path, rules)
  const paths = Object.entries(tables).flatMap(([table, { key, removed, added }]) => {
    const identify = (row: StoredRow): string => JSON.stringify(key.map((column) => row[column]))
    const oldRows = new Map(removed.map((row) => [identify(row), row]))
    return added.flatMap((row) => listReorderings(oldRows.get(identify(row)), row, table))
  })
  return paths.find((path) => !isSettled(path))
}

function listReorderings(oldValue: unknown, newValue: unknown, path: string): readonly string[] {
  const before = decoded(oldValue)
  const after = decoded(newValue)
  if (!isTree(before) || !isTree(after)) return []
  if (Array.isArray(before) && Array.isArray(after) && isPermuted(before, after)) return [path]
  return Object.keys(after).flatMap((name) =>
    listReorderings(before[name], after[name], Array.isArray(after) ? path : `${path}.${name}`),
  )
}

function isPermuted(before: readonly unknown[], after: readonly unknown[]): boolean {
  const oldItems = before.map((item) => JSON.stringify(item))
  const newItems = after.map((item) => JSON.stringify(item))
  return oldItems.join() !== newItems.join() && oldItems.sort().join() === newItems.sort().join()
}
