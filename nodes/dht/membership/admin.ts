import { isSuspected } from '../../failure-detection/heartbeats.ts'
import { comparePositions } from '../../ring/ring.ts'
import { isTombstone, valuesOf } from '../../versions/siblings.ts'
import type { Dht } from '../state/dht.ts'
import { isDoubtful } from './doubt.ts'
import { push } from './gossip.ts'
import { nameOf } from '../state/history.ts'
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

type ItemsRequest = Extract<AdminRequest, { type: 'ITEMS' }>

/** The number of histogram buckets: one per degree of the ring. */
const PARTS = 360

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
  const positions = [...state.items]
    .flatMap(([position, { siblings }]) => (position > after && !isTombstone(siblings) ? [position] : []))
    .sort(comparePositions)
  const pageSize = Math.max(1, Math.min(limit, MAX_ITEMS))
  const first = positions.slice(0, pageSize).map((position) => state.items.get(position)!)
  const present = cut === undefined ? fitting(first, options.maxBytesPerMessage) : first
  const items = present.map(({ key, siblings }, place): ShownItem => {
    const position = positions[place]!
    // Read large values from disk only if they are requested in full.
    const shown = cut === undefined ? (readItem(dht, position) ?? siblings) : siblings
    const values = valuesOf(shown).map((value) => shownValue(value, cut))
    return { position, key: shownValue(key, cut), values, isStray: state.strays.has(position) }
  })
  return { status: 200, items, ...(positions.length > items.length ? { next: items.at(-1)!.position } : {}) }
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
  return { status: 200, members, held: heldByPart(state) }
}

/** Counts the items in each degree of the ring, excluding tombstones. */
function heldByPart({ items }: DhtState): readonly number[] {
  const held = Array.from({ length: PARTS }, () => 0)
  for (const [position, { siblings }] of items) {
    if (!isTombstone(siblings)) held[Math.floor((Number.parseInt(position.slice(0, 8), 16) / 0x100000000) * PARTS)]!++
  }
  return held
}
