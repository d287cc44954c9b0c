import type { Position } from '../../ring/ring.ts'
import { isTombstone } from '../../versions/siblings.ts'
import { noteChange } from './compaction.ts'
import type { Dht } from './dht.ts'
import { indexChange } from './item-index.ts'
import type { KeptSiblings } from './kept-value.ts'
import { surplusWriters } from './old-writers.ts'
import type { StoredItem } from './state.ts'

/** Every change of an item goes through here, so that whatever is derived from the items stays up to date. */
export function setItem(dht: Dht, position: Position, item: StoredItem | undefined): void {
  const { state } = dht
  const before = state.items.get(position)
  if (item === undefined) state.items.delete(position)
  else state.items.set(position, item)
  indexChange(dht, position, before, item)
  noteChange(state, position)
  if (item !== undefined) watchMetadata(dht, position, item)
}

/** Derives everything from the items that a node has recovered. */
export function indexRecovered(dht: Dht): void {
  for (const [position, item] of dht.state.items) {
    indexChange(dht, position, undefined, item)
    watchMetadata(dht, position, item)
  }
}

function watchMetadata(dht: Dht, position: Position, { digest, siblings }: StoredItem): void {
  const { deletions } = dht.state
  watchClock(dht, position, siblings)
  if (!isTombstone(siblings)) return
  // A map keeps the order of insertion, so the oldest tombstones come first.
  deletions.delete(position)
  deletions.set(position, { digest, sinceMs: dht.ctx.now, agreed: new Set() })
}

/** Starts the time after which a long clock is shortened. */
export function watchClock(dht: Dht, position: Position, siblings: KeptSiblings): void {
  const { state, ctx } = dht
  const writers = state.longClocks.has(position) ? undefined : surplusWriters(dht, siblings)
  if (writers === undefined) return
  state.longClocks.set(position, { id: state.nextId++, writers, sinceMs: ctx.now, agreed: new Set() })
}
