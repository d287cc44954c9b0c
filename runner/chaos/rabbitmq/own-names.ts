import type { BrokerReply, BrokerRequest, Delivered } from '../../../nodes/broker/messages.ts'
import type { BrokerTopology } from '../../../nodes/broker/topology.ts'
import type { Tagged } from '../../../sim/machine/machine.ts'
import type { PeerService } from '../../../runtime/host/services.ts'

/** The queues and exchanges that a run has declared, which are deleted afterwards. */
export interface Declared {
  readonly queues: readonly string[]
  readonly exchanges: readonly string[]
}

/**
 * Wraps a broker to transparently prefix all queue and exchange names, which isolates runs that share it. `onDeclare`
 * is called before each declaration is sent.
 */
export function withOwnNames(
  broker: PeerService,
  prefix: string,
  onDeclare: (declared: Declared) => void,
): PeerService {
  return {
    start: (deliver) => broker.start((reply) => deliver(withoutPrefix(reply as BrokerReply, prefix))),
    receive: (message) => {
      const request = withPrefix(message as BrokerRequest, prefix)
      if (request.type === 'topology.declare') {
        const { queues = [], exchanges = [] } = request
        onDeclare({ queues: queues.map(({ queue }) => queue), exchanges: exchanges.map(({ exchange }) => exchange) })
      }
      broker.receive(request)
    },
    stop: () => broker.stop(),
  }
}

function withPrefix(request: BrokerRequest, prefix: string): BrokerRequest {
  const addPrefix = (name: string): string => `${prefix}${name}`
  const exchangeOf = (exchange: string): string => (exchange === '' ? '' : addPrefix(exchange))
  /** On the default exchange, the routing key is a queue name. */
  const keyOf = (exchange: string, key: string): string => (exchange === '' ? addPrefix(key) : key)
  const topologyOf = ({ queues = [], exchanges = [], bindings = [] }: BrokerTopology): BrokerTopology => ({
    exchanges: exchanges.map((one) => ({ ...one, exchange: addPrefix(one.exchange) })),
    queues: queues.map((one) => {
      const { deadLetterExchange: exchange, deadLetterRoutingKey: key } = one
      return {
        ...one,
        queue: addPrefix(one.queue),
        ...(exchange === undefined ? {} : { deadLetterExchange: exchangeOf(exchange) }),
        ...(exchange === undefined || key === undefined ? {} : { deadLetterRoutingKey: keyOf(exchange, key) }),
      }
    }),
    bindings: bindings.map((one) => ({ ...one, exchange: addPrefix(one.exchange), queue: addPrefix(one.queue) })),
  })
  switch (request.type) {
    case 'topology.declare':
      return { ...request, ...topologyOf(request) }
    case 'topology.delete': {
      const { queues = [], exchanges = [] } = request
      return { ...request, queues: queues.map(addPrefix), exchanges: exchanges.map(addPrefix) }
    }
    case 'queue.purge':
    case 'basic.consume':
      return { ...request, queue: addPrefix(request.queue) }
    case 'basic.publish': {
      const messages = request.messages.map((message) => {
        const { exchange, routingKey } = message
        return { ...message, exchange: exchangeOf(exchange), routingKey: keyOf(exchange, routingKey) }
      })
      return { ...request, messages }
    }
    default:
      return request
  }
}

function withoutPrefix(reply: BrokerReply, prefix: string): Tagged {
  const stripPrefix = (name: string): string => (name.startsWith(prefix) ? name.slice(prefix.length) : name)
  if (reply.type === 'request.done' && reply.queues !== undefined)
    return { ...reply, queues: reply.queues.map((one) => ({ ...one, queue: stripPrefix(one.queue) })) } as Tagged
  if (reply.type !== 'basic.deliver') return reply
  const messages = reply.messages.map((message): Delivered => {
    const { exchange, routingKey, death } = message
    return {
      ...message,
      exchange: stripPrefix(exchange),
      routingKey: stripPrefix(routingKey),
      ...(death === undefined ? {} : { death: { ...death, queue: stripPrefix(death.queue) } }),
    }
  })
  return { ...reply, messages } as Tagged
}
