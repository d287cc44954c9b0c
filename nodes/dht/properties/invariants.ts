import { always, type AlwaysProperty } from '../../../checks/property.ts'
import { crc32 } from '../../../sim/encoding/checksum.ts'
import { isFiled, type KeptValue } from '../state/kept-value.ts'
import { writtenByQuorums } from './acknowledged.ts'
import { forgottenByAll, settledByAll } from './agreed.ts'
import { dhtState } from './dht-state.ts'
import { ringStaysInForce, wordOutlivesCrash } from './kept-word.ts'
import { eventsStay, sameOrder } from './membership-invariants.ts'
import { droppedSafely, fetchedAll, leavesEmpty } from './migration.ts'
import type { DhtState, StoredItem } from '../state/state.ts'

/**
 * A dot (writer and counter) identifies one write. If it were reused, replicas would discard the second write as a
 * duplicate.
 */
export const dotsAreUnique: AlwaysProperty<DotsMemory> = always(
  'no two writes have one dot',
  (_view, memory: DotsMemory, changed) => {
    const state = dhtState(changed)
    if (state === undefined) return undefined
    const { items, journal } = state
    const before = memory.looked.get(changed.id)
    if (before?.items === items && before.length === journal.length) return undefined
    memory.looked.set(changed.id, { items, length: journal.length })
    for (const item of items.values()) {
      if (memory.seen.get(item.key)?.has(item) === true) continue
      const violation = checkItem(memory, item)
      if (violation !== undefined) return `${changed.id} keeps ${violation}`
    }
    return undefined
  },
  () => ({ looked: new Map(), seen: new Map(), written: new Map() }),
  { implementationRule: true },
)

interface DotsMemory {
  /** Each node's item map and journal length at the last check. Any write changes the length. */
  readonly looked: Map<string, { readonly items: DhtState['items']; readonly length: number }>
  /** The items already checked. Items are immutable, so identity is enough. */
  readonly seen: Map<string, Set<StoredItem>>
  /** The value written for each key and dot. */
  readonly written: Map<string, string | null>
}

function checkItem({ seen, written }: DotsMemory, item: StoredItem): string | undefined {
  const { key, siblings } = item
  seen.set(key, (seen.get(key) ?? new Set()).add(item))
  for (const { dot, value } of siblings.versions) {
    const name = `${key} ${dot.actor} ${dot.count}`
    const before = written.get(name)
    const now = markOf(value)
    if (before === undefined) written.set(name, now)
    else if (before !== now) {
      return `${now ?? 'a deletion'} of ${key} as write ${dot.count} of ${dot.actor}, which was ${before ?? 'a deletion'}`
    }
  }
  return undefined
}

/** Binary and file-backed values are compared by checksum. */
function markOf(value: KeptValue | null): string | null {
  if (value === null || typeof value === 'string') return value
  return `bytes ${isFiled(value) ? value.checksum : crc32(value)}`
}

/** Views can differ temporarily, but no request should need more hops than this. */
const MAX_HOPS = 4

/** Nodes with different views do not forward a request in a loop. */
export const requestsArrive: AlwaysProperty = always(
  'no request goes round for ever',
  (_view, _memory, changed) => {
    for (const { request, hops } of dhtState(changed)?.forwards.values() ?? []) {
      if (hops > MAX_HOPS) return `${changed.id} is the ${hops}th node to pass on a request for ${request.key}`
    }
    return undefined
  },
  undefined,
  { implementationRule: true },
)

export const dhtInvariants: readonly AlwaysProperty[] = [
  dotsAreUnique,
  requestsArrive,
  eventsStay,
  sameOrder,
  wordOutlivesCrash,
  ringStaysInForce,
  fetchedAll,
  droppedSafely,
  leavesEmpty,
  settledByAll,
  forgottenByAll,
  writtenByQuorums,
]
