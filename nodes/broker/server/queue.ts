import { appendLater } from '../log/log.ts'
import { forget } from '../log/contents.ts'
import { isDurable } from '../log/records.ts'
import { clear, first, insertSorted, itemsOf, lengthOf, push, shift } from '../state/fifo.ts'
import type { Broker } from '../state/handling.ts'
import type { QueueState } from '../state/state.ts'

/** The number of messages ready for delivery. */
export function readyIn({ fresh, returned }: QueueState): number {
  return lengthOf(fresh) + lengthOf(returned)
}

export function isFull(state: QueueState): boolean {
  // A quorum queue rejects only after it has exceeded its limit.
  if (state.queue.kind === 'quorum') return isOverLimit(state)
  const { maxLength = Infinity, maxLengthBytes = Infinity } = state.queue
  return readyIn(state) >= maxLength || state.readyBytes >= maxLengthBytes
}

export function isOverLimit(state: QueueState): boolean {
  const { maxLength = Infinity, maxLengthBytes = Infinity } = state.queue
  return readyIn(state) > maxLength || state.readyBytes > maxLengthBytes
}

export function enqueue(broker: Broker, queue: QueueState, number: number): void {
  push(queue.fresh, number)
  queue.readyBytes += broker.state.messages.get(number)!.bodyBytes
  broker.touched.add(queue.queue.queue)
}

/** Removes the message at the head of the queue. Requeued messages come first. */
export function takeHead({ state }: Broker, queue: QueueState): number | undefined {
  const number = first(queue.returned) === undefined ? shift(queue.fresh) : shift(queue.returned)
  if (number !== undefined) queue.readyBytes -= state.messages.get(number)!.bodyBytes
  return number
}

/** Requeues messages as close to their original positions as possible. */
export function toOldPlaces(queue: QueueState, numbers: readonly number[]): void {
  // A quorum queue redelivers in the order of return.
  if (queue.queue.kind === 'quorum') for (const number of numbers) push(queue.returned, number)
  else insertSorted(queue.returned, numbers)
}

/** Makes messages that were taken from the queue ready again. */
export function putBack(broker: Broker, queue: QueueState, numbers: readonly number[]): void {
  if (numbers.length === 0) return
  broker.rules.requeue(queue, numbers)
  for (const number of numbers) queue.readyBytes += broker.state.messages.get(number)!.bodyBytes
  broker.touched.add(queue.queue.queue)
}

/** Permanently removes messages from a queue. The caller must already have taken them from its lists. */
export function settle(broker: Broker, queue: QueueState, numbers: readonly number[]): void {
  if (numbers.length === 0) return
  if (isDurable(queue)) appendLater(broker, ['settled', queue.queue.queue, ...numbers])
  release(broker, queue, numbers)
}

/** Drops a queue's references to messages, and frees those that no queue holds. */
export function release(broker: Broker, queue: QueueState, numbers: readonly number[]): void {
  const { messages, log } = broker.state
  for (const number of numbers) {
    queue.returns.delete(number)
    const message = messages.get(number)!
    message.queues = message.queues.filter((name) => name !== queue.queue.queue)
    if (message.queues.length > 0) continue
    forget(broker, number, message)
    log.segments.get(message.segment)!.live.delete(number)
    log.liveBytes -= message.recordBytes
    messages.delete(number)
  }
  log.settled += numbers.length
}

/** Removes and returns all ready messages. */
export function takeAll(queue: QueueState): readonly number[] {
  const numbers = [...itemsOf(queue.returned), ...itemsOf(queue.fresh)]
  clear(queue.returned)
  clear(queue.fresh)
  queue.readyBytes = 0
  return numbers
}
