import { contentOfMessage, keep } from '../log/contents.ts'
import { append, isDiskFull, noticeFull } from '../log/log.ts'
import { messageRecord } from '../log/records.ts'
import { deliverFrom } from './delivery.ts'
import { enqueue, isOverLimit, putBack, settle, takeHead, isFull } from './queue.ts'
import { route } from './routing.ts'
import type { Broker, DropReason } from '../state/handling.ts'
import type { QueueState, StoredContent } from '../state/state.ts'

/** Appends a message to the log and to its queues. Returns false if the disk is full. */
export function store(
  broker: Broker,
  content: StoredContent,
  isPersistent: boolean,
  queues: readonly string[],
): boolean {
  const { state } = broker
  const { log, messages } = state
  const number = state.nextMessage
  const holders = queues.map((name) => [name, 0] as const)
  try {
    const { segment, offset, recordBytes } = append(broker, messageRecord(number, isPersistent, content, holders))
    messages.set(number, { segment, offset, recordBytes, bodyBytes: content.body.length, isPersistent, queues })
    log.segments.get(segment)!.live.add(number)
    log.liveBytes += recordBytes
  } catch (error) {
    if (!isDiskFull(error)) throw error
    noticeFull(broker)
    return false
  }
  state.nextMessage++
  keep(broker, number, content)
  for (const name of queues) {
    const queue = state.queues.get(name)!
    enqueue(broker, queue, number)
    // A rejecting queue can overshoot its limit, but never drops what it has confirmed.
    const rejects = queue.queue.overflow === 'reject-publish' && broker.rules.refusesWhenFull(queue)
    if (!rejects && isOverLimit(queue)) dropHead(broker, queue)
  }
  return true
}

function dropHead(broker: Broker, queue: QueueState): void {
  deliverFrom(broker, queue)
  let isDropped = true
  while (isDropped && isOverLimit(queue)) {
    isDropped = letGo(broker, queue, [takeHead(broker, queue)!], 'maxlen')
    broker.state.tally.dropped++
  }
}

/** Drops or dead-letters messages. If the disk is too full to dead-letter one, requeues it and returns false. */
export function letGo(broker: Broker, queue: QueueState, numbers: readonly number[], reason: DropReason): boolean {
  const { deadLetterExchange } = queue.queue
  if (deadLetterExchange === undefined) {
    settle(broker, queue, numbers)
    return true
  }
  const stuck = numbers.filter((number) => !deadLetter(broker, queue, number, deadLetterExchange, reason))
  settle(
    broker,
    queue,
    numbers.filter((number) => !stuck.includes(number)),
  )
  // A consumer has seen what it rejects, so the next delivery is a redelivery.
  if (reason === 'rejected') for (const number of stuck) queue.returns.set(number, (queue.returns.get(number) ?? 0) + 1)
  putBack(broker, queue, stuck)
  return stuck.length === 0
}

/**
 * Stores the dead-lettered copy, before the original is settled. To break cycles, a message never revisits a queue
 * unless a consumer has rejected it in between.
 */
function deadLetter(
  broker: Broker,
  { queue }: QueueState,
  number: number,
  exchange: string,
  reason: DropReason,
): boolean {
  const { state } = broker
  const content = contentOfMessage(broker, number)
  const passed = reason === 'rejected' ? [] : [...(content.passed ?? []), queue.queue]
  const routingKey = queue.deadLetterRoutingKey ?? content.routingKey
  const queues = (route(state, exchange, routingKey) ?? []).filter((name) => {
    const target = state.queues.get(name)!
    return !passed.includes(name) && !(target.queue.overflow === 'reject-publish' && isFull(target))
  })
  if (queues.length === 0) return true
  const marked = broker.rules.markDead(content, queue.queue, reason)
  const { isPersistent } = state.messages.get(number)!
  const isStored = store(broker, { ...marked, exchange, routingKey, passed }, isPersistent, queues)
  if (isStored) state.tally.deadLettered++
  return isStored
}
