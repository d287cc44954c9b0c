import { z } from 'zod'
import { DHT_PARAMETERS, type DhtParameters } from '../deployments/dht-kv.ts'
import { majorityQuorums } from '../deployments/ring.ts'
import { durationSchema, formatDuration } from '../system/duration.ts'
import { formatSize, sizeSchema } from './size.ts'

export const defaultDhtParameters = {
  REPLICAS: DHT_PARAMETERS.REPLICAS,
  WRITE_QUORUM: DHT_PARAMETERS.WRITE_QUORUM,
  READ_QUORUM: DHT_PARAMETERS.READ_QUORUM,
  OWN_WRITES: DHT_PARAMETERS.OWN_WRITES,
  GOSSIP_INTERVAL: formatDuration(DHT_PARAMETERS.GOSSIP_INTERVAL),
  SUSPECT_AFTER: formatDuration(DHT_PARAMETERS.SUSPECT_AFTER),
  REQUEST_TIMEOUT: formatDuration(DHT_PARAMETERS.REQUEST_TIMEOUT),
  MAX_BYTES: formatSize(DHT_PARAMETERS.MAX_BYTES),
  COLLECT_AFTER: formatDuration(DHT_PARAMETERS.COLLECT_AFTER),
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
    MAX_COLLECTED_KEYS: z.int().min(0).max(10_000_000).default(DHT_PARAMETERS.MAX_COLLECTED_KEYS),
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
  return { ...majorityQuorums(replicas), OWN_WRITES: DHT_PARAMETERS.OWN_WRITES }
}
