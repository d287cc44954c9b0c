import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Binding, Exchange, Queue } from '../topology.ts'
import { newFifo } from './fifo.ts'
import type { BrokerState, ExchangeState, QueueState } from './state.ts'

/**
 * The exchanges that every AMQP broker has. Bindings have no arguments here, and RabbitMQ's two exchanges for headers then
 * route to all their queues.
 */
export const PREDECLARED_EXCHANGES: ReadonlyMap<string, Required<Exchange>> = new Map(
  (
    [
      ['amq.direct', 'direct'],
      ['amq.fanout', 'fanout'],
      ['amq.topic', 'topic'],
      ['amq.headers', 'fanout'],
      ['amq.match', 'fanout'],
    ] as const
  ).map(([exchange, kind]) => [exchange, { exchange, kind, durable: true }]),
)

export function newExchange({ exchange, kind, durable = true, ...rest }: Exchange): ExchangeState {
  return { exchange: { exchange, kind, durable, ...rest }, bindings: new Map() }
}

export function newQueue(queue: Queue, owner: NodeId | null = null): QueueState {
  return {
    queue,
    owner,
    fresh: newFifo(),
    returned: newFifo(),
    returns: new Map(),
    unacked: new Set(),
    readyBytes: 0,
    consumers: [],
    turn: 0,
    deliverableUpTo: 0,
    doubtfulUpTo: 0,
  }
}

/** Adds a binding. Returns false if it already exists. */
export function bind(state: BrokerState, { exchange, queue, routingKey = '' }: Binding): boolean {
  const { bindings } = state.exchanges.get(exchange)!
  const bound = bindings.get(routingKey) ?? []
  if (bound.includes(queue)) return false
  bindings.set(routingKey, [...bound, queue])
  return true
}

/** Takes the queue out of all bindings. */
export function unbind(state: BrokerState, queue: string): void {
  for (const { bindings } of state.exchanges.values()) {
    for (const [routingKey, bound] of bindings) {
      const others = bound.filter((name) => name !== queue)
      if (others.length === 0) bindings.delete(routingKey)
      else bindings.set(routingKey, others)
    }
  }
}
