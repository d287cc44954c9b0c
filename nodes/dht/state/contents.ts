import { ownersAt, type Position } from '../../ring/ring.ts'
import { knows } from '../../versions/clock.ts'
import { isEqual, merge, NOTHING } from '../../versions/siblings.ts'
import type { Item } from '../messages/messages.ts'
import type { Dht } from './dht.ts'
import { replicaCount } from './item-index.ts'
import { itemOf, positionOf } from './items.ts'
import type { KeptSiblings } from './kept-value.ts'
import { recordItem, recordRemoval, type Removal } from './persistence.ts'
import type { DhtState } from './state.ts'
import { mended, putAway, releaseFiles } from './long-values.ts'
import { withoutDeleted } from './collected.ts'
import { spendCounts, withoutOldWriters } from './old-writers.ts'
import { lackOfRoom } from './quota.ts'
import { setItem } from './set-item.ts'

/** Returns the local versions of a key. */
export function siblingsAt(state: DhtState, position: Position): KeptSiblings {
  return state.items.get(position)?.siblings ?? NOTHING
}

/** Whether this node is one of the key's replicas in its current view. */
export function isOwn(state: DhtState, position: Position, key: string): boolean {
  return ownersAt(state.history.ring, position, replicaCount(state, key)).includes(state.identity.id)
}

/** What became of some received items. */
export interface Kept {
  /** How many changed this node's copies. */
  readonly news: number
  /** False if the node has had no room for one of them, and so must not acknowledge them. */
  readonly areAll: boolean
}

/** Merges received items and appends them to the journal without syncing. */
export function keep(dht: Dht, items: readonly Item[]): Kept {
  const { state } = dht
  let news = 0
  let areAll = true
  for (const { key, siblings } of items) {
    const position = positionOf(key)
    const known = siblingsAt(state, position)
    const whole = state.items.get(position)?.isLost === true ? mended(known, siblings) : known
    const received = withoutDeleted(state.collected, position, siblings)
    const merged = withoutOldWriters(dht, position, merge(whole, received))
    if (whole === known && isEqual(merged, known)) continue
    if (lackOfRoom(dht, position, { key, siblings: merged }, 'reserve') !== undefined) {
      areAll = false
      continue
    }
    put(dht, position, key, merged)
    news++
  }
  return { news, areAll }
}

/** Whether this node has seen all versions of an item, which it may have had no room for. */
export function hasKept(state: DhtState, position: Position, { siblings }: Item): boolean {
  const { clock } = siblingsAt(state, position)
  const forgotten = state.collected.get(position) ?? NOTHING.clock
  return siblings.versions.every(({ dot }) => knows(clock, dot) || knows(forgotten, dot))
}

/** Overwrites the local versions of a key. */
export function replace(dht: Dht, key: string, siblings: KeptSiblings): void {
  put(dht, positionOf(key), key, siblings)
}

function put(dht: Dht, position: Position, key: string, siblings: KeptSiblings): void {
  const { state, ctx } = dht
  const item = itemOf(state.items, key, putAway(dht, siblings))
  releaseFiles(state, state.items.get(position), item)
  setItem(dht, position, item)
  state.changed?.add(position)
  recordItem(state, ctx.disk, item)
  // Earlier handovers of this stray copy are now out of date.
  if (!isOwn(state, position, key)) state.strays.set(position, new Set())
}

/**
 * Removes an item that lives on elsewhere. If this node wrote to it, it takes a new writer name, because its next dot
 * for the key would claim to have seen those versions.
 */
export function drop(dht: Dht, position: Position, removal: Removal = 'gone'): void {
  const { state, ctx } = dht
  if (siblingsAt(state, position).clock.has(state.actor)) state.actor = dht.rules.actor(state.identity, ctx)
  remove(dht, position, removal)
}

/** Removes a tombstone that all members have agreed on. The writer name stays, so the clocks of other keys do not grow. */
export function dropTombstone(dht: Dht, position: Position): void {
  spendCounts(dht, siblingsAt(dht.state, position).clock)
  remove(dht, position, 'drop')
}

function remove(dht: Dht, position: Position, removal: Removal): void {
  const { state, ctx } = dht
  releaseFiles(state, state.items.get(position))
  setItem(dht, position, undefined)
  state.strays.delete(position)
  state.changed?.add(position)
  recordRemoval(state, ctx.disk, position, removal)
}
