/** Decides which node executes a read or a write. */
import type { NodeId } from '../../../sim/machine/machine.ts'
import { extended } from '../../../sim/machine/records.ts'
import { suspect } from '../../failure-detection/heartbeats.ts'
import { sendSyn } from '../membership/gossip.ts'
import type { Forward } from '../messages/messages.ts'
import { type KeyRequest, sizeRefusal, unavailable } from '../messages/requests.ts'
import { answerTo } from '../state/answer.ts'
import type { Dht } from '../state/dht.ts'
import type { Asker, Forwarding } from '../state/state.ts'
import { overloadRefusal } from './admission.ts'
import { coordinatorFor } from './coordinators.ts'
import { armForward, endForward, forward, forwardTo, giveUpForward } from './forward.ts'
import { prepareWrite } from './prepare-write.ts'
import { beginRead } from './read.ts'

/**
 * Handles a read or write on any node. Every node knows the whole ring and forwards directly to a replica (Dynamo's
 * zero-hop routing, section 2.3). A read goes to the key's owner, or to the next replica if the owner is suspected.
 */
export function onKeyRequest(dht: Dht, asker: Asker, request: KeyRequest, hops: number): void {
  const { state, ctx } = dht
  const refusal = sizeRefusal(request, dht.options.maxBytes) ?? overloadRefusal(dht, request)
  if (refusal !== undefined) {
    answerTo(ctx, asker, refusal)
    return
  }
  const canAskReplicas = state.standing === 'member' && state.inForce.length > 0
  if (request.type !== 'GET' && hops === 0 && canAskReplicas && !dht.rules.mayRepeat(request)) {
    prepareWrite(dht, asker, request)
    return
  }
  const coordinator = coordinatorFor(dht, request, hops)
  if (coordinator === undefined) answerTo(ctx, asker, unavailable('this node is not part of a ring, or not yet'))
  else if (coordinator.id === state.identity.id) coordinate(dht, asker, request)
  else if (dht.rules.mayForward(hops)) forward(dht, asker, request, coordinator, hops)
  else {
    // The forwarder has a different view. Gossip with it, and let the client retry.
    sendSyn(dht, asker.node)
    answerTo(ctx, asker, unavailable('the nodes do not agree on whose key this is; try again'))
  }
}

/** A request is forwarded only once, because nodes with different views could otherwise loop forever. */
export function mayForward(hops: number): boolean {
  return hops === 0
}

/** Only a read may go to a second coordinator while the first may still execute it. */
export function mayRepeat({ type }: KeyRequest): boolean {
  return type === 'GET'
}

function coordinate(dht: Dht, asker: Asker, request: KeyRequest): void {
  if (request.type === 'GET') beginRead(dht, asker, request.key)
  else prepareWrite(dht, asker, request)
}

/** Tries the next replica when the coordinator of a read is down or slow. The first reply wins. */
function failOver(dht: Dht, forwarding: Forwarding): void {
  const { state, ctx } = dht
  const { id, asker, request, asked, hops } = forwarding
  const next = coordinatorFor(dht, request, hops - 1, asked)
  if (next === undefined) {
    armForward(ctx, forwarding, Infinity)
  } else if (next.id === state.identity.id) {
    endForward(dht, id)
    coordinate(dht, asker, request)
  } else forwardTo(dht, forwarding, next)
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
  return { node, id, isForwarded: false, untilMs: ctx.now + options.requestTimeoutMs }
}

export function onForwardTimer(dht: Dht, id: number): void {
  const { state, ctx } = dht
  const forwarding = state.forwards.get(id)
  if (forwarding === undefined) return
  if (ctx.now >= forwarding.asker.untilMs) {
    giveUpForward(dht, forwarding, 'the nodes that keep the key did not answer in time')
    return
  }
  if (dht.rules.mayRepeat(forwarding.request)) {
    suspect(state.heartbeats, forwarding.asked.at(-1)!)
    failOver(dht, forwarding)
  } else armForward(ctx, forwarding, Infinity)
}

/** Retries the reads, and ends the writes, that were forwarded to a peer whose connection has broken. */
export function onSevered(dht: Dht, peer: NodeId): void {
  const { state } = dht
  for (const forwarding of Array.from(state.forwards.values())) {
    if (forwarding.to !== peer) continue
    if (dht.rules.mayRepeat(forwarding.request)) failOver(dht, forwarding)
    else giveUpForward(dht, forwarding, 'the connection to the node that keeps the key broke')
  }
}
