import type { NodeId } from '../../../sim/machine/machine.ts'
import { onCollect, onCollectable } from './collect.ts'
import { isOwn, keep, siblingsAt } from '../state/contents.ts'
import type { Dht } from '../state/dht.ts'
import { sendSyn } from '../membership/gossip.ts'
import { onHandover } from './handover.ts'
import { positionOf } from '../state/items.ts'
import type {
  Collect,
  Collectable,
  Compare,
  Fetch,
  Handover,
  Pull,
  Read,
  ReadClock,
  Shorten,
  Shortenable,
  Store,
} from '../messages/messages.ts'
import { waitsForSync, whenDurable } from '../requests/group-commit.ts'
import { onCompare } from './repair.ts'
import { readItem } from '../state/long-values.ts'
import { onShorten, onShortenable } from './shorten.ts'
import { onFetch, onPull } from './sync.ts'

/**
 * Handles a replica request. If the views differ, this node's keys may have moved or not yet arrived, so it ignores the
 * request and starts a gossip exchange. The sender retries once the views agree.
 */
export function onContents(
  dht: Dht,
  from: NodeId,
  message: Store | Read | ReadClock | Fetch | Pull | Handover | Compare | Collect | Collectable | Shorten | Shortenable,
): void {
  const isChange = message.type === 'Store' || message.type === 'Handover'
  if (isChange && waitsForSync(dht, { kind: 'told', from, message })) return
  const { state } = dht
  if (!dht.rules.isSameView(message.view, state.history.view)) {
    state.tally.refusedViews++
    sendSyn(dht, from)
    return
  }
  // The request may be for this node's former identity, from before a disk loss.
  if (message.to !== state.identity.id) return
  switch (message.type) {
    case 'Store':
      onStore(dht, from, message)
      break
    case 'Read':
      onRead(dht, from, message)
      break
    case 'ReadClock':
      onReadClock(dht, from, message)
      break
    case 'Fetch':
      onFetch(dht, from, message)
      break
    case 'Pull':
      onPull(dht, from, message)
      break
    case 'Handover':
      onHandover(dht, from, message)
      break
    case 'Compare':
      onCompare(dht, from, message)
      break
    case 'Collect':
      onCollect(dht, from, message)
      break
    case 'Collectable':
      onCollectable(state, message)
      break
    case 'Shorten':
      onShorten(dht, from, message)
      break
    case 'Shortenable':
      onShortenable(state, message)
      break
  }
}

function onStore(dht: Dht, from: NodeId, { id, view, item, standInFor }: Store): void {
  const { state, ctx } = dht
  // A removed node accepts no writes, because no read would find them.
  if (state.standing !== 'member' && state.standing !== 'leaving') return
  const { news, areAll } = keep(dht, [item])
  if (!areAll) return
  if (news > 0 && standInFor !== null) {
    if (!isOwn(state, positionOf(item.key), item.key)) state.tally.standIns++
    ctx.note('stands in', { for: state.history.members.get(standInFor)?.name ?? standInFor })
  }
  whenDurable(dht, { kind: 'answer', to: from, message: { type: 'Stored', id, view, by: state.identity.id } })
}

/** A node with a corrupt value does not reply, since an empty reply would claim that the key is absent. */
function onRead(dht: Dht, from: NodeId, { id, view, key }: Read): void {
  const { state, ctx } = dht
  const siblings = readItem(dht, positionOf(key))
  if (siblings !== undefined) ctx.send(from, { type: 'Found', id, view, by: state.identity.id, siblings })
}

function onReadClock({ state, ctx }: Dht, from: NodeId, { id, view, key }: ReadClock): void {
  const { clock } = siblingsAt(state, positionOf(key))
  ctx.send(from, { type: 'ClockFound', id, view, by: state.identity.id, clock })
}
