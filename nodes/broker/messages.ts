import type { Millis } from '../../sim/machine/machine.ts'
import type { BrokerTopology } from './topology.ts'

/**
 * The messages between a machine and its broker, normally handled by `brokerClient`. Names follow AMQP 0-9-1 and
 * semantics follow RabbitMQ, but publishes, deliveries and acknowledgements are batched.
 *
 * A node has one connection at a time. Every message carries the connection's number, which the client chooses, so that
 * stale messages can be ignored. When a connection ends, unacknowledged deliveries are requeued and pending confirms
 * are lost.
 */
export type BrokerMessage = BrokerRequest | BrokerReply | LogDurable

/** From a client to the broker. */
export type BrokerRequest =
  | OpenConnection
  | CloseConnection
  | Declare
  | Delete
  | Purge
  | Publish
  | Consume
  | Cancel
  | Ack
  | Nack
  | Heartbeat

/** From the broker to a client. */
export type BrokerReply =
  | Opened
  | Closed
  | Blocked
  | Unblocked
  | Done
  | Refused
  | Confirm
  | Return
  | Deliver
  | Cancelled
  | Heartbeat

interface OnConnection {
  readonly connection: number
}

/** A request that is answered by {@link Done} or {@link Refused} with its id. */
interface WithRequestId extends OnConnection {
  readonly id: number
}

// ── The connection ─────────────────────────────────────────────────────────────────────────────────────────────

/** Opens a connection, closing the node's previous one if any. */
export interface OpenConnection extends OnConnection {
  readonly type: 'connection.open'
  /** Each side sends a message at least this often, and disconnects after twice this long without one. */
  readonly heartbeatMs: Millis
}

export interface Opened extends OnConnection {
  readonly type: 'connection.opened'
}

/** Closes the connection gracefully. */
export interface CloseConnection extends OnConnection {
  readonly type: 'connection.close'
}

/** The broker has closed the connection, or does not know it. */
export interface Closed extends OnConnection {
  readonly type: 'connection.closed'
  readonly reason: string
}

export interface Heartbeat extends OnConnection {
  readonly type: 'connection.heartbeat'
}

/** The broker is low on memory or disk. Publishers must wait, while consumers continue to drain the queues. */
export interface Blocked extends OnConnection {
  readonly type: 'connection.blocked'
  readonly reason: string
}

export interface Unblocked extends OnConnection {
  readonly type: 'connection.unblocked'
}

// ── Exchanges and queues ───────────────────────────────────────────────────────────────────────────────────────

/** Declares exchanges, then queues, then bindings. If one is refused, the earlier ones remain. */
export interface Declare extends WithRequestId, BrokerTopology {
  readonly type: 'topology.declare'
}

/** Deletes exchanges and queues, ignoring missing ones. Messages are discarded and consumers get {@link Cancelled}. */
export interface Delete extends WithRequestId {
  readonly type: 'topology.delete'
  readonly exchanges?: readonly string[]
  readonly queues?: readonly string[]
}

/** Drops the messages that wait in a queue. Those that were delivered and not acknowledged stay. */
export interface Purge extends WithRequestId {
  readonly type: 'queue.purge'
  readonly queue: string
}

export interface Done extends WithRequestId {
  readonly type: 'request.done'
  /** In the reply to a {@link Declare}, the statistics of its queues. */
  readonly queues?: readonly QueueFigures[]
}

export interface QueueFigures {
  readonly queue: string
  /** How many messages wait for a consumer. */
  readonly messages: number
  readonly consumers: number
}

/** The request, or the part named in the reason, was rejected. The connection stays open. */
export interface Refused extends WithRequestId {
  readonly type: 'request.refused'
  readonly code: RefusalCode
  readonly reason: string
}

/**
 * AMQP reply codes. 403: access refused, such as a second exclusive consumer. 404: no such queue or exchange. 405:
 * locked by another connection. 406: it exists with different options, or the options conflict.
 */
export type RefusalCode = 403 | 404 | 405 | 406

// ── Publishing ─────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * Publishes messages in order. They are numbered consecutively from 1 on each connection, and may be confirmed in any
 * order. An unknown exchange closes the connection.
 */
export interface Publish extends OnConnection {
  readonly type: 'basic.publish'
  /** The number of the first message; the others follow. */
  readonly first: number
  readonly messages: readonly Published[]
}

export interface Published extends Content {
  /** Allows a broker crash to lose the message, so it can be confirmed without a sync. */
  readonly transient?: boolean
  /** Returns the message to the publisher if it cannot be routed to any queue. */
  readonly mandatory?: boolean
}

/** The part of a message that passes from the publisher to the consumer. */
export interface Content {
  /** '' is the default exchange. */
  readonly exchange: string
  readonly routingKey: string
  /** The publisher's id for the message, which consumers use to detect duplicates. */
  readonly messageId: string
  readonly body: Uint8Array
}

/**
 * Publisher confirms, by sequence number. `acked`: stored in every matching queue, if any, and synced if both message
 * and queue are durable. `nacked`: rejected because a queue, the memory or the disk is full.
 */
export interface Confirm extends OnConnection {
  readonly type: 'basic.confirm'
  readonly acked: readonly number[]
  readonly nacked: readonly number[]
}

/** The sequence numbers of mandatory messages that matched no queue. They are acked afterwards. */
export interface Return extends OnConnection {
  readonly type: 'basic.return'
  readonly unroutable: readonly number[]
}

// ── Consuming ──────────────────────────────────────────────────────────────────────────────────────────────────

export interface Consume extends WithRequestId {
  readonly type: 'basic.consume'
  /** The consumer's name, which must be unique on this connection. */
  readonly consumer: string
  readonly queue: string
  /** The maximum number of unacknowledged deliveries, or 0 for no limit. */
  readonly prefetch: number
  /** Prevents other consumers on the queue. */
  readonly exclusive?: boolean
  /** Treats messages as acknowledged when they are sent, so those in flight can be lost. */
  readonly noAck?: boolean
}

/** Stops a consumer. Its outstanding deliveries can still be acknowledged. */
export interface Cancel extends WithRequestId {
  readonly type: 'basic.cancel'
  readonly consumer: string
}

/** The broker ended a consumer: its queue is gone. */
export interface Cancelled extends OnConnection {
  readonly type: 'consumer.cancelled'
  readonly consumer: string
}

/** Messages for one consumer, in the order of the queue. */
export interface Deliver extends OnConnection {
  readonly type: 'basic.deliver'
  readonly consumer: string
  /** The first message's delivery tag. Tags are consecutive on each connection. */
  readonly first: number
  readonly messages: readonly Delivered[]
}

export interface Delivered extends Content {
  /** Whether the message may have been delivered before. A republished message counts as a new one. */
  readonly redelivered: boolean
  /** How often the message was requeued, if ever. Only quorum queues count this. */
  readonly deliveryCount?: number
  /** The reason and queue of the message's first dead-lettering. */
  readonly death?: Death
}

export interface Death {
  readonly queue: string
  readonly reason: 'rejected' | 'maxlen' | 'delivery_limit'
}

/** Acknowledges exactly these deliveries. Unknown tags are ignored. */
export interface Ack extends OnConnection {
  readonly type: 'basic.ack'
  readonly tags: readonly number[]
}

/**
 * Rejects deliveries. With `requeue` they return to their queue for immediate redelivery. Otherwise they are dropped or
 * dead-lettered.
 */
export interface Nack extends OnConnection {
  readonly type: 'basic.nack'
  readonly tags: readonly number[]
  readonly requeue: boolean
}

/** Sent by the broker to itself after a sync: this many settlements are now durable. */
export interface LogDurable {
  readonly type: 'log.durable'
  readonly settled: number
}
