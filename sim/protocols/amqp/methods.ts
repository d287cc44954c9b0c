import type { Table } from './values.ts'

export const FIELD_TYPES = {
  reserved1: 1,
  versionMajor: 1,
  versionMinor: 1,
  reserved2: 2,
  channelMax: 2,
  heartbeat: 2,
  replyCode: 2,
  prefetchCount: 2,
  reserved4: 4,
  frameMax: 4,
  methodId: 4,
  messageCount: 4,
  consumerCount: 4,
  prefetchSize: 4,
  deliveryTag: 8,
  virtualHost: 'short string',
  replyText: 'short string',
  exchange: 'short string',
  type: 'short string',
  queue: 'short string',
  routingKey: 'short string',
  consumerTag: 'short string',
  mechanisms: 'long string',
  locales: 'long string',
  peerProperties: 'table',
  arguments: 'table',
  passive: 'bit',
  durable: 'bit',
  autoDelete: 'bit',
  internal: 'bit',
  noWait: 'bit',
  ifUnused: 'bit',
  ifEmpty: 'bit',
  exclusive: 'bit',
  global: 'bit',
  noLocal: 'bit',
  noAck: 'bit',
  mandatory: 'bit',
  immediate: 'bit',
  redelivered: 'bit',
  multiple: 'bit',
  requeue: 'bit',
} as const

/** The properties of a message, in the order of their flags. */
export const PROPERTY_TYPES = {
  contentType: 'short string',
  contentEncoding: 'short string',
  headers: 'table',
  deliveryMode: 1,
  priority: 1,
  correlationId: 'short string',
  replyTo: 'short string',
  expiration: 'short string',
  messageId: 'short string',
  timestamp: 8,
  type: 'short string',
  userId: 'short string',
  appId: 'short string',
  clusterId: 'short string',
} as const

type ValuesOf<Types> = {
  readonly [Name in keyof Types]: Types[Name] extends number
    ? number
    : Types[Name] extends 'bit'
      ? boolean
      : Types[Name] extends 'table'
        ? Table
        : string
}

/** The fields of all methods. A method has only those that `METHODS` lists for it. */
export type MethodFields = ValuesOf<typeof FIELD_TYPES>
export type Properties = Partial<ValuesOf<typeof PROPERTY_TYPES>>

export interface Method {
  /** The class in the upper 16 bits, and the method in the lower. */
  readonly id: number
  readonly fields: readonly (keyof MethodFields)[]
}

function method(classId: number, methodId: number, fields?: string): Method {
  return { id: (classId << 16) | methodId, fields: (fields?.split(' ') ?? []) as Method['fields'] }
}

/**
 * The methods by name. Unused trailing fields of client methods are omitted, which keeps credentials out of reports.
 */
export const METHODS: Readonly<Record<string, Method>> = {
  'connection.start': method(10, 10, 'versionMajor versionMinor peerProperties mechanisms locales'),
  'connection.start-ok': method(10, 11),
  'connection.tune': method(10, 30, 'channelMax frameMax heartbeat'),
  'connection.tune-ok': method(10, 31, 'channelMax frameMax heartbeat'),
  'connection.open': method(10, 40, 'virtualHost'),
  'connection.open-ok': method(10, 41, 'reserved1'),
  'connection.close': method(10, 50, 'replyCode replyText methodId'),
  'connection.close-ok': method(10, 51),
  'connection.update-secret': method(10, 70),
  'channel.open': method(20, 10, 'reserved1'),
  'channel.open-ok': method(20, 11, 'reserved4'),
  'channel.flow': method(20, 20),
  'channel.close': method(20, 40, 'replyCode replyText methodId'),
  'channel.close-ok': method(20, 41),
  'exchange.declare': method(40, 10, 'reserved2 exchange type passive durable autoDelete internal noWait arguments'),
  'exchange.declare-ok': method(40, 11),
  'exchange.delete': method(40, 20, 'reserved2 exchange ifUnused noWait'),
  'exchange.delete-ok': method(40, 21),
  'exchange.bind': method(40, 30),
  'exchange.unbind': method(40, 40),
  'queue.declare': method(50, 10, 'reserved2 queue passive durable exclusive autoDelete noWait arguments'),
  'queue.declare-ok': method(50, 11, 'queue messageCount consumerCount'),
  'queue.bind': method(50, 20, 'reserved2 queue exchange routingKey noWait arguments'),
  'queue.bind-ok': method(50, 21),
  'queue.purge': method(50, 30, 'reserved2 queue noWait'),
  'queue.purge-ok': method(50, 31, 'messageCount'),
  'queue.delete': method(50, 40, 'reserved2 queue ifUnused ifEmpty noWait'),
  'queue.delete-ok': method(50, 41, 'messageCount'),
  'queue.unbind': method(50, 50, 'reserved2 queue exchange routingKey arguments'),
  'queue.unbind-ok': method(50, 51),
  'basic.qos': method(60, 10, 'prefetchSize prefetchCount global'),
  'basic.qos-ok': method(60, 11),
  'basic.consume': method(60, 20, 'reserved2 queue consumerTag noLocal noAck exclusive noWait arguments'),
  'basic.consume-ok': method(60, 21, 'consumerTag'),
  'basic.cancel': method(60, 30, 'consumerTag noWait'),
  'basic.cancel-ok': method(60, 31, 'consumerTag'),
  'basic.publish': method(60, 40, 'reserved2 exchange routingKey mandatory immediate'),
  'basic.return': method(60, 50, 'replyCode replyText exchange routingKey'),
  'basic.deliver': method(60, 60, 'consumerTag deliveryTag redelivered exchange routingKey'),
  'basic.get': method(60, 70, 'reserved2 queue noAck'),
  'basic.get-ok': method(60, 71, 'deliveryTag redelivered exchange routingKey messageCount'),
  'basic.get-empty': method(60, 72, 'reserved1'),
  'basic.ack': method(60, 80, 'deliveryTag multiple'),
  'basic.reject': method(60, 90, 'deliveryTag requeue'),
  'basic.recover-async': method(60, 100),
  'basic.recover': method(60, 110, 'requeue'),
  'basic.recover-ok': method(60, 111),
  'basic.nack': method(60, 120, 'deliveryTag multiple requeue'),
  'confirm.select': method(85, 10, 'noWait'),
  'confirm.select-ok': method(85, 11),
  'tx.select': method(90, 10),
  'tx.commit': method(90, 20),
  'tx.rollback': method(90, 30),
}
