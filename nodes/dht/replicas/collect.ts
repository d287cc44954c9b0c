import type { NodeId } from '../../../sim/machine/machine.ts'
import { ownersAt } from '../../ring/ring.ts'
import { isTombstone } from '../../versions/siblings.ts'
import { dropTombstone, siblingsAt } from '../state/contents.ts'
import type { Dht } from '../state/dht.ts'
import type { Collect, Collectable } from '../messages/messages.ts'
import { isEveryoneAt, isSettled } from '../membership/settle.ts'
import type { DhtState } from '../state/state.ts'
import { rememberCollected } from '../state/collected.ts'

/** The maximum number of tombstones processed per call. */
const MAX_AT_ONCE = 50

/**
 * Collects tombstones. A tombstone stops a stale copy from resurrecting the value, so it can go only when no such copy
 * is stored or in flight: it must be older than `collectAfterMs`, and every member must confirm that it has the same
 * tombstone or nothing. The key's owner coordinates. If some replica misses the decision, anti-entropy restores the
 * tombstone and it is collected again later.
 */
export function collect(dht: Dht): void {
  const { state, ctx } = dht
  const { items, deletions, history, identity, standing } = state
  noticeDeletions(dht)
  if (standing !== 'member' || !isSettled(state) || !isEveryoneAt(state)) return
  let looked = 0
  for (const [position, { digest, sinceMs, agreed }] of deletions) {
    if (ctx.now - sinceMs < dht.options.collectAfterMs) continue
    if (ownersAt(history.ring, position, 1)[0] !== identity.id || ++looked > MAX_AT_ONCE) continue
    agreed.add(identity.id)
    const { view } = history
    const isAgreed = [...history.members.keys()].every((id) => agreed.has(id))
    for (const { id: to, uri } of history.members.values()) {
      if (to === identity.id || (!isAgreed && agreed.has(to))) continue
      ctx.send(uri, { type: 'Collect', view, to, by: identity.id, position, digest, isAgreed })
    }
    if (!isAgreed || items.get(position)?.digest !== digest) continue
    forget(dht, position)
  }
}

/** Updates `deletions` to match the stored tombstones, recording when each was first seen. */
function noticeDeletions(dht: Dht): void {
  const { ctx } = dht
  const { items, deletions } = dht.state
  for (const [position, { digest }] of deletions) {
    if (items.get(position)?.digest !== digest) deletions.delete(position)
  }
  for (const [position, { digest, siblings }] of items) {
    if (!deletions.has(position) && isTombstone(siblings)) {
      deletions.set(position, { digest, sinceMs: ctx.now, agreed: new Set() })
    }
  }
}

function forget(dht: Dht, position: string): void {
  const { state } = dht
  rememberCollected(state.collected, position, siblingsAt(state, position).clock, dht.options.maxCollectedKeys)
  dropTombstone(dht, position)
  state.deletions.delete(position)
  state.tally.collected++
}

export function onCollect(dht: Dht, from: NodeId, message: Collect): void {
  const { state, ctx } = dht
  const { view, by, position, digest, isAgreed } = message
  const item = state.items.get(position)
  if (item !== undefined && item.digest !== digest) return
  if (!isAgreed) ctx.send(from, { type: 'Collectable', view, to: by, by: state.identity.id, position, digest })
  else if (item !== undefined) forget(dht, position)
}

export function onCollectable(state: DhtState, { by, position, digest }: Collectable): void {
  const deletion = state.deletions.get(position)
  if (deletion?.digest === digest) deletion.agreed.add(by)
}
