import { ownersAt, type Position } from '../../ring/ring.ts'
import { countOf } from '../../versions/clock.ts'
import { isEqual, merge, NOTHING } from '../../versions/siblings.ts'
import type { Item } from '../messages/messages.ts'
import { wideQuorums } from '../messages/wide-keys.ts'
import type { Dht } from './dht.ts'
import { itemOf, positionOf } from './items.ts'
import type { KeptSiblings } from './kept-value.ts'
import { recordDrop, recordItem } from './persistence.ts'
import type { DhtState } from './state.ts'
import { mended, putAway, releaseFiles } from './long-values.ts'
import { withoutDeleted } from './collected.ts'

/** Returns the local versions of a key. */
export function siblingsAt(state: DhtState, position: Position): KeptSiblings {
  return state.items.get(position)?.siblings ?? NOTHING
}

/** Returns the number of a key's replicas in the current view. */
export function replicaCount({ history, quorums }: DhtState, key: string): number {
  return (wideQuorums(quorums, history.wideKeys, history.members.size, key) ?? quorums).replicas
}

/** Whether this node is one of the key's replicas in its current view. */
export function isOwn(state: DhtState, position: Position, key: string): boolean {
  return ownersAt(state.history.ring, position, replicaCount(state, key)).includes(state.identity.id)
}

/** Merges received items and appends them to the journal without syncing. Returns how many changed. */
export function keep(dht: Dht, items: readonly Item[]): number {
  const { state } = dht
  let news = 0
  for (const { key, siblings } of items) {
    const position = positionOf(key)
    const known = siblingsAt(state, position)
    const whole = state.items.get(position)?.isLost === true ? mended(known, siblings) : known
    const merged = merge(whole, withoutDeleted(state.collected, position, siblings))
    if (whole === known && isEqual(merged, known)) continue
    put(dht, position, key, merged)
    news++
  }
  return news
}

/** Overwrites the local versions of a key. */
export function replace(dht: Dht, key: string, siblings: KeptSiblings): void {
  put(dht, positionOf(key), key, siblings)
}

function put(dht: Dht, position: Position, key: string, siblings: KeptSiblings): void {
  const { state, ctx } = dht
  const item = itemOf(key, putAway(dht, siblings))
  releaseFiles(state, state.items.get(position), item)
  state.items.set(position, item)
  state.changed?.add(position)
  recordItem(state, ctx.disk, item)
  // Earlier handovers of this stray copy are now out of date.
  if (!isOwn(state, position, key)) state.strays.set(position, new Set())
}

/**
 * Removes an item that lives on elsewhere. If this node wrote to it, it takes a new writer name, because its next dot
 * for the key would claim to have seen those versions.
 */
export function drop(dht: Dht, position: Position): void {
  const { state, ctx } = dht
  if (siblingsAt(state, position).clock.has(state.actor)) state.actor = dht.rules.actor(state.identity, ctx)
  remove(dht, position)
}

/** Removes a tombstone that all members have agreed on. The writer name stays, so the clocks of other keys do not grow. */
export function dropTombstone(dht: Dht, position: Position): void {
  const { state } = dht
  const ownCount = countOf(siblingsAt(state, position).clock, state.actor)
  state.collectedCount = Math.max(state.collectedCount, ownCount)
  remove(dht, position)
}

function remove({ state, ctx }: Dht, position: Position): void {
  releaseFiles(state, state.items.get(position))
  state.items.delete(position)
  state.strays.delete(position)
  state.changed?.add(position)
  recordDrop(state, ctx.disk, position)
}

/** Rebuilds the set of items that this node holds but does not replicate, and resets their handover progress. */
export function findStrays(state: DhtState): void {
  state.strays.clear()
  for (const [position, { key }] of state.items) {
    if (!isOwn(state, position, key)) state.strays.set(position, new Set())
  }
}
