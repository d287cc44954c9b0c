import type { Delivery } from '../../broker/client/client.ts'
import { gatewayQueue } from '../declaration/plan.ts'
import { encodeClaim, readAnswer, type Report } from '../fencing/claims.ts'
import { enterEpoch, noteOwn } from '../keeping/store.ts'
import { beginPlace } from './place.ts'
import type { Worker } from './state.ts'
import { randomUuid } from '../../uuid.ts'
import { encodePlain } from '../../../sim/encoding/encoding.ts'
import { PARKED_CONNECTION } from '../keeping/parked.ts'

const SUPERSEDED =
  'it was replaced by another process with the same name and a different disk. ' +
  'To run it here again, stop that process and empty this data directory'
const MISMATCH =
  "its code, number of workers or query settings differ from the gateway's. Use one release and one configuration on all hosts"

/**
 * Claims this worker's queues from the gateway. Sent on every connection, so that a partitioned worker learns that it
 * was replaced, and whenever a batch has a different epoch.
 */
export function claimPlace({ plan, places, options, client, state, ctx }: Worker, epoch: number): void {
  // A worker without such queues claims nothing, but the gateway still compares its layout.
  if (places.length === 0 && !options.selfChecks) return
  const { place, store, broker } = state
  const inbox = client.inbox(broker)
  const layout = options.selfChecks ? { layout: plan.layout } : {}
  const claim = { kind: 'claim', ...beginPlace(place, store, ctx), queues: places, epoch, inbox, ...layout } as const
  const messageId = `claim ${inbox} ${epoch}`
  client.publish(broker, ctx, [{ exchange: '', routingKey: gatewayQueue(plan), messageId, body: encodeClaim(claim) }])
}

/** Holds a batch from a newer epoch, unacknowledged, until the gateway replies to a claim. */
export function setAside(worker: Worker, step: string, delivery: Delivery, epoch: number): void {
  const { place, broker } = worker.state
  // Deliveries from an earlier connection will be redelivered.
  const still = (place.aside.get(step) ?? []).filter(
    ({ connection }) => connection === broker.connection || connection === PARKED_CONNECTION,
  )
  place.aside.set(step, [...still, delivery])
  claimPlace(worker, epoch)
}

/** Handles the gateway's replies and probes. Returns the batches that were held, by step. */
export function hearOfPlace(worker: Worker, answers: readonly Delivery[]): ReadonlyMap<string, readonly Delivery[]> {
  const { client, state, ctx } = worker
  const { place, broker } = state

  for (const { body } of answers) {
    const answer = readAnswer(body)
    if (answer?.kind === 'granted') enter(worker, answer.epoch)

    if (answer?.kind === 'probe') answerProbe(worker, answer.round, answer.sessions)
    if (answer?.kind !== 'superseded' && answer?.kind !== 'mismatch') continue
    // Close first, so that unacknowledged batches go to the replacement immediately.
    client.close(broker, ctx)
    ctx.exit(answer.kind === 'mismatch' ? MISMATCH : SUPERSEDED)
    return new Map()
  }
  const { aside } = place
  place.aside = new Map()
  return aside
}

/** Enters an epoch, discarding all stages' sessions from earlier ones. */
function enter({ state, ctx }: Worker, epoch: number): void {
  state.place.grantedEpoch = Math.max(state.place.grantedEpoch ?? 0, epoch)
  const outdated = [...state.store.keepers.values()].filter((keeper) => keeper.epoch < epoch)
  for (const { step, sessions } of outdated) {
    for (const session of sessions.keys()) state.giving.delete(`${step} ${session}`)
    state.tally.forgotten += sessions.size
  }
  if (outdated.length > 0) enterEpoch(state.store, ctx.disk, outdated, epoch)
}

export function latestEpoch({ state }: Worker): number {
  return Math.max(0, ...[...state.store.keepers.values()].map(({ epoch }) => epoch))
}

/** Drops all rows and takes a new disk identity, so that the gateway restarts the sessions that had rows here. */
export function startOver({ state: { store }, ctx }: Worker): void {
  noteOwn(store, ctx.disk, { disk: randomUuid(ctx.random.named('places')), generation: 0 })
  enterEpoch(store, ctx.disk, [...store.keepers.values()], 0)
}

/** Replies to the gateway's probe, and keeps the listed sessions alive, since a stage may get no batch for hours. */
function answerProbe({ plan, queues, client, state, ctx }: Worker, round: number, sessions: readonly string[]): void {
  const { store, broker, place, parking, tally } = state
  for (const keeper of store.keepers.values())
    for (const kept of keeper.sessions.values()) if (sessions.includes(kept.session)) kept.heardAtMs = ctx.now
  const inbox = client.inbox(broker)
  const hasParked = parking.waiting.length + parking.taken.size > 0
  const isBusy = client.unconfirmed(broker).messages > 0 || place.aside.size > 0 || hasParked
  const report: Report = { kind: 'report', round, inbox, queues: [...queues], received: tally.received, isBusy }
  client.publish(broker, ctx, [
    { exchange: '', routingKey: gatewayQueue(plan), messageId: 'report', body: encodePlain(report), transient: true },
  ])
}
