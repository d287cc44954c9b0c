import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Death } from '../messages.ts'
import type { Binding, Exchange, Queue } from '../topology.ts'
import type { Journal } from '../../storage/journal.ts'
import type { Fifo } from './fifo.ts'

export interface BrokerState {
  readonly exchanges: Map<string, ExchangeState>
  readonly queues: Map<string, QueueState>
  /** The messages that any queue holds, by number. Numbers increase in arrival order. */
  readonly messages: Map<number, StoredMessage>
  nextMessage: number
  readonly connections: Map<NodeId, Connection>
  readonly log: Log
  /** The reason that publishers are blocked, if any. */
  alarm: 'memory' | 'disk' | null
  readonly tally: Tally
}

export interface ExchangeState {
  readonly exchange: Required<Exchange>
  /** The queues that are bound, by the binding's key. */
  readonly bindings: Map<string, string[]>
}

/** A queue. Each of its messages is fresh, returned or unacked. */
export interface QueueState {
  readonly queue: Queue
  /** The node whose connection an exclusive queue belongs to. */
  readonly owner: NodeId | null
  readonly fresh: Fifo
  /** Requeued messages, whose numbers are lower than those of all fresh ones. */
  readonly returned: Fifo
  /** The requeue count of each message that has been requeued. */
  readonly returns: Map<number, number>
  /** The messages delivered but not yet acknowledged. */
  readonly unacked: Set<number>
  /** The total body size of the ready messages. */
  readyBytes: number
  /** Oldest first. `turn` is the index of the next to receive a message. */
  readonly consumers: ConsumerKey[]
  turn: number
  /** The persisted mark up to which messages may be delivered. */
  deliverableUpTo: number
  /** Messages up to this number may have been delivered before the last restart. */
  doubtfulUpTo: number
}

export interface ConsumerKey {
  readonly client: NodeId
  readonly consumer: string
}

/** A message's location in the log and its in-memory metadata. */
export interface StoredMessage {
  segment: number
  offset: number
  recordBytes: number
  readonly bodyBytes: number
  /** False for a transient message, which a restart discards. */
  readonly isPersistent: boolean
  /** The names of the queues that hold it. */
  queues: readonly string[]
}

/** A message's content as stored in the log. */
export interface StoredContent {
  readonly exchange: string
  readonly routingKey: string
  readonly messageId: string
  readonly body: Uint8Array
  readonly death?: Death
  /** The queues that dead-lettered it since its last rejection, for cycle detection. */
  readonly passed?: readonly string[]
}

export interface Connection {
  readonly connection: number
  readonly heartbeatMs: Millis
  heardAtMs: Millis
  readonly consumers: Map<string, Consumer>
  readonly unacked: Map<number, Unacked>
  nextTag: number
  /** Whether the connection has published. Only publishers are blocked by alarms. */
  isPublisher: boolean
}

export interface Consumer {
  readonly queue: string
  readonly prefetch: number
  readonly exclusive: boolean
  readonly noAck: boolean
  unacked: number
}

export interface Unacked {
  readonly deliveredAtMs: Millis
  readonly consumer: string
  readonly queue: string
  readonly message: number
}

/** Counters for coverage properties. */
export interface Tally {
  requeued: number
  deadLettered: number
  dropped: number
  refused: number
  evicted: number
  moved: number
  removedSegments: number
  alarms: number
}

/**
 * The broker's persistent state, in append-only segment files. A message is stored once for all its queues, and is read
 * back if its body is not cached.
 */
export interface Log {
  /** The newest segment. */
  journal: Journal
  newest: number
  /** The retained segments by number, oldest first. */
  readonly segments: Map<number, Segment>
  /** Bytes of bodies in memory. */
  contentBytes: number
  /** Bytes of all segments, and of the records of messages that some queue holds. */
  bytes: number
  liveBytes: number
  /** Whether a write has failed because the disk is full, or a message has not fitted beside the reserve. */
  isFull: boolean
  /** Records waiting for disk space. None of them has been confirmed to a client. */
  deferred: LaterRecord[]
  /** The number of settlements since startup, and how many of them are durable. */
  settled: number
  settledDurably: number
  isFlushing: boolean
  /** Whether the logged delivery marks are valid. If not, any message may have been delivered. */
  isExact: boolean
}

export interface Segment {
  bytes: number
  /** The messages in this segment that are still in some queue. */
  readonly live: Set<number>
  /** The cached bodies of those messages. */
  readonly contents: Map<number, StoredContent>
}

/** Records that need no sync of their own. */
export type LaterRecord =
  | readonly [kind: 'settled' | 'returned', queue: string, ...numbers: readonly number[]]
  | readonly [kind: 'declared', exchanges: readonly Exchange[], queues: readonly Queue[], bindings: readonly Binding[]]
  | readonly [kind: 'deleted', exchanges: readonly string[], queues: readonly string[]]
