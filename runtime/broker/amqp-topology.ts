import type { Millis } from '../../sim/machine/machine.ts'
import type { Queue } from '../../nodes/broker/topology.ts'
import type { RefusalCode } from '../../nodes/broker/messages.ts'
import { DELIVERY_LIMIT } from '../../nodes/broker/limits.ts'

export interface RabbitMqOptions {
  /** Delete queues, with their messages, after they are unused for this long. Default: never. */
  readonly expiryMs?: Millis
}

/** Converts a queue to `queue.declare` parameters. Unset arguments are omitted, because RabbitMQ compares them. */
export function plainParameters(queue: Queue, { expiryMs }: RabbitMqOptions = {}) {
  const { kind, exclusive = false, deliveryLimit = kind === 'quorum' ? DELIVERY_LIMIT : undefined } = queue
  const given: Record<string, unknown> = {
    'x-queue-type': kind === 'quorum' ? kind : undefined,
    'x-expires': expiryMs,
    'x-max-length': queue.maxLength,
    'x-max-length-bytes': queue.maxLengthBytes,
    'x-overflow': queue.overflow,
    'x-delivery-limit': deliveryLimit,
    'x-single-active-consumer': queue.singleActiveConsumer,
    'x-dead-letter-exchange': queue.deadLetterExchange,
    'x-dead-letter-routing-key': queue.deadLetterRoutingKey,
  }
  return {
    queue: queue.queue,
    durable: queue.durable ?? !exclusive,
    exclusive,
    arguments: Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)),
  }
}

/**
 * Also names the queue type, because a virtual host may default to another, and requests at-least-once dead-lettering.
 * RabbitMQ offers that only for quorum queues with `reject-publish`, which changes nothing for a queue without limits.
 */
export function queueParameters(queue: Queue, options?: RabbitMqOptions): ReturnType<typeof plainParameters> {
  const { kind = 'classic', overflow, maxLength, maxLengthBytes, deadLetterExchange } = queue
  const plain = plainParameters(queue, options)
  const neverDrops = overflow === 'reject-publish' || (overflow ?? maxLength ?? maxLengthBytes) === undefined
  const atLeastOnce =
    kind === 'quorum' && deadLetterExchange !== undefined && neverDrops
      ? { 'x-dead-letter-strategy': 'at-least-once', 'x-overflow': 'reject-publish' }
      : {}
  return { ...plain, arguments: { ...plain.arguments, 'x-queue-type': kind, ...atLeastOnce } }
}

const CODES: Readonly<Record<string, RefusalCode>> = {
  ACCESS_REFUSED: 403,
  NOT_FOUND: 404,
  RESOURCE_LOCKED: 405,
  PRECONDITION_FAILED: 406,
}

/** Returns the AMQP code if RabbitMQ rejected the request, or undefined for any other error. */
export function refusalCode(error: unknown): RefusalCode | undefined {
  return CODES[String((error as { readonly code?: unknown }).code)]
}
