import type { History } from '../../../checks/history.ts'
import type { Property } from '../../../checks/property.ts'
import type { Settings } from '../../../explore/scenario/scenario.ts'
import type { Dialogue } from '../../../nodes/maelstrom/client.ts'
import type { Body } from '../../../nodes/maelstrom/messages.ts'
import type { Millis, NodeId, PlainData, Random } from '../../../sim/machine/machine.ts'

/** The load, network and pass criteria of a Maelstrom test. */
export interface MaelstromParameters {
  /** For `broadcast`: the topology that is sent to the nodes. */
  readonly topology?: string
  /** For transaction workloads: the isolation levels to check, separated by commas. */
  readonly consistency?: string
  /** Requests per second, generated as in Maelstrom. Default: a short workload of `operations` requests. */
  readonly rate?: number
  /** How long requests and faults last. Default: half of the duration. */
  readonly timeLimitMs?: Millis
  /** The latency between nodes. Default: a few milliseconds, varied by the seed. */
  readonly latencyMs?: Millis
  /** The fraction of requests that must succeed, from 0 to 1. */
  readonly availability?: number
  /** The limit for messages between nodes and services, divided by the number of operations. */
  readonly maxMessagesPerOperation?: number
  /** For `broadcast` and `g-set`: the limit for the median time until every read contains a value. */
  readonly maxMedianLatencyMs?: Millis
  /** Like `maxMedianLatencyMs`, for the slowest value. */
  readonly maxLatencyMs?: Millis
}

export interface MaelstromSettings extends Settings, MaelstromParameters {
  /** The number in the name of the first node. Default: 0. */
  readonly firstNode?: number
  readonly latencyDistribution?: 'constant' | 'uniform' | 'exponential'
  /** Adds Maelstrom's partitions, which begin and end at this mean interval. */
  readonly partitionIntervalMs?: Millis
  readonly keyCount?: number
  readonly maxWritesPerKey?: number
  readonly maxTransactionLength?: number
}

export type Metrics = Readonly<Record<string, number>>

/** Identifies the operation being generated. */
export interface Turn {
  /** The node that receives the request. */
  readonly node: NodeId
  /** Counts the client's operations from 0. */
  readonly index: number
  /** Unique within a run. */
  readonly number: number
}

/** A Maelstrom workload: its requests and the properties that a program must satisfy. */
export interface Workload {
  readonly about: string
  readonly defaults: Pick<Settings, 'nodes' | 'operations'>
  readonly dialogue: Dialogue
  readonly operation: (random: Random, turn: Turn) => PlainData
  /** Replaces `operation` in a run with a rate. It generates the operations of all clients, in order. */
  readonly generator?: (settings: MaelstromSettings) => Workload['operation']
  /** How long a client waits for a response. Default: 5 s. */
  readonly timeoutMs?: (settings: MaelstromSettings) => Millis
  /** The time to reserve for a final read that takes many requests. */
  readonly finalReadMs?: Millis
  readonly metrics?: (history: History) => Metrics
  /** The final read that each client sends after the quiet period. */
  readonly last?: (node: NodeId) => PlainData
  /** The requests sent to nodes after `init` and before any client request. */
  readonly setUp?: (nodes: readonly NodeId[], settings: MaelstromSettings) => readonly Body[]
  readonly properties: (settings: MaelstromSettings) => readonly Property[]
}

/** The values of a collection, in an order that does not depend on how it was stored. */
export function sorted(values: readonly PlainData[]): PlainData {
  if (values.every((value) => typeof value === 'number')) return [...values].sort((a, b) => a - b)
  const keyed = values.map((value) => ({ value, text: JSON.stringify(value) }))
  const before = (a: (typeof keyed)[number], b: (typeof keyed)[number]): boolean =>
    typeof a.value === 'number' && typeof b.value === 'number' ? a.value < b.value : a.text < b.text
  return keyed.sort((a, b) => (before(a, b) ? -1 : before(b, a) ? 1 : 0)).map(({ value }) => value)
}
