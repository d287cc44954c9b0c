/** The parameters of `dht-kv`, and the options that they give to a node. */
import type { Millis } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { dhtProtocol } from '../dht/messages/protocol.ts'
import { defaultDhtOptions, type DhtOptions } from '../dht/state/dht.ts'
import type { RingNodeInput } from './ring.ts'

/** The parsed parameters file, in milliseconds and bytes. It must be the same on all nodes of a ring. */
export interface DhtParameters {
  /** The number of nodes that store each key. */
  readonly REPLICAS: number
  readonly WRITE_QUORUM: number
  readonly READ_QUORUM: number
  /** The minimum number of a key's primary replicas in a write quorum. Fallback nodes can make up the rest. */
  readonly OWN_WRITES: number
  readonly GOSSIP_INTERVAL: Millis
  readonly SUSPECT_AFTER: Millis
  readonly REQUEST_TIMEOUT: Millis
  /** The maximum size of a key or a value. */
  readonly MAX_BYTES: number
  /** The minimum time to keep a tombstone. */
  readonly COLLECT_AFTER: Millis
  /** How many collected tombstones a node remembers, to reject late writes. */
  readonly MAX_COLLECTED_KEYS: number
}

export const DHT_PARAMETERS: DhtParameters = {
  REPLICAS: 3,
  WRITE_QUORUM: 2,
  READ_QUORUM: 2,
  OWN_WRITES: 1,
  GOSSIP_INTERVAL: 1_000,
  SUSPECT_AFTER: 5_000,
  REQUEST_TIMEOUT: 5_000,
  MAX_BYTES: 2 * 1024 * 1024,
  COLLECT_AFTER: 600_000,
  MAX_COLLECTED_KEYS: defaultDhtOptions.maxCollectedKeys,
}

export const DHT_KV_PROTOCOL: Protocol = dhtProtocol('stream', 'stream')

/** The size limit for all concurrent values of a key together, as a multiple of MAX_BYTES. */
const SIBLINGS_FACTOR = 8
/** Small requests wait behind the large ones on each stream and disk, so more would only add to their latency. */
const MAX_PENDING_BYTES = 16 * 1024 * 1024
/** A pending value is in memory several times. */
const PENDING_HEAP_SHARE = 1 / 32
/** In a join or a leave, each hop of a request waits behind a batch from every member, so the batches are small. */
const MIGRATION_BATCHES = { maxItemsPerMessage: 20, maxDigestsPerMessage: 200, maxStraysAtOnce: 60 }

export function dhtKvOptions(input: RingNodeInput<DhtParameters>): DhtOptions {
  const { seeds, tokens, parameters, insistsOn = 'all', heapBytes = Infinity } = input
  return {
    ...defaultDhtOptions,
    ...MIGRATION_BATCHES,
    seeds,
    tokens,
    displayName: input.name,
    insistsOn,
    replicas: parameters.REPLICAS,
    writeQuorum: parameters.WRITE_QUORUM,
    readQuorum: parameters.READ_QUORUM,
    ownWrites: parameters.OWN_WRITES,
    gossipEveryMs: parameters.GOSSIP_INTERVAL,
    suspectAfterMs: parameters.SUSPECT_AFTER,
    requestTimeoutMs: parameters.REQUEST_TIMEOUT,
    maxBytes: parameters.MAX_BYTES,
    maxItemBytes: SIBLINGS_FACTOR * parameters.MAX_BYTES,
    heapBytes,
    maxPendingBytes: Math.min(MAX_PENDING_BYTES, PENDING_HEAP_SHARE * heapBytes),
    collectAfterMs: parameters.COLLECT_AFTER,
    maxCollectedKeys: parameters.MAX_COLLECTED_KEYS,
  }
}
