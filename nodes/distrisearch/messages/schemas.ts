import { z } from 'zod'
import type { Schema } from '../../../sim/machine/protocol.ts'
import { claimSchema } from '../files/claim.ts'
import {
  fileName,
  hashSchema,
  MOST_PIECES,
  revisionSchema,
  uploadSchema,
  versionFields,
  versionSchema,
} from '../files/version-schema.ts'
import { serviceSchema, STATUSES } from '../control/registry.ts'
import type { SearchMessage } from './messages.ts'
import { CONSISTENCY_LEVELS } from './requests.ts'

/** Schemas for messages from the network. The storage enforces its own limit on value size. */
export type SearchSchemas = {
  readonly [Type in SearchMessage['type']]: Schema<Extract<SearchMessage, { readonly type: Type }>>
}

export const MOST_HITS = 1_000
/** The maximum number of public folders. */
export const MAX_FOLDERS = 1_000
const MAX_ARCS = 100_000
const MAX_MEMBERS = 10_000

const count = z.int().nonnegative()
const milliseconds = z.number().nonnegative()
const text = z.string()
const position = z.string().regex(/^[0-9a-f]{40}$/)
const bytes = z.instanceof(Uint8Array)
const piece = { upload: uploadSchema, hash: hashSchema }

const search = z.strictObject({
  type: z.literal('SEARCH'),
  words: z.string().max(1_000),
  types: z.array(z.string().max(64)).max(100).optional(),
  uploads: z.array(uploadSchema).max(MOST_HITS).optional(),
  fileId: hashSchema.optional(),
  folder: z.string().max(4_096).optional(),
  folderAlias: text.optional(),
  list: z.strictObject({ keyPrefix: text, afterKey: text }).optional(),
  needsAllReplicas: z.boolean().optional(),
  within: z
    .array(z.strictObject({ ...fileName, path: z.string().max(4_096) }))
    .max(MAX_FOLDERS)
    .optional(),
  minimumBytes: z.number().optional(),
  maximumBytes: z.number().optional(),
  modifiedFromMs: z.number().optional(),
  modifiedUntilMs: z.number().optional(),
  limit: z.int().min(1).max(MOST_HITS),
  isThorough: z.boolean().optional(),
  trace: z.record(z.string().max(64), z.string().max(1_024)).optional(),
})
const checkpointReadings = [
  z.strictObject({ type: z.literal('CHECKPOINT FILES'), checkpoint: count, after: z.union([z.literal(''), position]) }),
  z.strictObject({ type: z.literal('CHECKPOINT PIECE'), checkpoint: count, ...piece }),
] as const
const request = z.discriminatedUnion('type', [
  z.strictObject({ type: z.literal('STORE PIECE'), ...piece, bytes }),
  z.strictObject({
    type: z.literal('DROP PIECES'),
    upload: piece.upload,
    hashes: z.array(piece.hash).max(MOST_PIECES),
  }),
  z.strictObject({ type: z.literal('FETCH PIECE'), ...piece }),
  z.strictObject({
    type: z.literal('STORE FILE'),
    file: z.strictObject({ ...versionFields, revision: revisionSchema.optional() }),
    follows: uploadSchema.nullable().optional(),
  }),
  z.strictObject({ type: z.literal('STORE CLAIM'), ...fileName, claim: claimSchema }),
  z.strictObject({ type: z.literal('FIND CLAIMS'), ...fileName }),
  z.strictObject({
    type: z.literal('FIND FILE'),
    consistency: z.enum(CONSISTENCY_LEVELS).optional(),
    ...fileName,
  }),
  z.strictObject({ type: z.literal('FIND COPIES'), ...fileName }),
  z.strictObject({ type: z.literal('NODES') }),
  z.strictObject({ type: z.literal('MERKLE ROOT') }),
  z.strictObject({ type: z.literal('HEALTH') }),
  z.strictObject({ type: z.literal('TAKE CHECKPOINT') }),
  ...checkpointReadings,
  search,
])
const url = z.string().min(1).max(64)
const holding = { name: z.string().min(1).max(256), isWorker: z.boolean(), files: count, bytes: count }
const shownNode = z.strictObject({
  ...holding,
  url,
  status: z.enum(STATUSES),
  isCoordinator: z.boolean(),
  isSelf: z.boolean(),
  record: z.strictObject({ upMs: milliseconds, downMs: milliseconds, failures: count }).nullable(),
})
const event = z.discriminatedUnion('type', [
  z.strictObject({
    type: z.enum(['node_joined', 'node_left', 'leader_elected', 'replication_required']),
    node: z.string(),
    url,
  }),
  z.strictObject({ type: z.enum(['file_indexed', 'file_deleted']), ...fileName }),
])
const found = z.strictObject({
  ...fileName,
  ...piece,
  revision: revisionSchema,
  type: text,
  sizeBytes: count,
  modifiedMs: z.number(),
  snippet: text,
  marked: z.array(z.tuple([count, count])),
  score: z.number(),
})
const subRequest = { id: count, part: count, view: position }
const look = {
  ...subRequest,
  to: z.string().min(1).max(64),
  arcs: z.array(z.tuple([position, position])).max(MAX_ARCS),
  search,
}
const statistics = z.strictObject({
  files: count,
  fields: z.array(z.strictObject({ length: count, matches: z.array(count) })),
})
const hits = z.array(found).max(MOST_HITS)
const answer = z.strictObject({
  status: z.union([200, 400, 404, 409, 413, 503, 507].map((status) => z.literal(status))),
  message: text.optional(),
  mayTakeEffect: z.boolean().optional(),
  file: versionSchema.optional(),
  claims: z.array(claimSchema).optional(),
  bytes: bytes.optional(),
  hits: hits.optional(),
  unanswered: z.array(text).optional(),
  isWhole: z.boolean().optional(),
  hasUnsearchedText: z.boolean().optional(),
  copies: z.array(text).optional(),
  nodes: z.array(shownNode).optional(),
  root: text.optional(),
  health: z
    .strictObject({ problem: text.nullable(), files: count, bytes: count, filesLackingCopies: count })
    .optional(),
  checkpoint: count.optional(),
  files: z.array(versionSchema).optional(),
  next: position.optional(),
})

const schemas = {
  Look: z.strictObject({ type: z.literal('Look'), ...look }),
  Count: z.strictObject({ type: z.literal('Count'), ...look }),
  Rank: z.strictObject({ type: z.literal('Rank'), ...look, statistics }),
  Seen: z.strictObject({
    type: z.literal('Seen'),
    ...subRequest,
    hits,
    isWhole: z.boolean(),
    hasUnsearchedText: z.boolean().optional(),
  }),
  Counted: z.strictObject({
    type: z.literal('Counted'),
    ...subRequest,
    counts: z.array(statistics).max(MAX_ARCS),
    isWhole: z.boolean(),
  }),
  Roster: z.strictObject({
    type: z.literal('Roster'),
    token: count,
    services: z.map(url, serviceSchema),
    clockMs: milliseconds,
    holdings: z.map(url, z.strictObject(holding)),
  }),
  Holding: z.strictObject({ type: z.literal('Holding'), holding: z.strictObject(holding) }),
  Subscribe: z.strictObject({ type: z.literal('Subscribe') }),
  Happened: z.strictObject({ type: z.literal('Happened'), event }),
  Heeded: z.strictObject({ type: z.literal('Heeded'), token: count }),
  Marker: z.strictObject({
    type: z.literal('Marker'),
    checkpoint: count,
    initiator: url,
    view: position,
    members: z.array(z.string().min(1).max(64)).max(MAX_MEMBERS),
  }),
  Recorded: z.strictObject({ type: z.literal('Recorded'), checkpoint: count }),
  ReadPart: z.strictObject({
    type: z.literal('ReadPart'),
    id: count,
    request: z.discriminatedUnion('type', checkpointReadings),
  }),
  PartRead: z.strictObject({ type: z.literal('PartRead'), id: count, answer }),
  Request: z.strictObject({ type: z.literal('Request'), id: count, request }),
  Answer: z.strictObject({ type: z.literal('Answer'), id: count, answer }),
}

export const searchSchemas = schemas as unknown as SearchSchemas
