/**
 * A key's clock has an entry for every writer that has ever written it, and a node is a new writer at each start. An
 * entry without a version only says which values were replaced, so it can go once no node has any of them.
 */
import type { Position } from '../../ring/ring.ts'
import { type Clock, countOf, knows } from '../../versions/clock.ts'
import type { Siblings } from '../../versions/siblings.ts'
import type { Dht } from './dht.ts'

/** Returns the entries that have no version, if there are more than a clock may keep. */
export function surplusWriters({ options }: Dht, { clock, versions }: Siblings<unknown>): Clock | undefined {
  // An item without a version consists of nothing but its clock, and is collected as a whole.
  if (clock.size <= options.maxOldWriters || versions.length === 0) return undefined
  const old = new Map(clock)
  for (const { dot } of versions) old.delete(dot.actor)
  return old.size > options.maxOldWriters ? old : undefined
}

/** Shortens a long clock by the entries that all members have agreed to forget. Old contexts keep bringing them back. */
export function withoutOldWriters<Kept>(dht: Dht, position: Position, siblings: Siblings<Kept>): Siblings<Kept> {
  const { state } = dht
  const agreed = state.collected.get(position)
  const surplus = agreed === undefined ? undefined : surplusWriters(dht, siblings)
  if (agreed === undefined || surplus === undefined) return siblings
  const clock = new Map(siblings.clock)
  for (const [actor, count] of surplus) if (knows(agreed, { actor, count })) clock.delete(actor)
  if (!clock.has(state.actor)) spendCounts(dht, siblings.clock)
  return { clock, versions: siblings.versions }
}

/** Keeps this node from using its counts in a clock again, although it forgets that clock. */
export function spendCounts({ state }: Dht, clock: Clock): void {
  state.collectedCount = Math.max(state.collectedCount, countOf(clock, state.actor))
}
