import type { SearchNode } from '../state/search-node.ts'
import type { Offer, Pulled } from '../../dht/messages/messages.ts'
import type { Member } from '../../dht/messages/member.ts'
import type { Arc } from '../messages/messages.ts'
import type { CatchUpSource, SearchNodeState } from '../state/state.ts'
import { isEveryoneAt, isSettled } from '../../dht/membership/settle.ts'
import type { Position } from '../../ring/ring.ts'
import { isOwn } from '../../dht/state/contents.ts'
import { settledBy } from '../../dht/replicas/sync.ts'
import { isDoubtful } from '../../dht/membership/doubt.ts'
import { isSuspected } from '../../failure-detection/heartbeats.ts'
import { FILE_KEY_PREFIX } from '../files/version.ts'
import { isWithin, sectionsOf } from './sections.ts'
import { coverOf } from './choose-members.ts'

/**
 * An ordinary search trusts one replica per arc, which is wrong for a node that was stopped, paused or cut off. Such a node
 * first fetches what it missed from enough replicas to have seen every acknowledged write. It uses the storage's own
 * messages for that, and the storage keeps the items that arrive.
 */

export function isUpToDate(node: SearchNode, arcs: readonly Arc[]): boolean {
  const { catchUp } = node.state
  return (catchUp.isDone && !wasAway(node) && !node.rules.wasSkipped(node.state, arcs)) || areEnough(node, [])
}

/** Whether catching up left out any of these arcs. It fetches only those that the node stores in the newest ring. */
export function wasSkipped(state: SearchNodeState, arcs: readonly Arc[]): boolean {
  return state.catchUp.endedDuringChange === true && !ownsAll(state, arcs)
}

/** Whether this node may have deleted its copies of any of these arcs, which a delayed search can still ask for. */
export function hasHandedOver(state: SearchNodeState, arcs: readonly Arc[], keyPrefix: string): boolean {
  const { storage } = state
  return (isSettled(storage) || isEveryoneAt(storage)) && !ownsAll(state, arcs, keyPrefix)
}

function ownsAll({ storage }: SearchNodeState, arcs: readonly Arc[], keyPrefix = FILE_KEY_PREFIX): boolean {
  const { history } = storage
  const owns = (position: Position): boolean => isOwn(storage, position, keyPrefix)
  return arcs.every(
    (arc) => owns(arc[1]) && history.ring.every(({ position }) => !isWithin(position, arc) || owns(position)),
  )
}

/** Runs periodically: notices an absence, and starts or repeats requests. */
export function tendCatchUp(node: SearchNode): void {
  const { state, ctx, dht, options } = node
  const { catchUp, storage } = state
  if (storage.inForce.length === 0) {
    catchUp.inContactMs = ctx.now
    return
  }
  catchUp.endedDuringChange &&= !isSettled(storage)
  const others = othersOf(node)
  const heard = others.filter((member) => isHeard(node, member))
  catchUp.hasQuorum = heard.length === others.length || areEnough(node, heard)
  if (!catchUp.hasQuorum) return
  if (wasAway(node)) Object.assign(catchUp, { isDone: false, sources: new Map() })
  catchUp.inContactMs = ctx.now
  if (catchUp.view !== storage.history.view) Object.assign(catchUp, { view: storage.history.view, sources: new Map() })
  finishIfCovered(node)

  if (catchUp.isDone) return
  for (const member of others) {
    const source = catchUp.sources.get(member.id) ?? {
      member,
      after: '',
      next: null,
      wanted: new Map(),
      isDone: false,
      askedMs: -Infinity,
    }
    catchUp.sources.set(member.id, source)
    // The answer to a pull is large, and repeating it early would only slow a busy replica further.
    const retryMs = Math.max(2 * options.rosterEveryMs, source.wanted.size > 0 ? dht.options.requestTimeoutMs : 0)
    const isDue = !source.isDone && ctx.now - source.askedMs >= retryMs
    // After a ring change the storage may be fetching the same items itself.
    if (isDue && !isDoubtful(dht, member) && storage.sync?.sources.get(member.id)?.isDone !== false)
      request(node, source)
  }
}

/** Advances the catch-up after the embedded DHT has handled a replica's reply. */
export function onCatchUpAnswer(node: SearchNode, message: Offer | Pulled): void {
  const { catchUp, storage } = node.state
  if (catchUp.view !== message.view || storage.history.view !== message.view) return
  const source = catchUp.sources.get(message.by)
  if (source === undefined || source.isDone || source.askedMs === -Infinity) return
  const { wanted } = source
  const before = wanted.size
  if (message.type === 'Offer') {
    if (before > 0 || message.after !== source.after) return
    for (const [position, digest] of message.digests) wanted.set(position, digest)
    source.next = message.isLast ? null : message.digests.at(-1)![0]
  } else {
    for (const position of settledBy(storage, message)) wanted.delete(position)
    if (wanted.size === before) return
  }
  for (const [position, digest] of wanted) if (storage.items.get(position)?.digest === digest) wanted.delete(position)
  if (wanted.size === 0) Object.assign(source, source.next === null ? { isDone: true } : { after: source.next })
  if (source.isDone) finishIfCovered(node)
  else request(node, source)
}

function request({ dht: { state, ctx, options } }: SearchNode, source: CatchUpSource): void {
  const { member, after, wanted } = source
  const header = { view: state.history.view, to: member.id, by: state.identity.id }
  const positions = [...wanted.keys()].slice(0, options.maxItemsPerMessage)
  source.askedMs = ctx.now
  ctx.send(member.uri, wanted.size === 0 ? { type: 'Fetch', ...header, after } : { type: 'Pull', ...header, positions })
}

function finishIfCovered(node: SearchNode): void {
  const { catchUp } = node.state
  if (catchUp.isDone) return
  catchUp.isDone = areEnough(
    node,
    [...catchUp.sources.values()].flatMap(({ member, isDone }) => (isDone ? [member] : [])),
  )
  if (!catchUp.isDone) return
  catchUp.sources.clear()
  catchUp.endedDuringChange = !isSettled(node.state.storage)
}

/** True if these members and this node form a read quorum for every arc that this node stores. */
function areEnough({ dht }: SearchNode, others: readonly Member[]): boolean {
  const self = dht.state.identity.id
  const ids = new Set([self, ...others.map(({ id }) => id)])
  const isCovered = coverOf(dht, true)
  return sectionsOf(dht, FILE_KEY_PREFIX).every(
    ({ members, homes }) => members.every(({ id }) => id !== self) || isCovered(homes, ids),
  )
}

function wasAway({ state, ctx, dht, options }: SearchNode): boolean {
  return ctx.now - state.catchUp.inContactMs > Math.max(dht.options.suspectAfterMs, 3 * options.rosterEveryMs)
}

function isHeard({ ctx, dht }: SearchNode, { id }: Member): boolean {
  return !isSuspected(dht.state.heartbeats, id, ctx.now, dht.options.suspectAfterMs)
}

function othersOf({ state: { storage } }: SearchNode): readonly Member[] {
  const { members, leavers } = storage.history
  return [...members.values(), ...leavers.values()].filter(({ id }) => id !== storage.identity.id)
}
