import type { NodeId } from '../../../sim/machine/machine.ts'
import { extended } from '../../../sim/machine/records.ts'
import { suspect } from '../../failure-detection/heartbeats.ts'
import { ownersAt } from '../../ring/ring.ts'
import { answerTo } from '../state/answer.ts'
import { replicaCount } from '../state/contents.ts'
import type { Dht } from '../state/dht.ts'
import { isDoubtful } from '../membership/doubt.ts'
import { sendSyn } from '../membership/gossip.ts'
import { othersOf } from '../membership/membership.ts'
import { positionOf } from '../state/items.ts'
import type { Member } from '../messages/member.ts'
import type { Forward, Forwarded } from '../messages/messages.ts'
import { wideQuorums } from '../messages/wide-keys.ts'
import { beginRead } from './read.ts'
import { type KeyRequest, sizeRefusal, unavailable } from '../messages/requests.ts'
import type { Asker, DhtContext, Forwarding } from '../state/state.ts'
import { beginWrite } from './begin-write.ts'

/** The fraction of the request timeout after which the next coordinator is also tried. */
const FAILOVER_FRACTION = 0.2

/**
 * Handles a read or write on any node. The coordinator is the key's owner, or the next replica if the owner is
 * suspected. Every node knows the whole ring and forwards directly to it (Dynamo's zero-hop routing, section 2.3).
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
    forwardTo(dht, forwarding, coordinator)
  } else {
    // The forwarder has a different view. Gossip with it, and let the client retry.
    sendSyn(dht, asker.node)
    answerTo(ctx, asker, unavailable('the nodes do not agree on whose key this is; try again'))
  }
}

/** A request is forwarded only once, because nodes with different views could otherwise loop forever. */
export function mayForward(hops: number): boolean {
  return hops === 0
}

/** Picks the first untried replica, preferring those that are not suspected. */
function coordinatorFor(
  dht: Dht,
  { type, key }: KeyRequest,
  hops: number,
  asked: readonly string[] = [],
): Member | undefined {
  const { state } = dht
  const { history, identity, inForce } = state
  const ids = candidatesFor(dht, key)
  // A new member stores keys but cannot coordinate until a ring that includes it has settled.
  const eligible = ids.filter((id) => (id !== identity.id || inForce.length > 0) && !asked.includes(id))
  // Coordinate a forwarded request here if possible, since the forwarder may suspect the owner.
  const isTaken = hops > 0 || (type === 'GET' && dht.options.readsAt === 'any replica')
  if (isTaken && eligible.includes(identity.id)) return history.members.get(identity.id)
  const members = eligible.map((id) => history.members.get(id)!)
  return members.find((member) => member.id === identity.id || !isDoubtful(dht, member)) ?? members[0]
}

/**
 * Returns a key's possible coordinators in order of preference. While a member is down, no ring settles and new members
 * cannot coordinate. They then come after the replicas of the last settled ring, which still have the key.
 */
function candidatesFor(dht: Dht, key: string): readonly string[] {
  const { state } = dht
  const { history, inForce, quorums } = state
  const position = positionOf(key)
  const owners = ownersAt(history.ring, position, replicaCount(state, key))
  const [settled] = inForce
  if (settled === undefined || settled.view === history.view) return owners
  const old = owners.filter((id) => settled.members.some((member) => member.id === id))
  if (old.length === owners.length || !othersOf(state).some((member) => isDoubtful(dht, member))) return owners
  const { replicas } = wideQuorums(quorums, settled.wideKeys, settled.members.length, key) ?? quorums
  const former = ownersAt(settled.ring, position, replicas).filter((id) => history.members.has(id))
  return [...new Set([...old, ...former, ...owners])]
}

function coordinate(dht: Dht, asker: Asker, request: KeyRequest): void {
  if (request.type === 'GET') beginRead(dht, asker, request.key)
  else beginWrite(dht, asker, request)
}

function forwardTo(dht: Dht, forwarding: Forwarding, to: Member): void {
  const { ctx } = dht
  const { id, request, hops, asked } = forwarding
  asked.push(to.id)
  forwarding.to = to.uri
  ctx.note('forwarding', { request: request.type, key: truncateKey(request.key), to: `${to.name}[${to.uri}]` })
  ctx.send(to.uri, { type: 'Forward', id, request, hops })
  arm(ctx, forwarding, dht.options.requestTimeoutMs * FAILOVER_FRACTION)
}

/** Truncates a key for the trace. */
function truncateKey(key: string): string {
  return key.length > 80 ? `${key.slice(0, 80)}…` : key
}

function arm(ctx: DhtContext, { id, asker }: Forwarding, waitMs: number): void {
  // Wait at least 1 ms, because a tiny remainder could round to zero and fire before the deadline.
  ctx.setTimer({ type: 'forward', id }, Math.max(1, Math.min(waitMs, asker.untilMs - ctx.now)))
}

/**
 * Tries the next replica when the coordinator is down or slow. The first reply wins. Both may execute a write, which
 * the response reports in `repeats`.
 */
function failOver(dht: Dht, forwarding: Forwarding): void {
  const { state, ctx } = dht
  const { id, request, asked, hops } = forwarding
  const next = coordinatorFor(dht, request, hops - 1, asked)
  if (next === undefined) {
    arm(ctx, forwarding, Infinity)
  } else if (next.id === state.identity.id) {
    end(dht, id)
    coordinate(dht, repeated(forwarding), request)
  } else forwardTo(dht, forwarding, next)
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

/** Creates the reply address and deadline for a request that has just arrived. */
export function askerOf(dht: Dht, node: NodeId, id: number): Asker {
  const { ctx, options } = dht
  return { node, id, isForwarded: false, untilMs: ctx.now + options.requestTimeoutMs, repeats: 0 }
}

export function onForwarded(dht: Dht, from: NodeId, { id, answer }: Forwarded): void {
  const { state, ctx } = dht
  const forwarding = state.forwards.get(id)
  if (forwarding === undefined) return
  // Ignore a 503 from an earlier coordinator while a later one may still succeed.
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
    // The deadline has passed, and the outcome is unknown.
    end(dht, id)
    answerTo(ctx, forwarding.asker, unavailable('the nodes that keep the key did not answer in time'))
    return
  }
  suspect(state.heartbeats, forwarding.asked.at(-1)!)
  failOver(dht, forwarding)
}

/** Retries the requests that were forwarded to a peer whose connection has broken. */
export function onSevered(dht: Dht, peer: NodeId): void {
  const { state } = dht
  for (const forwarding of Array.from(state.forwards.values())) {
    if (forwarding.to === peer) failOver(dht, forwarding)
  }
}

function end({ state, ctx }: Dht, id: number): void {
  state.forwards.delete(id)
  ctx.cancelTimer({ type: 'forward', id })
}
