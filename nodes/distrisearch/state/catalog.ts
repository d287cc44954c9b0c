/** What a node knows about its files as a whole. It follows the index, so that no request has to visit every file. */
import { setEntry, treeOf } from '../../merkle/tree.ts'
import type { Position } from '../../ring/ring.ts'
import type { Catalog, IndexedVersion } from './state.ts'

export function emptyCatalog(): Catalog {
  return { bytes: 0, tree: treeOf(), records: [], keys: new Map() }
}

/** Follows a change of the indexed file at a position. */
export function catalogFile(
  catalog: Catalog,
  position: Position,
  before: IndexedVersion | undefined,
  after: IndexedVersion | undefined,
): void {
  catalog.bytes += (after?.sizeBytes ?? 0) - (before?.sizeBytes ?? 0)
  setEntry(catalog.tree, position, after === undefined ? undefined : '')
}

/** Notes the key of the record at a position, or that there is none. */
export function catalogRecord(catalog: Catalog, position: Position, key: string | undefined): void {
  const { records, keys } = catalog
  const known = keys.get(position)
  if (key !== undefined && known === undefined) {
    records.splice(countBelow(catalog, key), 0, [key, position])
    keys.set(position, key)
  } else if (key === undefined && known !== undefined) {
    records.splice(countBelow(catalog, known), 1)
    keys.delete(position)
  }
}

/** Yields the positions of the records whose keys have a prefix and come after another key, in the order of the keys. */
export function* recordsAfter(catalog: Catalog, keyPrefix: string, afterKey: string): Generator<Position> {
  const { records } = catalog
  const first = countBelow(catalog, afterKey > keyPrefix ? afterKey : keyPrefix)
  for (let place = first; place < records.length; place++) {
    const [key, position] = records[place]!
    if (!key.startsWith(keyPrefix)) return
    if (key !== afterKey) yield position
  }
}

function countBelow({ records }: Catalog, key: string): number {
  let low = 0
  let high = records.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (records[middle]![0] < key) low = middle + 1
    else high = middle
  }
  return low
}
