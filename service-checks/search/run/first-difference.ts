import type { Difference } from '../../results/operation-results.ts'
import { minus, sortedBy } from '../data/lists.ts'
import type { StartRows } from '../data/trial.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'

/** The first value in which two worlds differ after `setup`. `before` is that of the first world, and `now` of the second. */
export function firstDifference(first: StartRows, second: StartRows): Difference | undefined {
  for (const table of Object.keys({ ...first, ...second })) {
    const [ours = [], theirs = []] = [first[table], second[table]]
    const [[row], candidates] = [minus(ours, theirs), minus(theirs, ours)]
    if (row === undefined && candidates.length === 0) continue
    if (row === undefined || candidates.length === 0)
      return { table, before: JSON.stringify(row), now: JSON.stringify(candidates[0]), serial: undefined }
    const differingFrom = (other: StoredRow): string[] =>
      Object.keys({ ...row, ...other }).filter((key) => JSON.stringify(row[key]) !== JSON.stringify(other[key]))
    const partner = sortedBy(candidates, (other) => [differingFrom(other).length])[0]!
    const [column] = differingFrom(partner)
    const [before, now] = [row, partner].map((one) => JSON.stringify(column === undefined ? one : one[column]))
    return { table, column, before, now, serial: undefined }
  }
  return undefined
}
