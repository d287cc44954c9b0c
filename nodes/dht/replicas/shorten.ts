/**
 * Shortens long clocks under the same conditions under which tombstones are collected. Any node that has one proposes
 * the writers that were old `collectAfterMs` ago, so a key need not be idle. A node that misses the decision still has
 * the long clock, and proposes it itself.
 */
import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Position } from '../../ring/ring.ts'
import { type Clock, knows } from '../../versions/clock.ts'
import { isEqual } from '../../versions/siblings.ts'
import type { Shorten, Shortenable } from '../messages/messages.ts'
import { rememberCollected, withoutDeleted } from '../state/collected.ts'
import { noteChange } from '../state/compaction.ts'
import { replace, siblingsAt } from '../state/contents.ts'
import type { Dht } from '../state/dht.ts'
import { withoutOldWriters } from '../state/old-writers.ts'
import { recordOldWriters } from '../state/persistence.ts'
import { watchClock } from '../state/set-item.ts'
import { MAX_AT_ONCE } from '../state/proposals.ts'
import type { DhtState } from '../state/state.ts'
import { isOldEnough, mayForget, nextStep } from './retention.ts'

export function shortenClocks(dht: Dht): void {
  const { state, ctx } = dht
  const { longClocks, items, history, identity } = state
  if (longClocks.size === 0 || !mayForget(dht)) return
  for (const [position, longClock] of longClocks.entries().take(Math.min(longClocks.size, MAX_AT_ONCE))) {
    const { id, writers, sinceMs } = longClock
    if (!isOldEnough(dht, sinceMs)) return
    if (!items.has(position)) {
      longClocks.delete(position)
      continue
    }
    const { isAgreed, receivers } = nextStep(dht, longClock)
    const proposal = { id, view: history.view, by: identity.id, position, writers, isAgreed }
    for (const { id: to, uri } of receivers) ctx.send(uri, { type: 'Shorten', to, ...proposal })
    if (isAgreed) forgetWriters(dht, position, writers)
  }
}

export function onShorten(dht: Dht, from: NodeId, { id, view, by, position, writers, isAgreed }: Shorten): void {
  const { state, ctx } = dht
  if (isAgreed) forgetWriters(dht, position, writers)
  else if (!holdsReplaced(state, position, writers))
    ctx.send(from, { type: 'Shortenable', id, view, to: by, by: state.identity.id, position })
}

/** Whether this node still has a version that these entries of a clock have replaced. */
function holdsReplaced(state: DhtState, position: Position, writers: Clock): boolean {
  return siblingsAt(state, position).versions.some(({ dot }) => knows(writers, dot))
}

export function onShortenable(state: DhtState, { id, by, position }: Shortenable): void {
  const longClock = state.longClocks.get(position)
  if (longClock?.id === id) longClock.agreed.add(by)
}

function forgetWriters(dht: Dht, position: Position, writers: Clock): void {
  const { state, ctx, options } = dht
  const item = state.items.get(position)
  if (item === undefined) return
  // A clock cannot be shortened without remembering at least this key.
  rememberCollected(state.collected, position, writers, Math.max(1, options.maxCollectedKeys))
  recordOldWriters(state, ctx.disk, position, writers)
  noteChange(state, position)
  state.longClocks.delete(position)
  state.tally.shortened++
  const siblings = withoutOldWriters(dht, position, withoutDeleted(state.collected, position, item.siblings))
  if (isEqual(siblings, item.siblings)) watchClock(dht, position, siblings)
  else replace(dht, item.key, siblings)
}
