import type { PlainData } from '../../../sim/machine/machine.ts'
import type { Death } from '../messages.ts'
import type { BrokerState, QueueState, StoredContent } from '../state/state.ts'
import type { Binding, Exchange, Queue } from '../topology.ts'

/**
 * The log's records:
 *
 *     ['segment', version, number, next message, exchanges, [queue, deliverable up to], bindings]
 *     ['message', number, is persistent, content …, [queue, requeue count]]
 *     ['settled', queue, number …]              removed from this queue
 *     ['returned', queue, number …]             requeued
 *     ['deliverable', queue, number]            messages up to this one may have been delivered
 *     ['declared', exchanges, queues, bindings]
 *     ['deleted', exchange names, queue names]
 *
 * Only durable exchanges and queues are declared. A repeated message number means that compaction moved the message,
 * and its last record lists its queues.
 */
export const VERSION = 1

export type MessageRecord = readonly [
  kind: 'message',
  number: number,
  isPersistent: boolean,
  exchange: string,
  routingKey: string,
  messageId: string,
  body: Uint8Array,
  death: Death | null,
  passed: readonly string[],
  queues: readonly (readonly [queue: string, returns: number])[],
]

export function messageRecord(
  number: number,
  isPersistent: boolean,
  { exchange, routingKey, messageId, body, death = undefined, passed = [] }: StoredContent,
  queues: MessageRecord[9],
): PlainData {
  const record: MessageRecord = [
    'message',
    number,
    isPersistent,
    exchange,
    routingKey,
    messageId,
    body,
    death ?? null,
    passed,
    queues,
  ]
  return record as PlainData
}

export function contentOf([, , , exchange, routingKey, messageId, body, death, passed]: MessageRecord): StoredContent {
  return {
    exchange,
    routingKey,
    messageId,
    body,
    ...(death === null ? {} : { death }),
    ...(passed.length === 0 ? {} : { passed }),
  }
}

export type TopologyRecord = readonly [
  kind: 'segment',
  version: number,
  number: number,
  nextMessage: number,
  exchanges: readonly Required<Exchange>[],
  queues: readonly (readonly [queue: Queue, deliverableUpTo: number])[],
  bindings: readonly Required<Binding>[],
]

export function topologyRecord({ exchanges, queues, nextMessage }: BrokerState, number: number): PlainData {
  const durable = [...exchanges.values()].filter(({ exchange }) => exchange.durable)
  const bindings = durable.flatMap(({ exchange: { exchange }, bindings: bound }) =>
    [...bound].flatMap(([routingKey, names]) =>
      names.filter((queue) => isDurable(queues.get(queue))).map((queue) => ({ exchange, queue, routingKey })),
    ),
  )
  const record: TopologyRecord = [
    'segment',
    VERSION,
    number,
    nextMessage,
    durable.map(({ exchange }) => exchange),
    [...queues.values()].filter(isDurable).map(({ queue, deliverableUpTo }) => [queue, deliverableUpTo]),
    bindings,
  ]
  return record as unknown as PlainData
}

export function isDurable(queue: QueueState | undefined): boolean {
  return queue !== undefined && queue.queue.durable !== false && queue.queue.exclusive !== true
}
