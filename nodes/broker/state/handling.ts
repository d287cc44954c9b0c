import type { Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { BrokerMessage, Death, Delivered } from '../messages.ts'
import type { BrokerState, Connection, Consumer, QueueState, StoredContent } from './state.ts'

export type BrokerTimer =
  /** Syncs settlements and retries writes that failed on a full disk. */
  | 'log'
  | { readonly type: 'heartbeat'; readonly client: NodeId }
  /** Retries delivery to a client whose connection was congested. */
  | { readonly type: 'deliver'; readonly client: NodeId }

export type BrokerContext = Context<BrokerMessage, BrokerTimer>

export interface BrokerOptions {
  /** Memory for messages and their metadata. Above it, publishers are blocked. Default: 256 MiB. */
  readonly memoryBytes: number
  /** Approximate size of a log segment. Smaller ones are reclaimed sooner. Default: 8 MiB. */
  readonly segmentBytes: number
  /** An acknowledgement is durable after this time at the latest, or with the next confirm. */
  readonly flushMs: Millis
  /** How far ahead messages are marked as possibly delivered, to avoid a sync for each delivery. */
  readonly markAhead: number
  /** A consumer that holds a delivery this long is disconnected. Default: 30 minutes, as in RabbitMQ. */
  readonly consumerTimeoutMs: Millis
}

/** The broker's critical decisions. A planted bug replaces one of them. */
export interface Rules {
  /** Called before a persistent message is confirmed. */
  readonly makeDurable: (broker: Broker) => void
  /** Puts requeued messages back into a queue. */
  readonly requeue: (queue: QueueState, messages: readonly number[]) => void
  /** Which deliveries an acknowledgement of these tags settles. */
  readonly settledBy: (connection: Connection, tags: readonly number[]) => readonly number[]
  /** Whether a consumer is below its prefetch limit. */
  readonly hasRoom: (consumer: Consumer) => boolean
  readonly isRedelivered: (queue: QueueState, message: number) => boolean
  /** How many of a queue's consumers, oldest first, may receive messages. */
  readonly activeConsumers: (queue: QueueState) => number
  /** Whether a segment can be deleted. */
  readonly isSpent: (broker: Broker, segment: number) => boolean
  /** Whether a full `reject-publish` queue rejects new messages. */
  readonly refusesWhenFull: (queue: QueueState) => boolean
  /** Records in a message why it is being dead-lettered from a queue. */
  readonly markDead: (content: StoredContent, queue: string, reason: DropReason) => StoredContent
}

/** Why a message is dropped or dead-lettered. Only the `rabbitmq()` service lets messages expire. */
export type DropReason = Death['reason'] | 'expired'

/** Everything that an event handler needs: the configuration, the mutable state and the context. */
export interface Broker {
  readonly options: BrokerOptions
  readonly rules: Rules
  readonly state: BrokerState
  readonly ctx: BrokerContext
  /** The queues to deliver from at the end of this event. */
  readonly touched: Set<string>
  readonly outgoing: Map<Connection, OutgoingDeliveries>
}

/** The deliveries batched for one client during an event. */
export interface OutgoingDeliveries {
  readonly client: NodeId
  consumer: string
  first: number
  messages: Delivered[]
  /** The body size of the unsent batch. */
  bytes: number
  /** The body size of all deliveries to this client in this event. */
  allBytes: number
}
