import { z } from 'zod'
import { type DhtOptions, defaultDhtOptions } from '../../nodes/dht/state/dht.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import { durationSchema } from '../cluster/system/duration.ts'
import { sizeSchema } from '../cluster/system/size.ts'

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
  /** Absent only in older recordings, which must replay without it. */
  readonly MAX_COLLECTED_KEYS?: number
}

export const defaultDhtParameters = {
  REPLICAS: 3,
  WRITE_QUORUM: 2,
  READ_QUORUM: 2,
  OWN_WRITES: 1,
  GOSSIP_INTERVAL: '1s',
  SUSPECT_AFTER: '5s',
  REQUEST_TIMEOUT: '5s',
  MAX_BYTES: '2MiB',
  COLLECT_AFTER: '10m',
}

const count = z.int().min(1).max(16)

export const dhtParametersSchema: z.ZodType<DhtParameters, unknown> = z
  .strictObject({
    REPLICAS: count,
    WRITE_QUORUM: count,
    READ_QUORUM: count,
    OWN_WRITES: count,
    GOSSIP_INTERVAL: durationSchema,
    SUSPECT_AFTER: durationSchema,
    REQUEST_TIMEOUT: durationSchema,
    MAX_BYTES: sizeSchema,
    COLLECT_AFTER: durationSchema,
    MAX_COLLECTED_KEYS: z.int().min(0).max(10_000_000).default(defaultDhtOptions.maxCollectedKeys),
  })
  .refine(({ REPLICAS, WRITE_QUORUM }) => WRITE_QUORUM <= REPLICAS, {
    path: ['WRITE_QUORUM'],
    message: 'must not exceed REPLICAS',
  })
  .refine(({ REPLICAS, READ_QUORUM }) => READ_QUORUM <= REPLICAS, {
    path: ['READ_QUORUM'],
    message: 'must not exceed REPLICAS',
  })
  .refine(({ OWN_WRITES, WRITE_QUORUM }) => OWN_WRITES <= WRITE_QUORUM, {
    path: ['OWN_WRITES'],
    message: 'must not exceed WRITE_QUORUM',
  })
  .refine(({ SUSPECT_AFTER, GOSSIP_INTERVAL }) => 3 * GOSSIP_INTERVAL <= SUSPECT_AFTER, {
    path: ['SUSPECT_AFTER'],
    message: 'must be at least three times GOSSIP_INTERVAL, or live nodes will be suspected',
  })

/** Returns the parameters for a replication factor, with majority quorums. */
export function replicasAsParameters(replicas: number): Readonly<Record<string, unknown>> {
  const majority = Math.floor(replicas / 2) + 1
  return { REPLICAS: replicas, WRITE_QUORUM: majority, READ_QUORUM: majority, OWN_WRITES: 1 }
}

/** The size limit for all concurrent values of a key together, as a multiple of MAX_BYTES. */
const SIBLINGS_FACTOR = 8

export function optionsOf(parameters: DhtParameters): Partial<DhtOptions> {
  return {
    replicas: parameters.REPLICAS,
    writeQuorum: parameters.WRITE_QUORUM,
    readQuorum: parameters.READ_QUORUM,
    ownWrites: parameters.OWN_WRITES,
    gossipEveryMs: parameters.GOSSIP_INTERVAL,
    suspectAfterMs: parameters.SUSPECT_AFTER,
    requestTimeoutMs: parameters.REQUEST_TIMEOUT,
    maxBytes: parameters.MAX_BYTES,
    maxItemBytes: SIBLINGS_FACTOR * parameters.MAX_BYTES,
    collectAfterMs: parameters.COLLECT_AFTER,
    maxCollectedKeys: parameters.MAX_COLLECTED_KEYS ?? 0,
    // Only recordings of earlier releases lack that parameter, and they must replay with the rules of their time.
    confirmsReads: parameters.MAX_COLLECTED_KEYS !== undefined,
  }
}
