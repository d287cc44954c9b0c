import type { Position } from '../../ring/ring.ts'
import { type Clock, joinClocks, knows } from '../../versions/clock.ts'
import type { Siblings } from '../../versions/siblings.ts'

/**
 * The clocks of collected tombstones and the entries cut from long clocks, oldest first. Members agree that none of
 * them holds a deleted value, but they cannot see messages in flight. The clock tells such a late write from a new write
 * to the same key, however late it is.
 */
export type Collected = Map<Position, Clock>

/** Limits the size of a stored clock, which gains a writer each time that its key is deleted again. */
const MAX_WRITERS = 100

export function rememberCollected(collected: Collected, position: Position, clock: Clock, maxKeys: number): void {
  if (maxKeys === 0) return
  const before = collected.get(position)
  collected.delete(position)
  collected.set(position, before === undefined ? clock : joinClocks(new Map([...before].slice(-MAX_WRITERS)), clock))
  if (collected.size > maxKeys) collected.delete(collected.keys().next().value!)
}

/** Removes values known to be deleted. The clock stays, so the result also deletes them from any copy it is merged with. */
export function withoutDeleted<Kept>(
  collected: Collected,
  position: Position,
  siblings: Siblings<Kept>,
): Siblings<Kept> {
  const deleted = collected.get(position)
  if (deleted === undefined) return siblings
  const versions = siblings.versions.filter(({ dot, value }) => value === null || !knows(deleted, dot))
  return versions.length === siblings.versions.length ? siblings : { clock: siblings.clock, versions }
}
