import { z } from 'zod'
import type { Millis } from '../../sim/machine/machine.ts'
import { durationSchema, durationUpTo } from '../cluster/system/duration.ts'

/** The parsed parameters file, in milliseconds. It must be the same on all nodes of a ring. */
export interface SearchParameters {
  /** The number of nodes that store each file. */
  readonly REPLICAS: number
  readonly WRITE_QUORUM: number
  readonly READ_QUORUM: number
  readonly GOSSIP_INTERVAL: Millis
  readonly SUSPECT_AFTER: Millis
  readonly REQUEST_TIMEOUT: Millis
  /** The minimum time to keep a tombstone. */
  readonly COLLECT_AFTER: Millis
  /** How long a node may be down before the others take over its copies. Null, written `never`, turns that off. */
  readonly REPLACE_AFTER?: Millis | null
  /** The heartbeat interval of the Raft group that holds the registry. */
  readonly HEARTBEAT_TIMEOUT: Millis
  /** Each election timeout is drawn at random from this range. */
  readonly ELECTION_INTERVAL: readonly [min: Millis, max: Millis]
}

export const defaultSearchParameters = {
  REPLICAS: 3,
  WRITE_QUORUM: 2,
  READ_QUORUM: 2,
  GOSSIP_INTERVAL: '1s',
  SUSPECT_AFTER: '5s',
  REQUEST_TIMEOUT: '10s',
  COLLECT_AFTER: '10m',
  // Long enough for a reboot or an upgrade, which should not move any data.
  REPLACE_AFTER: '10m',
  HEARTBEAT_TIMEOUT: '200ms',
  ELECTION_INTERVAL: ['2s', '4s'],
}

const count = z.int().min(1).max(16)

const MONTH_MS = 30 * 24 * 3_600_000
/** The parameters files of earlier releases lack it. */
const replaceAfter = z
  .string()
  .default(defaultSearchParameters.REPLACE_AFTER)
  .transform((text) => (text === 'never' ? null : text))
  .pipe(durationUpTo(MONTH_MS).nullable())

export const searchParametersSchema: z.ZodType<SearchParameters, unknown> = z
  .strictObject({
    REPLICAS: count,
    WRITE_QUORUM: count,
    READ_QUORUM: count,
    GOSSIP_INTERVAL: durationSchema,
    SUSPECT_AFTER: durationSchema,
    REQUEST_TIMEOUT: durationSchema,
    COLLECT_AFTER: durationSchema,
    REPLACE_AFTER: replaceAfter,
    HEARTBEAT_TIMEOUT: durationSchema,
    ELECTION_INTERVAL: z.tuple([durationSchema, durationSchema]),
  })
  .refine(({ REPLICAS, WRITE_QUORUM, READ_QUORUM }) => Math.max(WRITE_QUORUM, READ_QUORUM) <= REPLICAS, {
    path: ['REPLICAS'],
    message: 'must be at least WRITE_QUORUM and READ_QUORUM',
  })
  .refine(({ REPLICAS, WRITE_QUORUM, READ_QUORUM }) => WRITE_QUORUM + READ_QUORUM > REPLICAS, {
    path: ['READ_QUORUM'],
    message: 'READ_QUORUM + WRITE_QUORUM must exceed REPLICAS, or a download may miss the last upload',
  })
  .refine(({ SUSPECT_AFTER, GOSSIP_INTERVAL }) => 3 * GOSSIP_INTERVAL <= SUSPECT_AFTER, {
    path: ['SUSPECT_AFTER'],
    message: 'must be at least three times GOSSIP_INTERVAL, or live nodes are suspected',
  })
  .refine(({ HEARTBEAT_TIMEOUT, ELECTION_INTERVAL: [min, max] }) => 2 * HEARTBEAT_TIMEOUT <= min && min < max, {
    path: ['ELECTION_INTERVAL'],
    message: 'the minimum must be below the maximum, and at least twice HEARTBEAT_TIMEOUT',
  })

/** Returns the parameters for a replication factor, with majority quorums. */
export function replicasAsParameters(replicas: number): Readonly<Record<string, unknown>> {
  const majority = Math.floor(replicas / 2) + 1
  return { REPLICAS: replicas, WRITE_QUORUM: majority, READ_QUORUM: majority }
}
