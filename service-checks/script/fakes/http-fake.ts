import type { IncomingMessage, ServerResponse } from 'node:http'
import { schemeOf } from '../../../sim/protocols/http-scheme.ts'
import { httpStep } from '../../../sim/protocols/http-steps.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { FakeProcess, InlineFake } from '../../../nodejs/helpers/inline-fake.ts'
import { madeBy } from '../../../stores/contract/portable.ts'
import type { FakeService } from '../types.ts'
import { isMswHandler, type MswHandler, responderOfHandlers } from './msw.ts'
import { type FakeRoutes, type Responder, responderOfRoutes } from './routes.ts'

/** Routes, or msw handlers. */
export type FakeResponses = FakeRoutes | readonly MswHandler[]

const PORT = 443
const NOT_IMPLEMENTED = 501

/**
 * An HTTP server that stands in for an outside system, on any port, with or without TLS. Without arguments it answers
 * `{}` to everything. A function is called at each start, so that its variables are the fake's state for one run.
 */
export function httpFake(responses: FakeResponses | (() => FakeResponses) = { '*': {} }): FakeService {
  const create = (): Responder => responderOf(typeof responses === 'function' ? responses() : responses)
  // Refuse a mistake before the first run.
  if (typeof responses !== 'function') create()
  const fake: InlineFake = { isFake: true, port: PORT, run: (process) => listen(process, create()) }
  return madeBy('httpFake', [responses], fake)
}

function responderOf(responses: unknown): Responder {
  if (Array.isArray(responses) && responses.every(isMswHandler)) return responderOfHandlers(responses)
  const isTable = Object.prototype.toString.call(responses) === '[object Object]' && !isMswHandler(responses)
  if (isTable) return responderOfRoutes(responses as FakeRoutes)
  throw new UsageError(
    'bad-option',
    "httpFake() takes routes such as { 'POST /charges': { id: 'ch_1' } }, an array of HTTP or GraphQL handlers of msw 2 or 3, or a function that returns either.",
  )
}

function listen({ http, unanswered, askedPortOf }: FakeProcess, respond: Responder): void {
  const handle = async (incoming: IncomingMessage, outgoing: ServerResponse, body: Buffer): Promise<void> => {
    const likelyScheme = schemeOf(askedPortOf(incoming.socket) ?? PORT, (name) => incoming.headers[name])
    const response = await respond((scheme) => requestOf(incoming, scheme, body), likelyScheme)
    if (response !== undefined) return await send(response, outgoing)
    const { key } = httpStep(incoming.method!, incoming.url!)
    unanswered(key)
    await send(Response.json({ error: `The fake has no route for ${key}.` }, { status: NOT_IMPLEMENTED }), outgoing)
  }
  const server = http.createServer((incoming, outgoing) => {
    const chunks: Buffer[] = []
    incoming.on('data', (chunk: Buffer) => chunks.push(chunk))
    // An error in the test's handler is left unhandled, so that it fails the run.
    incoming.on('end', () => void handle(incoming, outgoing, Buffer.concat(chunks)))
  })
  server.listen(PORT)
}

function requestOf({ method, url, headers, rawHeaders }: IncomingMessage, scheme: string, body: Buffer): Request {
  const pairs = rawHeaders.flatMap((name, index) => (index % 2 === 0 ? [[name, rawHeaders[index + 1]!]] : []))
  const hasBody = body.length > 0 && method !== 'GET' && method !== 'HEAD'
  // A client that takes the fake for a proxy sends the whole URL.
  const target = url!.startsWith('/') ? `${scheme}://${headers.host ?? 'localhost'}${url}` : url!
  return new Request(target, { method: method!, headers: pairs as [string, string][], ...(hasBody && { body }) })
}

async function send(response: Response, outgoing: ServerResponse): Promise<void> {
  if (response.type === 'error') return void outgoing.destroy()
  outgoing.statusCode = response.status
  if (response.statusText !== '') outgoing.statusMessage = response.statusText
  for (const [name, value] of response.headers) outgoing.appendHeader(name, value)
  // msw never checks the length that a handler states. On a connection, a wrong one would cut the body or hang the client.
  if (response.headers.has('content-length') && outgoing.req.method !== 'HEAD') {
    const body = await response.bytes()
    outgoing.setHeader('content-length', body.length)
    return void outgoing.end(body)
  }
  // The body may be a stream that never ends, such as server-sent events.
  for await (const chunk of response.body ?? []) {
    if (outgoing.destroyed) return
    outgoing.write(chunk)
  }
  outgoing.end()
}
