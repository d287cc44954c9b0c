import { isSuspected } from '../../failure-detection/heartbeats.ts'
import { entriesIn } from '../../merkle/tree.ts'
import type { Position } from '../../ring/ring.ts'
import { isTombstone, valuesOf } from '../../versions/siblings.ts'
import type { Dht } from '../state/dht.ts'
import { isDoubtful } from './doubt.ts'
import { push } from './gossip.ts'
import { nameOf } from '../state/history.ts'
import { isOwn } from '../state/contents.ts'
import { DEGREES, spanAfter } from '../state/item-index.ts'
import { fitting } from '../state/items.ts'
import { shownValue } from '../state/kept-value.ts'
import { readItem } from '../state/long-values.ts'
import { beginJoin, findMember } from './join-and-leave.ts'
import { author, othersOf, selfMember } from './membership.ts'
import type { Member } from '../messages/member.ts'
import type { MembershipEvent } from '../messages/messages.ts'
import { type AdminRequest, type Answer, type ShownEvent, type ShownItem, unavailable } from '../messages/requests.ts'
import type { DhtState } from '../state/state.ts'

const MAX_ITEMS = 1_000
/** A page ends early once it has passed this many tombstones. */
const MAX_TOMBSTONES = 20_000

type ItemsRequest = Extract<AdminRequest, { type: 'ITEMS' }>

/** Handles an administrative request. */
export function administer(dht: Dht, request: Exclude<AdminRequest, { type: 'COPIES' }>): Answer {
  const { state } = dht
  switch (request.type) {
    case 'EVENTS':
      return { status: 200, events: state.history.events.flatMap((event) => shownEvent(state, event)) }
    case 'JOIN':
      return join(dht)
    case 'SHUTDOWN':
      return shutdown(dht)
    case 'ADD':
      return add(dht, request.member)
    case 'REMOVE':
      return remove(dht, request.nodeId)
    case 'ITEMS':
      return shownItems(dht, request)
    case 'RING':
      return shownRing(dht)
  }
}

function join(dht: Dht): Answer {
  const { state } = dht
  const { standing } = state
  if (standing === 'member' || standing === 'joining') return { status: 200 }
  if (standing === 'leaving' || state.items.size > 0) return unavailable('it is still leaving; try again')
  beginJoin(dht)
  return { status: 200 }
}

function shutdown(dht: Dht): Answer {
  const { state } = dht
  const { standing, history } = state
  if (standing === 'joining') return unavailable('this node is still joining; try again')
  if (standing !== 'member') return { status: 200 }
  if (history.members.size < 2) {
    return unavailable('this is the last member, and nobody could take over what it holds: stop its process instead')
  }
  if (!hasQuorumWithoutSelf(dht)) {
    return unavailable(
      'too few of the other members respond to form a quorum: first add a node, or remove the dead ones',
    )
  }
  if (hasStalledJoin(dht)) {
    return unavailable('a new member cannot take over while another is down: first start or remove that one')
  }
  dht.rules.leave(dht)
  return { status: 200 }
}

/** A new member coordinates no request until its ring has settled, so keys could be left without any coordinator. */
function hasStalledJoin({ state, ctx, options }: Dht): boolean {
  const [settled] = state.inForce
  if (settled === undefined) return false
  const others = [...state.history.members.keys()].filter((id) => id !== state.identity.id)
  const hasNewMember = others.some((id) => !settled.members.some((member) => member.id === id))
  return hasNewMember && others.some((id) => isSuspected(state.heartbeats, id, ctx.now, options.suspectAfterMs))
}

/** Every write needs a quorum of the ring that a leave creates, and the leave cannot be taken back. */
function hasQuorumWithoutSelf({ state, ctx, options }: Dht): boolean {
  const remaining = [...state.history.members.keys()].filter((id) => id !== state.identity.id)
  const responding = remaining.filter((id) => !isSuspected(state.heartbeats, id, ctx.now, options.suspectAfterMs))
  return responding.length >= Math.min(remaining.length, state.quorums.writeQuorum)
}

function add(dht: Dht, member: Member): Answer {
  const { state } = dht
  if (state.history.members.has(member.id)) return { status: 200 }
  return announce(dht, 'ADD', member)
}

/** Evicts a suspected member. A live member must leave by itself, since only it can hand over its data. */
function remove(dht: Dht, nodeId: string): Answer {
  const { state, ctx } = dht
  const member = findMember(state, nodeId)
  if (member === undefined) return { status: 404, message: `there is no member ${nodeId}` }
  if (member.id === state.identity.id) return { status: 400, message: 'a node is asked to leave by SHUTDOWN' }
  if (!isSuspected(state.heartbeats, member.id, ctx.now, dht.options.suspectAfterMs)) {
    return { status: 400, message: `${member.name} is alive as far as is known here: ask it to leave by SHUTDOWN` }
  }
  return announce(dht, 'REMOVE', member)
}

function announce(dht: Dht, type: MembershipEvent['type'], member: Member): Answer {
  const { state } = dht
  if (state.standing !== 'member') return unavailable('this node is no member')
  author(dht, [[type, member]])
  push(dht, [...othersOf(state).map(({ uri }) => uri), member.uri])
  return { status: 200 }
}

/** LEAVE and WIDEN events are internal. A departure appears as the REMOVE that follows. */
function shownEvent({ history }: DhtState, { type, timestampMs, member }: MembershipEvent): readonly ShownEvent[] {
  if (type === 'LEAVE' || type === 'WIDEN') return []
  const { id: nodeId, uri, tokens } = member
  const name = nameOf(history, member)
  return [{ timestamp: Math.floor(timestampMs), type, nodeId, name, uri, tokens: tokens.map((value) => ({ value })) }]
}

/** Returns a page of this node's items, omitting tombstones. */
function shownItems(dht: Dht, request: ItemsRequest): Answer {
  const { state, options } = dht
  const { after = '', limit = MAX_ITEMS, cut } = request
  const pageSize = Math.max(1, Math.min(limit, MAX_ITEMS))
  const { positions, stoppedAt } = livePositions(state, after, pageSize + 1)
  const first = positions.slice(0, pageSize).map((position) => state.items.get(position)!)
  const present = cut === undefined ? fitting(first, options.maxBytesPerMessage) : first
  const items = present.map(({ key, siblings }, place): ShownItem => {
    const position = positions[place]!
    // Read large values from disk only if they are requested in full.
    const shown = cut === undefined ? (readItem(dht, position) ?? siblings) : siblings
    const values = valuesOf(shown).map((value) => shownValue(value, cut))
    return { position, key: shownValue(key, cut), values, isStray: !isOwn(state, position, key) }
  })
  const next = positions.length > items.length ? items.at(-1)!.position : stoppedAt
  return { status: 200, items, ...(next === undefined ? {} : { next }) }
}

/** Finds up to `count` items that are no tombstones. `stoppedAt` is set if it has given up before the last item. */
function livePositions(
  { items, index }: DhtState,
  after: Position,
  count: number,
): { readonly positions: readonly Position[]; readonly stoppedAt?: Position } {
  const positions: Position[] = []
  let tombstones = 0
  for (const [position] of entriesIn(index.all, spanAfter(after))) {
    if (!isTombstone(items.get(position)!.siblings)) positions.push(position)
    else if (++tombstones === MAX_TOMBSTONES) return { positions, stoppedAt: position }
    if (positions.length === count) break
  }
  return { positions }
}

function shownRing(dht: Dht): Answer {
  const { state } = dht
  const self = selfMember(dht).id
  const members = [...state.history.members.values()].map(({ id, name, uri, tokens }) => ({
    nodeId: id,
    name,
    uri,
    tokens,
    isSuspected: id !== self && isDoubtful(dht, { id, uri }),
    isSelf: id === self,
  }))
  const held = Array.from({ length: DEGREES }, (_, degree) => state.index.liveByDegree.get(degree) ?? 0)
  return { status: 200, members, held }
}
