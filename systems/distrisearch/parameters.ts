import { z } from 'zod'
import { SEARCH_PARAMETERS, type SearchParameters } from '../../nodes/deployments/distrisearch.ts'
import { durationSchema, durationUpTo, formatDuration } from '../../nodes/system/duration.ts'

export const defaultSearchParameters = {
  REPLICAS: SEARCH_PARAMETERS.REPLICAS,
  WRITE_QUORUM: SEARCH_PARAMETERS.WRITE_QUORUM,
  READ_QUORUM: SEARCH_PARAMETERS.READ_QUORUM,
  GOSSIP_INTERVAL: formatDuration(SEARCH_PARAMETERS.GOSSIP_INTERVAL),
  SUSPECT_AFTER: formatDuration(SEARCH_PARAMETERS.SUSPECT_AFTER),
  REQUEST_TIMEOUT: formatDuration(SEARCH_PARAMETERS.REQUEST_TIMEOUT),
  COLLECT_AFTER: formatDuration(SEARCH_PARAMETERS.COLLECT_AFTER),
  REPLACE_AFTER: formatDuration(SEARCH_PARAMETERS.REPLACE_AFTER),
  HEARTBEAT_TIMEOUT: formatDuration(SEARCH_PARAMETERS.HEARTBEAT_TIMEOUT),
  ELECTION_INTERVAL: SEARCH_PARAMETERS.ELECTION_INTERVAL.map(formatDuration),
  AUDIT_RETENTION_DAYS: SEARCH_PARAMETERS.AUDIT_RETENTION_DAYS,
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
    // The parameters files of earlier releases lack it.
    AUDIT_RETENTION_DAYS: z.int().min(1).default(SEARCH_PARAMETERS.AUDIT_RETENTION_DAYS),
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
