import { z } from 'zod'
import { keyResponse } from '../../nodes/dht/messages/key-response.ts'
import type { Member } from '../../nodes/dht/messages/member.ts'
import type { ClientAnswer, ClientRequest } from '../../nodes/dht/messages/messages.ts'
import { type Answer, type DhtRequest, parseRequest } from '../../nodes/dht/messages/requests.ts'
import { addSchema } from '../../nodes/dht/messages/schemas.ts'
import type { HttpEdgeOptions } from '../../runtime/http/http-edge.ts'
import type { HttpAnswer, HttpQuestion, HttpRoute } from '../../runtime/http/routes.ts'
import { schemaWords } from '../../sim/validation/schema-words.ts'
import { parseNodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { DhtParameters } from '../../nodes/deployments/dht-kv.ts'
import { ringPage } from './page/document.ts'

/** JSON can expand one character to six: \u0000. */
const MAX_JSON_EXPANSION = 6
/** Room for the rest of a request besides its key and value, mainly the context. */
const ENVELOPE_BYTES = 256 * 1024
/** Makes the HTTP timeout longer than the DHT's own. */
const SLACK_MS = 5_000
const ADMIN_BYTES = 256 * 1024
const DEFAULT_PAGE_SIZE = 200

/** Accepts any JSON, so that the handlers can produce their own error messages. */
const anyJson = { safeParse: (value: unknown) => ({ success: true as const, data: value }) }

/** A DHT node's HTTP API: one endpoint for reads and writes, and several for administration. */
export function dhtHttp({ MAX_BYTES, REQUEST_TIMEOUT }: DhtParameters): Omit<HttpEdgeOptions, 'listen'> {
  const route = (
    method: HttpRoute['method'],
    path: string,
    requestOf: (question: HttpQuestion) => DhtRequest | HttpAnswer,
    more: Partial<HttpRoute> = {},
  ): HttpRoute => ({
    method,
    path,
    ...more,
    ask: (question) => {
      const request = requestOf(question)
      if ('status' in request) return request
      return { type: 'Request', id: question.id, request } satisfies ClientRequest
    },
  })
  const keyBody = {
    body: anyJson,
    mostBodyBytes: 2 * MAX_JSON_EXPANSION * MAX_BYTES + ENVELOPE_BYTES,
    mostBytesBesideTexts: ENVELOPE_BYTES,
  }
  return {
    pages: { '/ui': ringPage },
    limits: { answerMs: 2 * REQUEST_TIMEOUT + SLACK_MS, requestMs: 60_000 },
    routes: [
      route('POST', '/', ({ body }) => keyRequest(body, MAX_BYTES), keyBody),
      route('GET', '/', () => ({ status: 302, body: { page: '/ui' }, headers: { location: '/ui' } })),
      route('GET', '/events', () => ({ type: 'EVENTS' })),
      route('POST', '/events', ({ body }) => changeOf(body), { body: anyJson, mostBodyBytes: ADMIN_BYTES }),
      route('POST', '/shutdown', () => ({ type: 'SHUTDOWN' })),
      route('GET', '/ring', () => ({ type: 'RING' })),
      route('GET', '/items', ({ query }) => itemsRequest(query)),
      route('POST', '/copies', ({ body }) => copiesRequest(body), keyBody),
    ],
    answer: (message) => {
      if (message.type !== 'Answer') return undefined
      const { id, answer } = message as ClientAnswer
      return { id, answer: httpAnswer(answer) }
    },
  }
}

function keyRequest(body: unknown, maxBytes: number): DhtRequest | HttpAnswer {
  const parsed = parseRequest(body, maxBytes)
  return 'request' in parsed ? parsed.request : httpAnswer(parsed)
}

/** This lookup uses POST, because a key may be too long for a URL. */
function copiesRequest(body: unknown): DhtRequest | HttpAnswer {
  const { key } = (body ?? {}) as { readonly key?: unknown }
  return typeof key === 'string' ? { type: 'COPIES', key } : { status: 400, body: { error: '"key" must be a string' } }
}

/** A membership change in the format of `GET /events`. ADD needs the whole event, REMOVE only `type` and `nodeId`. */
const changeSchema = z.discriminatedUnion('type', [
  z.looseObject({
    type: z.literal('ADD'),
    nodeId: z.string(),
    name: z.string(),
    uri: z.string(),
    tokens: z.array(z.strictObject({ value: z.string() })),
  }),
  z.looseObject({ type: z.literal('REMOVE'), nodeId: z.string(), force: z.boolean().optional() }),
])

function changeOf(body: unknown): DhtRequest | HttpAnswer {
  const parsed = changeSchema.safeParse(body)
  if (!parsed.success) return refused(parsed.error)
  if (parsed.data.type === 'REMOVE') return { type: 'REMOVE', nodeId: parsed.data.nodeId, force: parsed.data.force }
  const { nodeId, name, uri, tokens } = parsed.data
  try {
    const member: Member = { id: nodeId, name, uri: parseNodeUrl(uri), tokens: tokens.map(({ value }) => value) }
    const checked = addSchema.safeParse({ type: 'ADD', member })
    return checked.success ? checked.data : refused(checked.error)
  } catch (error) {
    return { status: 400, body: { error: (error as Error).message } }
  }
}

function refused(error: z.ZodError): HttpAnswer {
  const wanted =
    'the body must be an event, as GET /events shows them; to remove a node, "type" and "nodeId" are enough'
  return { status: 400, body: { error: `${wanted}: ${schemaWords(error)}` } }
}

function itemsRequest({ after, limit, cut }: Readonly<Record<string, string>>): DhtRequest | HttpAnswer {
  if (after !== undefined && !/^[0-9a-f]{40}$/.test(after)) {
    return { status: 400, body: { error: '"after" must be the "next" value of the previous page' } }
  }
  for (const [name, number] of Object.entries({ limit, cut })) {
    if (number === undefined || /^[1-9]\d{0,3}$/.test(number)) continue
    return { status: 400, body: { error: `"${name}" must be a whole number from 1 to 9999` } }
  }
  return {
    type: 'ITEMS',
    ...(after === undefined ? {} : { after }),
    limit: Number(limit ?? DEFAULT_PAGE_SIZE),
    ...(cut === undefined ? {} : { cut: Number(cut) }),
  }
}

/** Converts a DHT answer to an HTTP response. */
export function httpAnswer(answer: Answer): HttpAnswer {
  const { status, events, items, next, members } = answer
  if (events !== undefined) return { status, body: events }
  if (members !== undefined) return { status, body: { members, held: answer.held } }
  if (answer.copies !== undefined) return { status, body: { position: answer.position, copies: answer.copies } }
  if (items !== undefined) return { status, body: { items, next: next ?? null } }
  return keyResponse(answer)
}
