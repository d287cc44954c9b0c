/**
 * A broker that is short of disk or memory blocks all publishers until its consumers have freed some. But a worker
 * acknowledges a batch only once its output is confirmed, so neither could continue. A blocked worker therefore parks such
 * batches on its own disk, acknowledges them, and takes them from there when the alarm has ended.
 */
import type { Disk } from '../../../sim/machine/machine.ts'
import type { Delivery } from '../../broker/client/client.ts'
import { encodeParcel, type Parcel, readParcel } from '../batches/parcel.ts'
import { ANSWERS } from '../declaration/plan.ts'
import {
  commitParked,
  PARKED_CONNECTION,
  prepareParked,
  readParked,
  recoverParked,
  removeParked,
  type StepDelivery,
} from '../keeping/parked.ts'
import { DISK_IS_FULL } from '../keeping/room.ts'
import { makeRoom } from '../keeping/store.ts'
import { latestEpoch } from './claiming.ts'
import type { Parking, Worker } from './state.ts'

export function recoverParking(disk: Disk): Parking {
  const { nextNumber, numbers } = recoverParked(disk)
  return { nextNumber, waiting: numbers, taken: new Set(), failed: new Set() }
}

export function mustPark({ rules, state }: Worker): boolean {
  return rules.parksWhenBlocked && state.broker.outbox.isBlocked
}

/** Parks and acknowledges deliveries. Returns those that must stay with the broker. */
export function park(worker: Worker, given: readonly StepDelivery[]): readonly StepDelivery[] {
  const { client, state, ctx } = worker
  const { parking } = state
  const waitingBefore = parking.waiting.length
  const left = new Set(given.filter((one) => !parkOne(worker, one)))
  commitParked(ctx.disk, parking.waiting.slice(waitingBefore))
  client.ack(
    state.broker,
    ctx,
    given.filter((one) => !left.has(one)).map(({ delivery }) => delivery),
  )
  return [...left]
}

function parkOne(worker: Worker, { step, delivery }: StepDelivery): boolean {
  const { store, broker, parking, tally } = worker.state
  const { disk } = worker.ctx
  const { messageId, body } = delivery
  // It is parked already, or the broker will deliver it again.
  if (delivery.connection !== broker.connection) return false
  const parcel = readParcel(body)
  if (parcel === undefined || !isSafeToPark(worker, parcel)) return false
  if (parcel.kind !== 'batch' || makeRoom(store, disk, body.length)) {
    tally.parked++
    parking.waiting.push(prepareParked(parking, disk, { step, messageId, body }))
    return true
  }
  // Neither the broker nor this disk has room, so the session fails and its batches are dropped.
  const { session, epoch } = parcel
  const name = `${epoch} ${session} has no room`
  if (parking.failed.has(name)) return true
  parking.failed.add(name)
  const report = encodeParcel({ kind: 'over', session, epoch, reason: `${step}: ${DISK_IS_FULL}` })
  parking.waiting.push(prepareParked(parking, disk, { step: ANSWERS, messageId: name, body: report }))
  return true
}

/**
 * A worker that has not entered a batch's epoch may have been replaced, and would take the batch with it when it exits.
 * Only self-checks recover from that.
 */
function isSafeToPark(worker: Worker, { epoch }: Parcel): boolean {
  return worker.options.selfChecks || worker.places.length === 0 || epoch <= latestEpoch(worker)
}

/** Parks the batches that wait for a confirm or for the gateway's grant. */
export function parkUnacknowledged(worker: Worker): void {
  const { confirms, place } = worker.state
  const groupOf = new Map<StepDelivery, number>()
  for (const [number, { due }] of confirms.groups) if (due.kind === 'acknowledge') groupOf.set(due, number)
  const aside = [...place.aside].flatMap(([step, deliveries]) => deliveries.map((delivery) => ({ step, delivery })))
  const left = new Set(park(worker, [...groupOf.keys(), ...aside]))
  for (const [due, number] of groupOf)
    if (!left.has(due)) confirms.groups.set(number, { ...confirms.groups.get(number)!, due: { kind: 'parked' } })
  const stillAside = Map.groupBy(
    aside.filter((one) => left.has(one)),
    ({ step }) => step,
  )
  place.aside = new Map([...stillAside].map(([step, some]) => [step, some.map(({ delivery }) => delivery)]))
}

/** Reads as many parked batches as the prefetch limit allows. Each stays on the disk until it is acknowledged. */
export function takeParked({ options, state: { parking, broker }, ctx }: Worker): readonly StepDelivery[] {
  if (parking.waiting.length === 0 || broker.status !== 'open' || broker.outbox.isBlocked) return []
  const room = Math.max(1, options.prefetch) - parking.taken.size
  return parking.waiting.splice(0, room).map((tag) => {
    parking.taken.add(tag)
    return readParked(ctx.disk, tag)
  })
}

/** Acknowledges deliveries from the broker or from the disk. */
export function acknowledge({ client, state, ctx }: Worker, deliveries: readonly Delivery[]): void {
  const { parking } = state
  client.ack(state.broker, ctx, deliveries)
  for (const { connection, tag, messageId } of deliveries) {
    if (connection !== PARKED_CONNECTION || !parking.taken.delete(tag)) continue
    removeParked(ctx.disk, tag)
    parking.failed.delete(messageId)
    if (parking.waiting.length > 0) ctx.setTimer('parked', 0)
  }
}
