import type { NodeId } from '../../../sim/machine/machine.ts'
import { ownersAt, type Position } from '../../ring/ring.ts'
import { siblingsAt } from '../state/contents.ts'
import type { Dht } from '../state/dht.ts'
import type { Collect, Collectable } from '../messages/messages.ts'
import type { Deletion, DhtState } from '../state/state.ts'
import { rememberCollected } from '../state/collected.ts'
import { MAX_AT_ONCE } from '../state/proposals.ts'
import { isOldEnough, mayForget, nextStep } from './retention.ts'

/**
 * Collects tombstones. A tombstone stops a stale copy from resurrecting the value, so it can go only when no such copy
 * is stored or in flight: it must be older than `collectAfterMs`, and every member must confirm that it has the same
 * tombstone or nothing. The key's owner coordinates. If some replica misses the decision, anti-entropy restores the
 * tombstone and it is collected again later.
 */
export function collect(dht: Dht): void {
  const { state, ctx } = dht
  const { items, deletions, history, identity } = state
  if (deletions.size === 0) return
  const isRingReady = mayForget(dht)
  for (const [position, deletion] of deletions.entries().take(Math.min(deletions.size, MAX_AT_ONCE))) {
    if (items.get(position)?.digest !== deletion.digest) deletions.delete(position)
    else if (!isRingReady || !isOldEnough(dht, deletion.sinceMs)) return
    else if (ownersAt(history.ring, position, 1)[0] === identity.id) propose(dht, position, deletion)
    else {
      // Makes way for this node's own tombstones. It may still become the owner of this one.
      deletions.delete(position)
      deletions.set(position, { digest: deletion.digest, sinceMs: ctx.now, agreed: new Set() })
    }
  }
}

function propose(dht: Dht, position: Position, deletion: Deletion): void {
  const { history, identity } = dht.state
  const { isAgreed, receivers } = nextStep(dht, deletion)
  const proposal = { view: history.view, by: identity.id, position, digest: deletion.digest, isAgreed }
  for (const { id: to, uri } of receivers) dht.ctx.send(uri, { type: 'Collect', to, ...proposal })
  if (isAgreed) forget(dht, position)
}

function forget(dht: Dht, position: Position): void {
  const { state } = dht
  rememberCollected(state.collected, position, siblingsAt(state, position).clock, dht.options.maxCollectedKeys)
  dht.rules.dropTombstone(dht, position)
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
