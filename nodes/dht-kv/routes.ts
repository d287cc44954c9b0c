/** The HTTP API of a `dht-kv` node: one endpoint for reads and writes, and several for administration. */
import { z } from 'zod'
import { schemaWords } from '../../sim/validation/schema-words.ts'
import type { DhtParameters } from '../deployments/dht-kv.ts'
import { httpAnswer } from '../dht/messages/key-response.ts'
import type { Member } from '../dht/messages/member.ts'
import type { ClientAnswer, ClientRequest } from '../dht/messages/messages.ts'
import { type Answer, type DhtRequest, parseRequest } from '../dht/messages/requests.ts'
import { addSchema } from '../dht/messages/schemas.ts'
import { type HttpResponse, json, problem } from '../system/http/messages.ts'
import { type Immediate, respondNow, route } from '../system/http/route.ts'
import type { Http } from '../system/http/routes-part.ts'

export const PAGE_PATH = '/ui'

/** JSON can expand one character to six: \u0000. */
const MAX_JSON_EXPANSION = 6
/** Room for the rest of a request besides its key and value, mainly the context. */
const ENVELOPE_BYTES = 256 * 1024
const ADMIN_BYTES = 256 * 1024
const DEFAULT_PAGE_SIZE = 200

/** Accepts any JSON, so that the handlers can produce their own error messages. */
const anyJson = { safeParse: (value: unknown) => ({ success: true as const, data: value }) }

/** Returns the name of the node at an address. Throws if no node can have that address. */
export type NameAt = (uri: string) => string

export function dhtHttp({ MAX_BYTES }: DhtParameters, nameAt: NameAt): Http<DhtRequest, ClientAnswer> {
  const keyBody = {
    body: anyJson,
    maxBodyBytes: 2 * MAX_JSON_EXPANSION * MAX_BYTES + ENVELOPE_BYTES,
    maxBytesBesideTexts: ENVELOPE_BYTES,
  }
  const redirection = respondNow(json(302, { page: PAGE_PATH }, { location: PAGE_PATH }))
  return {
    // The node answers every request within REQUEST_TIMEOUT, so a second timer for each would only cost time.
    timeoutMs: Infinity,
    routes: [
      route('POST /', keyBody, ({ body }) => keyRequest(body, MAX_BYTES)),
      route('GET /', {}, (): DhtRequest | Immediate => redirection),
      route('GET /events', {}, () => ({ type: 'EVENTS' })),
      route('POST /events', { body: anyJson, maxBodyBytes: ADMIN_BYTES }, ({ body }) => changeOf(body, nameAt)),
      route('POST /shutdown', {}, () => ({ type: 'SHUTDOWN' })),
      route('GET /ring', {}, () => ({ type: 'RING' })),
      route('GET /items', {}, ({ query }) => itemsRequest(query)),
      route('POST /copies', keyBody, ({ body }) => copiesRequest(body)),
    ],
    request: ({ id, question }): ClientRequest => ({ type: 'Request', id, request: question }),
    response: ({ answer }) => responseOf(answer),
  }
}

function responseOf(answer: Answer): HttpResponse {
  const { status, body } = httpAnswer(answer)
  return json(status, body)
}

function refuse(error: string): Immediate {
  return respondNow(problem(400, error))
}

function keyRequest(body: unknown, maxBytes: number): DhtRequest | Immediate {
  const parsed = parseRequest(body, maxBytes)
  return 'request' in parsed ? parsed.request : respondNow(responseOf(parsed))
}

/** This lookup uses POST, because a key may be too long for a URL. */
function copiesRequest(body: unknown): DhtRequest | Immediate {
  const { key } = (body ?? {}) as { readonly key?: unknown }
  return typeof key === 'string' ? { type: 'COPIES', key } : refuse('"key" must be a string')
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

function changeOf(body: unknown, nameAt: NameAt): DhtRequest | Immediate {
  const parsed = changeSchema.safeParse(body)
  if (!parsed.success) return refuseChange(parsed.error)
  if (parsed.data.type === 'REMOVE') return { type: 'REMOVE', nodeId: parsed.data.nodeId, force: parsed.data.force }
  const { nodeId, name, uri, tokens } = parsed.data
  try {
    const member: Member = { id: nodeId, name, uri: nameAt(uri), tokens: tokens.map(({ value }) => value) }
    const checked = addSchema.safeParse({ type: 'ADD', member })
    return checked.success ? checked.data : refuseChange(checked.error)
  } catch (error) {
    return refuse((error as Error).message)
  }
}

function refuseChange(error: z.ZodError): Immediate {
  const wanted =
    'the body must be an event, as GET /events shows them; to remove a node, "type" and "nodeId" are enough'
  return refuse(`${wanted}: ${schemaWords(error)}`)
}

function itemsRequest({ after, limit, cut }: Partial<Record<string, string>>): DhtRequest | Immediate {
  if (after !== undefined && !/^[0-9a-f]{40}$/.test(after)) {
    return refuse('"after" must be the "next" value of the previous page')
  }
  for (const [name, number] of Object.entries({ limit, cut })) {
    if (number === undefined || /^[1-9]\d{0,3}$/.test(number)) continue
    return refuse(`"${name}" must be a whole number from 1 to 9999`)
  }
  return {
    type: 'ITEMS',
    ...(after === undefined ? {} : { after }),
    limit: Number(limit ?? DEFAULT_PAGE_SIZE),
    ...(cut === undefined ? {} : { cut: Number(cut) }),
  }
}
