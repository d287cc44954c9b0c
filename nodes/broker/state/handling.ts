import type { Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { BrokerMessage, Death, Delivered } from '../messages.ts'
import type { BrokerState, Connection, Consumer, QueueState, StoredContent } from './state.ts'

export type BrokerTimer =
  /** Settled messages become durable, and what the disk had no room for is tried again. */
  | 'log'
  | { readonly type: 'heartbeat'; readonly client: NodeId }
  /** A client's link was full: on with what waits for it. */
  | { readonly type: 'deliver'; readonly client: NodeId }

export type BrokerContext = Context<BrokerMessage, BrokerTimer>

export interface BrokerOptions {
  /** Memory for messages and their metadata. Above it, publishers are blocked. Default: 256 MiB. */
  readonly memoryBytes: number
  /** Approximate size of a log segment. Smaller ones are reclaimed sooner. Default: 8 MiB. */
  readonly segmentBytes: number
  /** An acknowledgement is durable after this time at the latest, or with the next confirm. */
  readonly flushMs: Millis
  /** So many message numbers ahead are marked as delivered, so that not each delivery costs a sync. */
  readonly markAhead: number
  /** A consumer that holds a delivery this long is disconnected. Default: 30 minutes, as in RabbitMQ. */
  readonly consumerTimeoutMs: Millis
}

/** What a planted bug may change: each is what a correct broker does, by a name. */
export interface Rules {
  /** Before a persistent message is confirmed. */
  readonly makeDurable: (broker: Broker) => void
  /** Where messages go that come back to a queue. */
  readonly requeue: (queue: QueueState, messages: readonly number[]) => void
  /** Which deliveries an acknowledgement of these tags settles. */
  readonly settledBy: (connection: Connection, tags: readonly number[]) => readonly number[]
  /** True where a consumer may get one more. */
  readonly hasRoom: (consumer: Consumer) => boolean
  readonly isRedelivered: (queue: QueueState, message: number) => boolean
  /** The consumers of a queue that may get messages now. */
  readonly activeConsumers: (queue: QueueState) => number
  /** True where a segment's messages are needed no more. */
  readonly isSpent: (broker: Broker, segment: number) => boolean
  /** True where a queue refuses a message that it has no room for. */
  readonly refusesWhenFull: (queue: QueueState) => boolean
  /** Records in a message why it is being dead-lettered from a queue. */
  readonly markDead: (content: StoredContent, queue: string, reason: DropReason) => StoredContent
}

/** Messages expire only in `rabbitmq()`. */
export type DropReason = Death['reason'] | 'expired'

/** A broker that handles an event. */
export interface Broker {
  readonly options: BrokerOptions
  readonly rules: Rules
  readonly state: BrokerState
  readonly ctx: BrokerContext
  /** Queues whose messages may go on their way once the event is dealt with. */
  readonly touched: Set<string>
  readonly outgoing: Map<Connection, OutgoingDeliveries>
}

/** What goes to one client when the event is dealt with. */
export interface OutgoingDeliveries {
  readonly client: NodeId
  consumer: string
  first: number
  messages: Delivered[]
  /** Of the messages that were not said yet. */
  bytes: number
  /** Of all for this client in this event. */
  allBytes: number
}
