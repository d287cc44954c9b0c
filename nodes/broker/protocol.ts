import { mix, mixText } from '../../sim/encoding/hash.ts'
import { type MessageType, type Protocol, protocol } from '../../sim/machine/protocol.ts'
import type { BrokerMessage, Content } from './messages.ts'
import { brokerSchemas, type OnWire } from './schemas.ts'

/** The estimated overhead in bytes per protocol message, per published message and per number. */
const HEADER = 60
const ENVELOPE = 70
const NUMBER = 4

type Type<Name extends OnWire> = MessageType<Extract<BrokerMessage, { readonly type: Name }>>

/** Small messages get a fixed size, which avoids encoding them. */
const short = { sizeBytes: () => HEADER }

/** All types use streams, because the broker relies on their order. They are open, since clients are not peers. */
function type<Name extends OnWire>(name: Name, rest: Pick<Type<Name>, 'identity' | 'sizeBytes'>): Type<Name> {
  return { transport: 'stream', open: true, schema: brokerSchemas[name], ...rest }
}

/** Include this in the protocol of any system that uses a broker: `{ ...brokerProtocol, ...ownProtocol }`. */
export const brokerProtocol: Protocol<BrokerMessage> = protocol<BrokerMessage>({
  'connection.open': type('connection.open', { identity: byConnection(1), ...short }),
  'connection.opened': type('connection.opened', { identity: byConnection(2), ...short }),
  'connection.close': type('connection.close', { identity: byConnection(3), ...short }),
  'connection.closed': type('connection.closed', { identity: byConnection(4), ...short }),
  'connection.heartbeat': type('connection.heartbeat', { identity: byConnection(5), ...short }),
  'connection.blocked': type('connection.blocked', { identity: byConnection(6), ...short }),
  'connection.unblocked': type('connection.unblocked', { identity: byConnection(7), ...short }),
  'topology.declare': type('topology.declare', { identity: byId(8) }),
  'topology.delete': type('topology.delete', { identity: byId(9) }),
  'queue.purge': type('queue.purge', { identity: byId(10) }),
  'request.done': type('request.done', { identity: byId(11) }),
  'request.refused': type('request.refused', { identity: byId(12) }),
  'basic.publish': type('basic.publish', {
    identity: ({ connection, first }) => mix(mix(connection, 13), first),
    sizeBytes: ({ messages }) => HEADER + contentBytes(messages),
  }),
  'basic.confirm': type('basic.confirm', {
    identity: ({ connection, acked, nacked }) => mix(mix(mix(connection, 14), acked[0] ?? 0), nacked[0] ?? 0),
    sizeBytes: ({ acked, nacked }) => HEADER + NUMBER * (acked.length + nacked.length),
  }),
  'basic.return': type('basic.return', {
    identity: ({ connection, unroutable }) => mix(mix(connection, 15), unroutable[0] ?? 0),
    sizeBytes: ({ unroutable }) => HEADER + NUMBER * unroutable.length,
  }),
  'basic.consume': type('basic.consume', { identity: byId(16), ...short }),
  'basic.cancel': type('basic.cancel', { identity: byId(17), ...short }),
  'consumer.cancelled': type('consumer.cancelled', {
    identity: ({ connection, consumer }) => mixText(mix(connection, 18), consumer),
  }),
  'basic.deliver': type('basic.deliver', {
    identity: ({ connection, first }) => mix(mix(connection, 19), first),
    sizeBytes: ({ messages }) => HEADER + contentBytes(messages),
  }),
  'basic.ack': type('basic.ack', {
    identity: ({ connection, tags }) => mix(mix(connection, 20), tags[0] ?? 0),
    sizeBytes: ({ tags }) => HEADER + NUMBER * tags.length,
  }),
  'basic.nack': type('basic.nack', {
    identity: ({ connection, tags }) => mix(mix(connection, 21), tags[0] ?? 0),
    sizeBytes: ({ tags }) => HEADER + NUMBER * tags.length,
  }),
  'log.durable': { transport: 'local', identity: ({ settled }) => settled },
})

function byConnection(kind: number) {
  return ({ connection }: { readonly connection: number }): number => mix(connection, kind)
}

function byId(kind: number) {
  return ({ connection, id }: { readonly connection: number; readonly id: number }): number =>
    mix(mix(connection, kind), id)
}

/** Estimates the wire size of messages. */
export function contentBytes(messages: readonly Content[]): number {
  let bytes = 0
  for (const message of messages) bytes += messageBytes(message)
  return bytes
}

export function messageBytes({ exchange, routingKey, messageId, body }: Content): number {
  return ENVELOPE + exchange.length + routingKey.length + messageId.length + body.length
}
