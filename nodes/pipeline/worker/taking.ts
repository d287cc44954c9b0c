import type { Delivery } from '../../broker/client/client.ts'
import { outgoing, passed, publishedTo } from '../batches/outgoing.ts'
import { type Batch, type End, readParcel } from '../batches/parcel.ts'
import type { Key, Row } from '../declaration/pipeline.ts'
import { gatewayQueue, isPassing, type Step } from '../declaration/plan.ts'
import { count, type Keeper, type KeptSession, sessionOf } from '../keeping/keeper.ts'
import { spill } from '../keeping/results.ts'
import { makeRoom, endSession } from '../keeping/store.ts'
import { attempt } from './attempt.ts'
import { claimPlace, setAside, latestEpoch } from './claiming.ts'
import { give, publish, tellGateway } from './giving.ts'
import type { Worker } from './state.ts'
import { limitMemory, measure } from '../keeping/memory.ts'
import { DISK_IS_FULL } from '../keeping/room.ts'
import { acknowledge } from './parking.ts'

/** Processes batches for a stateless stage. Each is acknowledged once the broker has confirmed its output. */
export function passOn(worker: Worker, step: Step, deliveries: readonly Delivery[]): void {
  const { state, options } = worker
  // Only the gateway's grant shows that this worker routes rows as the new epoch requires.
  const granted = options.selfChecks ? Math.max(latestEpoch(worker), state.place.grantedEpoch ?? 0) : Infinity
  for (const delivery of deliveries) {
    if (delivery.redelivered) state.tally.redelivered++
    const parcel = readParcel(delivery.body)
    if (parcel === undefined || parcel.kind === 'over' || parcel.kind === 'epoch') acknowledge(worker, [delivery])
    else if (parcel.epoch > granted) setAside(worker, step.name, delivery, parcel.epoch)
    else passOne(worker, step, delivery, parcel)
  }
}

function passOne(
  worker: Worker,
  step: Step,
  delivery: Delivery,
  parcel: Batch | End,
  table?: ReadonlyMap<Key, Row>,
): void {
  const { plan, options } = worker
  const { session, epoch } = parcel
  const messages = attempt(
    () => options.guard(session, delivery.messageId, () => outgoing(plan, passed(step, parcel, table))),
    (reason) => [publishedTo(gatewayQueue(plan), { kind: 'over', session, epoch, reason: `${step.name}: ${reason}` })],
  )
  publish(worker, messages, { kind: 'acknowledge', step: step.name, delivery })
}

/** Processes batches for a stateful stage. They are acknowledged once they are on disk. */
export function takeIn(worker: Worker, step: Step, keeper: Keeper, deliveries: readonly Delivery[]): void {
  const { state, ctx, rules } = worker
  const touched = new Set<KeptSession>()
  const failed = new Map<string, string>()
  /** The deliveries that must not be acknowledged yet. */
  const waiting = new Set<Delivery>()
  for (const delivery of deliveries) {
    if (delivery.redelivered) state.tally.redelivered++
    const parcel = readParcel(delivery.body)
    if (parcel === undefined) continue
    const { epoch } = parcel
    if (epoch > keeper.epoch) {
      waiting.add(delivery)
      setAside(worker, step.name, delivery, epoch)
      continue
    }
    if (epoch < keeper.epoch) {
      state.tally.late++
      // Either the batch is stale, or the gateway has lost its disk and must learn of this epoch.
      claimPlace(worker, keeper.epoch)
      continue
    }
    if (parcel.kind === 'epoch') continue
    const { session } = parcel
    if (rules.isOver(keeper, session)) {
      state.tally.late++
      continue
    }
    if (parcel.kind !== 'over' && isPassing(step, parcel.from)) {
      const kept = keeper.sessions.get(session)
      const hasTable = kept !== undefined && rules.isComplete(kept, step)
      if (hasTable || parcel.kind === 'end') {
        waiting.add(delivery)
        passOne(worker, step, delivery, parcel, kept?.kept.merged)
        continue
      }
    }
    const isOver = parcel.kind === 'over'
    const reason = isOver ? parcel.reason : takeOne(worker, step, keeper, parcel, delivery, touched)
    if (reason === undefined) continue
    endSession(state.store, ctx.disk, keeper, session, { reason, isNews: !isOver })
    state.giving.delete(`${step.name} ${session}`)
    if (!isOver) failed.set(session, reason)
  }
  rules.makeDurable(state.store, ctx.disk)
  acknowledge(worker, waiting.size === 0 ? deliveries : deliveries.filter((one) => !waiting.has(one)))
  for (const [session, reason] of failed) tellGateway(worker, step.name, session, reason)
  for (const session of touched)
    if (keeper.sessions.get(session.session) === session && rules.isComplete(session, step)) give(worker, step, session)
}

/** Applies one parcel. Returns an error message if the session must fail. */
function takeOne(
  { rules, ctx, state, options }: Worker,
  step: Step,
  keeper: Keeper,
  parcel: Batch | End,
  delivery: Delivery,
  touched: Set<KeptSession>,
): string | undefined {
  const session = sessionOf(keeper, parcel.session, ctx.now)
  session.heardAtMs = ctx.now
  if (rules.isKnown(session, parcel, delivery)) {
    state.tally.duplicates++
    return undefined
  }
  if (!makeRoom(state.store, ctx.disk, delivery.body.length)) return `${step.name}: ${DISK_IS_FULL}`
  touched.add(session)
  return attempt(
    () => {
      options.guard(parcel.session, delivery.messageId, () => count(step, session, parcel))
      rules.note(state.store, ctx.disk, keeper, parcel, delivery.body)
      measure(session, parcel, delivery.body.length)
      limitMemory(session, options, (rows) => spill(state.store, ctx.disk, step, keeper, session, rows))
      return undefined
    },
    (reason) => `${step.name}: ${reason}`,
  )
}
