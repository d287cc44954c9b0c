/**
 * The gateway acknowledges a claim or a dead notice only once its answer is confirmed. While the broker blocks it, these
 * would use up the prefetch limit of its queue, so it parks them on its disk, as the workers do with their batches.
 */
import type { Delivery } from '../../broker/client/client.ts'
import { ANSWERS } from '../declaration/plan.ts'
import { commitParked, PARKED_CONNECTION, prepareParked, removeParked } from '../keeping/parked.ts'
import type { Gateway } from './state.ts'

export function parkUnanswered({ rules, client, state, ctx }: Gateway): void {
  const { broker, confirms, parked } = state
  if (!rules.parksWhenBlocked || !broker.outbox.isBlocked) return
  const deliveries: Delivery[] = []
  const numbers: number[] = []
  for (const [group, { left, due }] of confirms.groups) {
    if (due.kind !== 'answered' || due.claim.connection !== broker.connection) continue
    const tag = prepareParked(parked, ctx.disk, { ...due.claim, step: ANSWERS })
    const claim = { ...due.claim, connection: PARKED_CONNECTION, tag }
    confirms.groups.set(group, { left, due: { kind: 'answered', claim } })
    deliveries.push(due.claim)
    numbers.push(tag)
  }
  commitParked(ctx.disk, numbers)
  client.ack(broker, ctx, deliveries)
}

/** Acknowledges deliveries from the broker or from the disk. */
export function acknowledge({ client, state, ctx }: Gateway, deliveries: readonly Delivery[]): void {
  client.ack(state.broker, ctx, deliveries)
  for (const { connection, tag } of deliveries) if (connection === PARKED_CONNECTION) removeParked(ctx.disk, tag)
}
