import type { NodeId } from '../../../sim/machine/machine.ts'
import { extended } from '../../../sim/machine/records.ts'
import { suspect } from '../../failure-detection/heartbeats.ts'
import { ownersAt, type Position } from '../../ring/ring.ts'
import { answerTo } from '../state/answer.ts'
import type { Dht } from '../state/dht.ts'
import { isDoubtful } from '../membership/doubt.ts'
import { sendSyn } from '../membership/gossip.ts'
import { othersOf } from '../membership/membership.ts'
import { positionOf } from '../state/items.ts'
import type { Member } from '../messages/member.ts'
import type { Forward, Forwarded } from '../messages/messages.ts'
import { beginRead } from './read.ts'
import { type KeyRequest, sizeRefusal, unavailable } from '../messages/requests.ts'
import type { Asker, DhtContext, Forwarding } from '../state/state.ts'
import { beginWrite } from './begin-write.ts'

/** Who coordinates a request is waited for as long as this part of its time, and then the next replica is asked as well. */
const PATIENCE = 0.2

/**
 * Any node takes any request. The key's owner, or the next replica where it is suspected, coordinates it; any other
 * node knows the whole ring, and passes it straight on (Dynamo's zero-hop routing, section 2.3).
 */
export function onKeyRequest(dht: Dht, asker: Asker, request: KeyRequest, hops: number): void {
  const { state, ctx } = dht
  const refusal = sizeRefusal(request, dht.options.maxBytes)
  if (refusal !== undefined) {
    answerTo(ctx, asker, refusal)
    return
  }
  const coordinator = coordinatorFor(dht, request, hops)
  if (coordinator === undefined) answerTo(ctx, asker, unavailable('this node is not part of a ring, or not yet'))
  else if (coordinator.id === state.identity.id) coordinate(dht, asker, request)
  else if (dht.rules.mayForward(hops)) {
    const id = state.nextId++
    const forwarding: Forwarding = { id, asker, request, hops: hops + 1, asked: [], to: coordinator.uri }
    state.forwards.set(id, forwarding)
    state.tally.forwarded++
    passOn(dht, forwarding, coordinator)
  } else {
    // Whoever passed it on sees another ring: both learn, and the client asks again.
    sendSyn(dht, asker.node)
    answerTo(ctx, asker, unavailable('the nodes do not agree on whose key this is; try again'))
  }
}

/** Once, as nodes that see different rings could send a request round for ever. */
export function mayForward(hops: number): boolean {
  return hops === 0
}

/** The first replica that nobody doubts and that was not asked yet; or else the first that was not asked. */
function coordinatorFor(
  dht: Dht,
  { type, key }: KeyRequest,
  hops: number,
  asked: readonly string[] = [],
): Member | undefined {
  const { state } = dht
  const { history, identity, inForce } = state
  const ids = candidatesFor(dht, positionOf(key))
  // One that has joined, and has not yet heard that everyone knows, keeps keys but coordinates nothing.
  const able = ids.filter((id) => (id !== identity.id || inForce.length > 0) && !asked.includes(id))
  // Whoever it was forwarded to coordinates it if it can: the other suspects the owner, perhaps.
  const isTaken = hops > 0 || (type === 'GET' && dht.options.readsAt === 'any replica')
  if (isTaken && able.includes(identity.id)) return history.members.get(identity.id)
  const members = able.map((id) => history.members.get(id)!)
  return members.find((member) => member.id === identity.id || !isDoubtful(dht, member)) ?? members[0]
}

/**
 * The owners of a key, in the order in which they are asked. While a member is down no ring settles, so those that have
 * joined since cannot coordinate, for however long that lasts: they come last, behind the owners in the settled ring,
 * which still keep the key.
 */
function candidatesFor(dht: Dht, position: Position): readonly string[] {
  const { state } = dht
  const { history, inForce, quorums } = state
  const owners = ownersAt(history.ring, position, quorums.replicas)
  const [settled] = inForce
  if (settled === undefined || settled.view === history.view) return owners
  const old = owners.filter((id) => settled.members.some((member) => member.id === id))
  if (old.length === owners.length || !othersOf(state).some((member) => isDoubtful(dht, member))) return owners
  const former = ownersAt(settled.ring, position, quorums.replicas).filter((id) => history.members.has(id))
  return [...new Set([...old, ...former, ...owners])]
}

function coordinate(dht: Dht, asker: Asker, request: KeyRequest): void {
  if (request.type === 'GET') beginRead(dht, asker, request.key)
  else beginWrite(dht, asker, request)
}

function passOn(dht: Dht, forwarding: Forwarding, to: Member): void {
  const { ctx } = dht
  const { id, request, hops, asked } = forwarding
  asked.push(to.id)
  forwarding.to = to.uri
  ctx.note('forwarding', { request: request.type, key: shown(request.key), to: `${to.name}[${to.uri}]` })
  ctx.send(to.uri, { type: 'Forward', id, request, hops })
  arm(ctx, forwarding, dht.options.requestTimeoutMs * PATIENCE)
}

/** As much of a key as fits a line. */
function shown(key: string): string {
  return key.length > 80 ? `${key.slice(0, 80)}…` : key
}

function arm(ctx: DhtContext, { id, asker }: Forwarding, waitMs: number): void {
  // Not in no time: what is left may be rounded to nothing just before it is nothing.
  ctx.setTimer({ type: 'forward', id }, Math.max(1, Math.min(waitMs, asker.untilMs - ctx.now)))
}

/**
 * Whoever was to coordinate is gone, or takes long: the next replica is asked, and the first answer counts. A write may
 * then be carried out by both, and its client is told so.
 */
function passOnAgain(dht: Dht, forwarding: Forwarding): void {
  const { state, ctx } = dht
  const { id, request, asked, hops } = forwarding
  const next = coordinatorFor(dht, request, hops - 1, asked)
  if (next === undefined) {
    arm(ctx, forwarding, Infinity)
  } else if (next.id === state.identity.id) {
    end(dht, id)
    coordinate(dht, repeated(forwarding), request)
  } else passOn(dht, forwarding, next)
}

function repeated({ asker, asked }: Forwarding): Asker {
  return extended(asker, { repeats: asked.length })
}

export function onForward(dht: Dht, from: NodeId, message: Forward): void {
  const { id, request, hops } = message
  const asker: Asker = extended(askerOf(dht, from, id), { isForwarded: true })
  if (request.type === 'GET' || request.type === 'PUT' || request.type === 'DELETE') {
    onKeyRequest(dht, asker, request, hops)
  }
}

/** A client who asks now. */
export function askerOf(dht: Dht, node: NodeId, id: number): Asker {
  const { ctx, options } = dht
  return { node, id, isForwarded: false, untilMs: ctx.now + options.requestTimeoutMs, repeats: 0 }
}

export function onForwarded(dht: Dht, from: NodeId, { id, answer }: Forwarded): void {
  const { state, ctx } = dht
  const forwarding = state.forwards.get(id)
  if (forwarding === undefined) return
  // Another has been asked since, and may do better.
  const last = state.history.members.get(forwarding.asked.at(-1)!)
  const isAwaited = forwarding.to !== from && last !== undefined && !isDoubtful(dht, last)
  if (answer.status === 503 && isAwaited) return
  end(dht, id)
  answerTo(ctx, extended(forwarding.asker, { repeats: forwarding.asked.length - 1 }), answer)
}

export function onForwardTimer(dht: Dht, id: number): void {
  const { state, ctx } = dht
  const forwarding = state.forwards.get(id)
  if (forwarding === undefined) return
  if (ctx.now >= forwarding.asker.untilMs) {
    // Nobody knows what became of it.
    end(dht, id)
    answerTo(ctx, forwarding.asker, unavailable('the nodes that keep the key did not answer in time'))
    return
  }
  suspect(state.heartbeats, forwarding.asked.at(-1)!)
  passOnAgain(dht, forwarding)
}

/** What was passed on to a node that is cut off goes to the next. */
export function onSevered(dht: Dht, peer: NodeId): void {
  const { state } = dht
  for (const forwarding of Array.from(state.forwards.values())) {
    if (forwarding.to === peer) passOnAgain(dht, forwarding)
  }
}

function end({ state, ctx }: Dht, id: number): void {
  state.forwards.delete(id)
  ctx.cancelTimer({ type: 'forward', id })
}
