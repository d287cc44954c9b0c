import type { NodeId } from '../../../sim/machine/machine.ts'
import { extended } from '../../../sim/machine/records.ts'
import { BATCH_BYTES } from '../limits.ts'
import { contentOfMessage } from '../log/contents.ts'
import { allowDelivery } from '../log/log.ts'
import type { Delivered } from '../messages.ts'
import { readyIn, settle, takeHead } from './queue.ts'
import type { Broker, OutgoingDeliveries } from '../state/handling.ts'
import type { Connection, Consumer, ConsumerKey, QueueState } from '../state/state.ts'

/** The maximum bytes sent to one client per event. Delivery also pauses at `MAX_WAITING` unsent batches. */
const MAX_BYTES = 4 * BATCH_BYTES
const MAX_WAITING = 16
const RESUME_MS = 2

/** Runs after each event to deliver from the queues that it affected. */
export function deliverAll(broker: Broker): void {
  for (const name of broker.touched) {
    const queue = broker.state.queues.get(name)
    if (queue !== undefined) deliverFrom(broker, queue)
  }
  for (const [connection, outgoing] of broker.outgoing) flushBatch(broker, connection, outgoing)
}

/** Delivers a queue's messages round-robin to the consumers that have capacity. */
export function deliverFrom(broker: Broker, queue: QueueState): void {
  while (readyIn(queue) > 0) {
    const next = nextConsumer(broker, queue)
    if (next === undefined) return
    deliver(broker, queue, next, takeHead(broker, queue)!)
  }
}

function nextConsumer(broker: Broker, queue: QueueState): ConsumerKey | undefined {
  const active = broker.rules.activeConsumers(queue)
  for (let step = 0; step < active; step++) {
    const place = (queue.turn + step) % active
    const key = queue.consumers[place]!
    const connection = broker.state.connections.get(key.client)!
    if (!broker.rules.hasRoom(connection.consumers.get(key.consumer)!)) continue
    if (!isLinkFree(broker, connection, key.client)) continue
    queue.turn = (place + 1) % active
    return key
  }
  return undefined
}

/** Returns how many consumers may receive messages. With `singleActiveConsumer`, only the oldest may. */
export function activeConsumers({ queue, consumers }: QueueState): number {
  return queue.singleActiveConsumer === true ? Math.min(1, consumers.length) : consumers.length
}

export function hasRoom({ prefetch, unacked, noAck }: Consumer): boolean {
  return noAck || prefetch === 0 || unacked < prefetch
}

/** Applies backpressure for a slow client, so that its outgoing buffer does not fill the memory. */
function isLinkFree({ ctx, outgoing }: Broker, connection: Connection, client: NodeId): boolean {
  const isFree = (outgoing.get(connection)?.allBytes ?? 0) < MAX_BYTES && ctx.outboxLength(client) < MAX_WAITING
  if (!isFree) ctx.setTimer({ type: 'deliver', client }, RESUME_MS)
  return isFree
}

export function deliver(
  broker: Broker,
  queue: QueueState,
  { client, consumer: name }: ConsumerKey,
  number: number,
): void {
  const connection = broker.state.connections.get(client)!
  const consumer = connection.consumers.get(name)!
  allowDelivery(broker, queue, number)
  const tag = connection.nextTag++
  addToBatch(broker, connection, client, name, tag, deliveredAs(broker, queue, number))
  if (consumer.noAck) settle(broker, queue, [number])
  else {
    connection.unacked.set(tag, {
      consumer: name,
      queue: queue.queue.queue,
      message: number,
      deliveredAtMs: broker.ctx.now,
    })
    consumer.unacked++
    queue.unacked.add(number)
  }
}

function deliveredAs(broker: Broker, queue: QueueState, number: number): Delivered {
  const { passed: _passed, ...content } = contentOfMessage(broker, number)
  const returns = queue.returns.get(number) ?? 0
  const redelivered = broker.rules.isRedelivered(queue, number)
  const isCounted = queue.queue.kind === 'quorum' && returns > 0
  return extended(content, isCounted ? { redelivered, deliveryCount: returns } : { redelivered })
}

export function isRedelivered(queue: QueueState, number: number): boolean {
  return queue.returns.has(number) || number <= queue.doubtfulUpTo
}

/** Adds a delivery to the client's batch, flushing first if the consumer changes or the batch is full. */
function addToBatch(
  broker: Broker,
  connection: Connection,
  client: NodeId,
  consumer: string,
  tag: number,
  message: Delivered,
): void {
  let outgoing = broker.outgoing.get(connection)
  if (outgoing === undefined) {
    outgoing = { client, consumer, first: tag, messages: [], bytes: 0, allBytes: 0 }
    broker.outgoing.set(connection, outgoing)
  }
  const { length } = message.body
  if (outgoing.consumer !== consumer || outgoing.bytes + length > BATCH_BYTES) flushBatch(broker, connection, outgoing)
  if (outgoing.messages.length === 0) Object.assign(outgoing, { consumer, first: tag })
  outgoing.messages.push(message)
  outgoing.bytes += length
  outgoing.allBytes += length
}

function flushBatch({ ctx }: Broker, { connection }: Connection, outgoing: OutgoingDeliveries): void {
  const { client, consumer, first, messages } = outgoing
  if (messages.length === 0) return
  ctx.send(client, { type: 'basic.deliver', connection, consumer, first, messages })
  outgoing.messages = []
  outgoing.bytes = 0
}
