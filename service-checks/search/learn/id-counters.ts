/** Finds the counters in a key-value store that issue ids. Like a sequence, such a counter may leave gaps. */
import type { Excuses } from '../data/masks.ts'
import { serviceOf } from '../data/paths.ts'
import type { Changes } from '../data/trial.ts'
import { forEachLeaf } from '../data/values.ts'

export interface IdCounter {
  readonly table: string
  readonly ids: Excuses['counterIds']
}

/** A counter issues ids if each of two calls creates a key that ends with the value which the counter then has. */
export function idCounters(once: Changes, twice: Changes): readonly IdCounter[] {
  return Object.entries(once.tables).flatMap(([table, { canExpire, added }]) => {
    const [first, second] = [added, twice.tables[table]?.added ?? []].map((rows) =>
      rows.length === 1 ? Number(rows[0]!['value']) : Number.NaN,
    )
    if (canExpire !== true || !Number.isInteger(first) || !(second! > first!)) return []
    const [withFirst, withSecond] = [pathsEndingWith(once, first!), pathsEndingWith(twice, second!)]
    const tooEarly = pathsEndingWith(once, second!)
    const paths = [...withFirst].filter(
      (path) => withSecond.has(path) && !tooEarly.has(path) && path !== `${table}.value`,
    )
    const namesKeys = paths.some((path) => serviceOf(path) === serviceOf(table) && path.endsWith('.key'))
    const firstId = 2 * first! - second! + 1
    return namesKeys ? { table, ids: paths.map((path) => ({ path, first: firstId })) } : []
  })
}

/** The paths, in tables that have only gained rows, at which a value ends with the number. */
function pathsEndingWith({ tables }: Changes, number: number): ReadonlySet<string> {
  const paths = new Set<string>()
  for (const [table, { added, removed }] of Object.entries(tables))
    if (removed.length === 0)
      forEachLeaf(
        added,
        table,
        (leaf, path) => String(leaf).split(/[:_-]/).at(-1) === String(number) && paths.add(path),
      )
  return paths
}
