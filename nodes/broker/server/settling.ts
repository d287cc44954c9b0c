import { DELIVERY_LIMIT } from '../limits.ts'
import { appendLater } from '../log/log.ts'
import { isDurable } from '../log/records.ts'
import { putBack, settle } from './queue.ts'
import type { Broker } from '../state/handling.ts'
import type { Connection, QueueState, Unacked } from '../state/state.ts'
import { letGo } from './storing.ts'

export function onAck(broker: Broker, connection: Connection, tags: readonly number[]): void {
  for (const [queue, numbers] of takeBack(broker, connection, broker.rules.settledBy(connection, tags)))
    settle(broker, queue, numbers)
}

export function onNack(broker: Broker, connection: Connection, tags: readonly number[], requeue: boolean): void {
  for (const [queue, numbers] of takeBack(broker, connection, tags)) {
    if (requeue) comeBack(broker, queue, numbers)
    else letGo(broker, queue, numbers, 'rejected')
  }
}

/** Removes deliveries from the unacknowledged set and groups their messages by queue. Unknown tags are ignored. */
export function takeBack(
  { state, touched }: Broker,
  { unacked, consumers }: Connection,
  tags: Iterable<number>,
): ReadonlyMap<QueueState, readonly number[]> {
  const byQueue = new Map<QueueState, number[]>()
  for (const tag of tags) {
    const delivery: Unacked | undefined = unacked.get(tag)
    if (delivery === undefined) continue
    unacked.delete(tag)
    const consumer = consumers.get(delivery.consumer)
    if (consumer !== undefined) consumer.unacked--
    const queue = state.queues.get(delivery.queue)!
    queue.unacked.delete(delivery.message)
    const numbers = byQueue.get(queue)
    if (numbers === undefined) byQueue.set(queue, [delivery.message])
    else numbers.push(delivery.message)
    touched.add(delivery.queue)
  }
  return byQueue
}

/** Requeues messages. Those over the delivery limit are dropped or dead-lettered instead. */
export function comeBack(broker: Broker, queue: QueueState, numbers: readonly number[]): void {
  const { kind, deliveryLimit = kind === 'quorum' ? DELIVERY_LIMIT : Infinity } = queue.queue
  const spent: number[] = []
  const again: number[] = []
  for (const number of numbers) {
    const returns = (queue.returns.get(number) ?? 0) + 1
    queue.returns.set(number, returns)
    if (returns > deliveryLimit) spent.push(number)
    else again.push(number)
  }
  if (kind === 'quorum' && isDurable(queue)) appendLater(broker, ['returned', queue.queue.queue, ...again])
  broker.state.tally.requeued += again.length
  putBack(broker, queue, again)
  if (spent.length > 0) letGo(broker, queue, spent, 'delivery_limit')
}
