import { z } from 'zod'
import type { Schema } from '../../sim/machine/protocol.ts'
import { utf8Length } from '../../sim/encoding/utf8.ts'
import { MAX_BATCH, MAX_BODY_BYTES, MAX_NAME_BYTES, MAX_PREFETCH } from './limits.ts'
import type { BrokerMessage, BrokerReply, BrokerRequest } from './messages.ts'

/** The message types that are sent over the network. */
export type OnWire = (BrokerRequest | BrokerReply)['type']

/** Schemas for messages from the network. */
export type BrokerSchemas = {
  readonly [Type in OnWire]: Schema<Extract<BrokerMessage, { readonly type: Type }>>
}

const count = z.int().nonnegative()
const positive = z.int().min(1)
const optionalName = z.string().refine((text) => utf8Length(text) <= MAX_NAME_BYTES, 'too long a name')
const name = optionalName.min(1)
const flag = z.boolean().optional()
const list = <Item extends z.ZodType>(item: Item): z.ZodArray<Item> => z.array(item).max(MAX_BATCH)
const numbers = list(positive)
const code = z.union([z.literal(403), z.literal(404), z.literal(405), z.literal(406)])

const message = <Type extends string, Shape extends z.core.$ZodLooseShape>(type: Type, shape: Shape) =>
  z.strictObject({ type: z.literal(type), connection: count, ...shape })

const exchange = z.strictObject({ exchange: name, kind: z.enum(['direct', 'fanout', 'topic']), durable: flag })
const queue = z.strictObject({
  queue: name,
  kind: z.enum(['classic', 'quorum']).optional(),
  durable: flag,
  exclusive: flag,
  maxLength: count.optional(),
  maxLengthBytes: count.optional(),
  overflow: z.enum(['drop-head', 'reject-publish']).optional(),
  deliveryLimit: count.optional(),
  singleActiveConsumer: flag,
  deadLetterExchange: optionalName.optional(),
  deadLetterRoutingKey: optionalName.optional(),
})
const binding = z.strictObject({ exchange: name, queue: name, routingKey: optionalName.optional() })

const content = {
  exchange: optionalName,
  routingKey: optionalName,
  messageId: optionalName,
  body: z.instanceof(Uint8Array).refine((body) => body.length <= MAX_BODY_BYTES, 'too long a body'),
}
const published = z.strictObject({ ...content, transient: flag, mandatory: flag })
const delivered = z.strictObject({
  ...content,
  redelivered: z.boolean(),
  deliveryCount: count.optional(),
  death: z.strictObject({ queue: name, reason: z.enum(['rejected', 'maxlen', 'delivery_limit']) }).optional(),
})
const figures = z.strictObject({ queue: name, messages: count, consumers: count })

const schemas = {
  'connection.open': message('connection.open', { heartbeatMs: z.number().min(1).max(3_600_000) }),
  'connection.opened': message('connection.opened', {}),
  'connection.close': message('connection.close', {}),
  'connection.closed': message('connection.closed', { reason: z.string() }),
  'connection.heartbeat': message('connection.heartbeat', {}),
  'connection.blocked': message('connection.blocked', { reason: z.string() }),
  'connection.unblocked': message('connection.unblocked', {}),
  'topology.declare': message('topology.declare', {
    id: count,
    exchanges: list(exchange).optional(),
    queues: list(queue).optional(),
    bindings: list(binding).optional(),
  }),
  'topology.delete': message('topology.delete', {
    id: count,
    exchanges: list(name).optional(),
    queues: list(name).optional(),
  }),
  'queue.purge': message('queue.purge', { id: count, queue: name }),
  'request.done': message('request.done', { id: count, queues: list(figures).optional() }),
  'request.refused': message('request.refused', { id: count, code, reason: z.string() }),
  'basic.publish': message('basic.publish', { first: positive, messages: list(published) }),
  'basic.confirm': message('basic.confirm', { acked: numbers, nacked: numbers }),
  'basic.return': message('basic.return', { unroutable: numbers }),
  'basic.consume': message('basic.consume', {
    id: count,
    consumer: name,
    queue: name,
    prefetch: count.max(MAX_PREFETCH),
    exclusive: flag,
    noAck: flag,
  }),
  'basic.cancel': message('basic.cancel', { id: count, consumer: name }),
  'consumer.cancelled': message('consumer.cancelled', { consumer: name }),
  'basic.deliver': message('basic.deliver', { consumer: name, first: positive, messages: list(delivered) }),
  'basic.ack': message('basic.ack', { tags: numbers }),
  'basic.nack': message('basic.nack', { tags: numbers, requeue: z.boolean() }),
}

export const brokerSchemas = schemas as unknown as BrokerSchemas
