import { z } from 'zod'
import type { Schema } from '../../../sim/machine/protocol.ts'
import { MOST_TOKENS } from './member.ts'
import type { DhtMessage } from './messages.ts'
import { MAX_COUNT } from './requests.ts'

/**
 * Schemas for messages from the network, so that a malformed message cannot corrupt a node's state. Key and value sizes
 * are limited at the client API, and message sizes by the frame limit.
 */
export type DhtSchemas = {
  readonly [Type in DhtMessage['type']]: Schema<Extract<DhtMessage, { readonly type: Type }>>
}

const MAX_ENTRIES = 100_000

const count = z.int().nonnegative()
const id = count
/** A member or an author: a UUID. */
const nodeId = z.string().min(1).max(64)
/** Names are printed, so they must not contain terminal control characters. */
const name = z.string().regex(/^[A-Za-z0-9][A-Za-z0-9 ._:/-]{0,63}$/)
const uri = z.string().regex(/^[!-~]{1,64}$/)
const position = z.string().regex(/^[0-9a-f]{40}$/)
const from = z.union([z.literal(''), position])
const digest = z.string().regex(/^[0-9a-f]{16}$/)
/** Empty until the node has a view. */
const view = z.union([z.literal(''), position])
const actor = z.string().min(1).max(128)
const counted = z
  .int()
  .min(1)
  .max(2 * MAX_COUNT)

const list = <Item extends z.ZodType>(item: Item): z.ZodArray<Item> => z.array(item).max(MAX_ENTRIES)
const message = <Type extends string, Shape extends z.core.$ZodLooseShape>(type: Type, shape: Shape) =>
  z.strictObject({ type: z.literal(type), ...shape })

const member = z.strictObject({ id: nodeId, name, uri, tokens: z.array(position).min(1).max(MOST_TOKENS) })
const copies = z.int().min(1).max(64)
const eventFields = {
  clock: z.int().min(1).max(MAX_COUNT),
  author: nodeId,
  serial: z.int().min(1).max(MAX_COUNT),
  timestampMs: z.number(),
  member,
}
const wideKeys = z.strictObject({ prefix: z.string().min(1), maxReplicas: copies.refine((most) => most % 2 === 1) })
const event = z.discriminatedUnion('type', [
  z.strictObject({ type: z.enum(['ADD', 'LEAVE', 'REMOVE']), ...eventFields }),
  message('WIDEN', { ...eventFields, wideKeys }),
])
const quorums = z
  .strictObject({ replicas: copies, writeQuorum: copies, readQuorum: copies, ownWrites: copies })
  .optional()
const eventDigest = list(z.tuple([nodeId, count]))
const recordDigest = list(z.tuple([nodeId, count, count]))
const record = z.strictObject({
  owner: nodeId,
  generation: count,
  version: count,
  content: z.strictObject({ synced: view, isFull: z.literal(true).optional() }),
})

const bytes = z.instanceof(Uint8Array)
const value = z.union([z.string(), bytes])
const dot = z.strictObject({ actor, count: counted })
const clock = z.map(actor, counted)
const siblings = z.strictObject({
  clock,
  versions: list(z.strictObject({ dot, value: value.nullable() })),
})
const item = z.strictObject({ key: z.string(), siblings })
const merklePart = z.union([
  z.strictObject({ prefix: z.string().regex(/^[0-9a-f]{0,40}$/), digest: z.union([z.literal(''), digest]) }),
  z.strictObject({ prefix: z.string().regex(/^[0-9a-f]{0,40}$/), entries: list(z.tuple([position, digest])) }),
])

/** The context that a node gives to a write is a whole clock. The client API has lower limits. */
const context = list(z.tuple([actor, counted]))
const keyRequests = [
  message('GET', { key: z.string() }),
  message('PUT', {
    key: z.string(),
    value,
    context: context.optional(),
    isImmutable: z.literal(true).optional(),
    mayUseReserve: z.literal(true).optional(),
  }),
  message('DELETE', { key: z.string(), context: context.optional() }),
] as const
/** The ADD request, exported for the HTTP API. */
export const addSchema = message('ADD', { member })
const request = z.discriminatedUnion('type', [
  ...keyRequests,
  message('EVENTS', {}),
  message('JOIN', {}),
  message('SHUTDOWN', {}),
  addSchema,
  message('REMOVE', { nodeId, force: z.boolean().optional() }),
  message('ITEMS', { after: from.optional(), limit: count.optional(), cut: count.optional() }),
  message('RING', {}),
  message('COPIES', { key: z.string() }),
  message('GET LIVE', { key: z.string() }),
])
const shownEvent = z.strictObject({
  timestamp: z.number(),
  type: z.enum(['ADD', 'REMOVE']),
  nodeId,
  name,
  uri,
  tokens: z.array(z.strictObject({ value: position })),
})
const answer = z.strictObject({
  status: z.literal([200, 400, 404, 409, 413, 503, 507]),
  message: z.string().optional(),
  values: list(z.string()).optional(),
  bytes: list(bytes).optional(),
  context: context.optional(),
  isComplete: z.boolean().optional(),
  mayTakeEffect: z.literal(true).optional(),
  events: list(shownEvent).optional(),
  items: list(z.strictObject({ position, key: z.string(), values: list(z.string()), isStray: z.boolean() })).optional(),
  next: position.optional(),
  held: list(count).optional(),
  position: position.optional(),
  copies: list(
    z.strictObject({ nodeId, name, uri, isReplica: z.boolean(), values: list(z.string()).nullable() }),
  ).optional(),
  members: list(
    z.strictObject({
      nodeId,
      name,
      uri,
      tokens: list(position),
      isSuspected: z.boolean(),
      isSelf: z.boolean(),
    }),
  ).optional(),
})

/** The fields shared by replica requests. */
const header = { view, to: nodeId }
const by = nodeId

const schemas = {
  GossipSyn: message('GossipSyn', { events: eventDigest, records: recordDigest, quorums }),
  GossipAck: message('GossipAck', {
    events: list(event),
    records: list(record),
    known: z.strictObject({ events: eventDigest, records: recordDigest }).nullable(),
    quorums,
  }),
  Forward: message('Forward', { id, request, hops: count }),
  Forwarded: message('Forwarded', { id, answer }),
  Store: message('Store', { id, ...header, item, standInFor: nodeId.nullable() }),
  Stored: message('Stored', { id, view, by }),
  Read: message('Read', { id, ...header, key: z.string() }),
  Found: message('Found', { id, view, by, siblings }),
  ReadClock: message('ReadClock', { id, ...header, key: z.string() }),
  ClockFound: message('ClockFound', { id, view, by, clock }),
  Fetch: message('Fetch', { ...header, by, after: from }),
  Offer: message('Offer', { view, by, after: from, digests: list(z.tuple([position, digest])), isLast: z.boolean() }),
  Pull: message('Pull', { ...header, by, positions: list(position) }),
  Pulled: message('Pulled', { view, by, items: list(item), missing: list(position) }),
  Handover: message('Handover', { id, ...header, items: list(item) }),
  HandedOver: message('HandedOver', { id, view, by }),
  Compare: message('Compare', { ...header, by, parts: list(z.strictObject({ arc: position, part: merklePart })) }),
  Collect: message('Collect', { ...header, by, position, digest, isAgreed: z.boolean() }),
  Collectable: message('Collectable', { ...header, by, position, digest }),
  Shorten: message('Shorten', { id, ...header, by, position, writers: clock, isAgreed: z.boolean() }),
  Shortenable: message('Shortenable', { id, ...header, by, position }),
  Request: message('Request', { id, request }),
  Answer: message('Answer', { id, answer }),
  Committed: message('Committed', {}),
  Compacted: message('Compacted', {}),
}

export const dhtSchemas = schemas as unknown as DhtSchemas
