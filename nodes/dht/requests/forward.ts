import type { NodeId } from '../../../sim/machine/machine.ts'
import { answerTo } from '../state/answer.ts'
import type { Dht } from '../state/dht.ts'
import { isDoubtful } from '../membership/doubt.ts'
import type { Member } from '../messages/member.ts'
import type { Forwarded } from '../messages/messages.ts'
import { type Answer, type KeyRequest, unavailable, unknownOutcome } from '../messages/requests.ts'
import type { Asker, DhtContext, Forwarding } from '../state/state.ts'
import { bytesMovedBy } from './admission.ts'

/** The fraction of the request timeout after which a read also tries the next coordinator. */
const FAILOVER_FRACTION = 0.2

/** Passes a request on to its coordinator, and relays the answer. `hops` counts the nodes that passed it here. */
export function forward(dht: Dht, asker: Asker, request: KeyRequest, coordinator: Member, hops: number): void {
  const { state } = dht
  const id = state.nextId++
  const bytes = bytesMovedBy(dht, request)
  const forwarding: Forwarding = { id, asker, request, bytes, hops: hops + 1, asked: [], to: coordinator.uri }
  state.forwards.set(id, forwarding)
  state.tally.forwarded++
  forwardTo(dht, forwarding, coordinator)
}

export function forwardTo(dht: Dht, forwarding: Forwarding, to: Member): void {
  const { ctx } = dht
  const { id, request, hops, asked } = forwarding
  asked.push(to.id)
  forwarding.to = to.uri
  ctx.note('forwarding', { request: request.type, key: truncateKey(request.key), to: `${to.name}[${to.uri}]` })
  ctx.send(to.uri, { type: 'Forward', id, request, hops })
  armForward(
    ctx,
    forwarding,
    dht.rules.mayRepeat(request) ? dht.options.requestTimeoutMs * FAILOVER_FRACTION : Infinity,
  )
}

/** Truncates a key for the trace. */
function truncateKey(key: string): string {
  return key.length > 80 ? `${key.slice(0, 80)}…` : key
}

export function armForward(ctx: DhtContext, { id, asker }: Forwarding, waitMs: number): void {
  // Wait at least 1 ms, because a tiny remainder could round to zero and fire before the deadline.
  ctx.setTimer({ type: 'forward', id }, Math.max(1, Math.min(waitMs, asker.untilMs - ctx.now)))
}

export function onForwarded(dht: Dht, from: NodeId, { id, answer }: Forwarded): void {
  const { state, ctx } = dht
  const forwarding = state.forwards.get(id)
  if (forwarding === undefined) return
  // Ignore a 503 from an earlier coordinator while a later one may still succeed.
  const last = state.history.members.get(forwarding.asked.at(-1)!)
  const isAwaited = forwarding.to !== from && last !== undefined && !isDoubtful(dht, last)
  if (answer.status === 503 && isAwaited) return
  endForward(dht, id)
  answerTo(ctx, forwarding.asker, answer)
}

export function giveUpForward(dht: Dht, { id, asker, request }: Forwarding, reason: string): void {
  const answer: Answer = request.type === 'GET' ? unavailable(reason) : unknownOutcome(reason)
  endForward(dht, id)
  answerTo(dht.ctx, asker, answer)
}

export function endForward({ state, ctx }: Dht, id: number): void {
  state.forwards.delete(id)
  ctx.cancelTimer({ type: 'forward', id })
}
