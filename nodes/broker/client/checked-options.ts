import { MAX_PREFETCH } from '../limits.ts'
import type { BrokerClientOptions } from './connection.ts'

/** Throws for options with which a client would reconnect forever, or would behave differently on RabbitMQ. */
export function checkOptions({ topology = {}, consumers = [], inbox = '' }: BrokerClientOptions): void {
  for (const { consumer, prefetch } of consumers) {
    if (Number.isInteger(prefetch) && prefetch >= 0 && prefetch <= MAX_PREFETCH) continue
    throw new RangeError(
      `the prefetch of consumer '${consumer}' must be a whole number from 0 to ${MAX_PREFETCH}, not ${prefetch}`,
    )
  }
  const { exchanges = [], queues = [], bindings = [] } = topology
  const names = [
    inbox,
    ...[...exchanges, ...bindings].map(({ exchange }) => exchange),
    ...[...queues, ...bindings, ...consumers].map(({ queue }) => queue),
  ]
  // RabbitMQ removes line breaks from a declared name but not from a routing key, so no message would reach the queue.
  const broken = names.find((name) => /[\n\r]/.test(name))
  if (broken !== undefined) throw new TypeError(`the name ${JSON.stringify(broken)} must not have a line break`)
}
