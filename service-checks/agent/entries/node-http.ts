/** Requests that arrive as Node's request and response: over a socket, or through Fastify's `inject`. */
import { subscribe } from 'node:diagnostics_channel'
import http from 'node:http'
import https from 'node:https'
import type { Socket } from 'node:net'
import { type DeclaredRoute, type HttpResponse, toBase64 } from '../protocol.ts'
import { type AnyFunction, bytesOf, clearTimeout, intercept, setImmediate, setTimeout } from '../native.ts'
import { origins } from '../state.ts'
import { requestHeaders, sentHeaders, tapRequest, tapResponse } from './bodies.ts'
import { declareExpressRoutes, declareRoutes, expandRoute, type ExpressApp } from './declared-routes.ts'
import { privateServers, repeaterFor } from './in-memory-http.ts'
import { type Answer, type Entry, isNewRequest, observer, Original } from './originals.ts'

/** What Express adds to a request. */
type Request = http.IncomingMessage & {
  readonly app?: ExpressApp
  readonly baseUrl?: string
  readonly route?: { readonly path: unknown }
}

interface Fastify {
  readonly routing: http.RequestListener
  addHook(name: 'onRoute', hook: (route: { method: string | string[]; url: string }) => void): void
  addHook(
    name: 'onRequest',
    hook: (request: FastifyRequest, reply: { raw: http.ServerResponse }, done: () => void) => void,
  ): void
}

interface FastifyRequest {
  readonly raw: Request
  readonly routeOptions?: { readonly url?: string }
}

/** Starts to keep a response from the test. `onBytes` is told when the application sends some. Returns the release. */
type Hold = (onBytes: () => void) => () => void

interface Arrival {
  readonly app: object
  readonly entry: Entry
  readonly listener: http.RequestListener
  readonly request: Request
  readonly response: http.ServerResponse
  readonly hold: Hold
}

/** A response that has begun and not ended for this long is a stream, which the test may be waiting for. */
const STREAM_MS = 250

export function watchHttp(): void {
  for (const { prototype } of [http.Server, https.Server])
    intercept(prototype, 'emit', (proceed, [event, request, response], server) => {
      if (event === 'upgrade') observer.upgraded(request.url)
      if (event !== 'request' || privateServers.has(server) || !observer.isActive()) return proceed()
      const listener: http.RequestListener = (...pair) => void proceed([event, ...pair])
      // supertest makes a server for each request, around the same application.
      const app = server.listeners('request')[0] ?? server
      const { socket } = request as Request
      const entry = { kind: 'socket', clientPort: socket.remotePort, serverPort: socket.localPort } as const
      const hold: Hold = (onBytes) => holdBytes(socket, onBytes)
      return capture({ app, entry, listener, request, response, hold }).start(() => proceed())
    })
  subscribe('fastify.initialization', (message) => watchFastify((message as { fastify: Fastify }).fastify))
}

/** Every form of `inject` ends in this hook, which is the first because no other code has seen the instance yet. */
function watchFastify(fastify: Fastify): void {
  const routes: DeclaredRoute[] = []
  fastify.addHook('onRoute', ({ method, url }) => void routes.push(...expandRoute([method].flat(), [url])))
  intercept(fastify, 'close', (proceed) => {
    const checked = observer.closing?.()
    return checked === undefined ? proceed() : checked.then(() => proceed())
  })
  fastify.addHook('onRequest', ({ raw: request, routeOptions }, { raw: response }, done) => {
    const proceed = (): void => {
      const origin = origins.getStore()
      if (origin !== undefined) origin.pattern ??= routeOptions?.url
      declareRoutes(origin, fastify, () => routes)
      done()
    }
    if (!('_lightMyRequest' in response && isNewRequest())) return proceed()
    const hold: Hold = () => holdEnd(response)
    const entry = { kind: 'inject' } as const
    void capture({ app: fastify, entry, listener: fastify.routing, request, response, hold }).start(proceed)
  })
}

function capture({ app, entry, listener, request, response, hold }: Arrival): Original {
  const original = new Original(app, entry, repeaterFor(listener, request.socket))
  const head = { method: request.method!, path: request.url!, headers: requestHeaders(request) }
  const clientPort = request.socket.remotePort
  let streamTimer: NodeJS.Timeout | undefined
  let isReported = false
  let hasEnded = false
  const requestBody = tapRequest(request, () => hasEnded && setImmediate(reportUnlessDone))
  const release = hold(() => (streamTimer ??= setTimeout(reportUnlessDone, STREAM_MS)))

  const answer = (): Answer => {
    const headers = sentHeaders(response)
    const sent: HttpResponse = {
      status: response.statusCode,
      headers,
      body: toBase64(responseBody.decoded(headers) ?? ''),
    }
    const body = requestBody.decoded([])
    const kind = body === undefined ? 'large body' : hasEnded ? undefined : 'stream'
    return { request: { ...head, body: toBase64(body ?? '') }, response: sent, clientPort, obstacle: kind && { kind } }
  }
  function reportUnlessDone(): void {
    clearTimeout(streamTimer)
    if (isReported) return
    isReported = true
    void original.answered(answer()).then(() => origins.run(undefined, release))
  }
  const responseBody = tapResponse(response, {
    beforeEnd: () => {
      if (typeof request.app === 'function') declareExpressRoutes(original, request.app)
      if (original.pattern !== undefined || typeof request.route?.path !== 'string') return
      original.routerPattern = request.route.path
      original.pattern = withRouterPrefix(request.route.path, head.path)
    },
    afterEnd: () => {
      hasEnded = true
      if (isReported) return observer.streamEnded?.(original, answer())
      // A handler that answers at once has not been given the body yet. The timer ends the wait for the rest of it.
      streamTimer ??= setTimeout(reportUnlessDone, STREAM_MS)
      setImmediate(() => (entry.kind === 'inject' || request.complete) && reportUnlessDone())
    },
  })
  // A response closes as soon as it has been written, unless its client has left before.
  response.once('close', () => hasEnded || setImmediate(reportUnlessDone))
  // The parser emits the body outside the context of the listener.
  intercept(request, 'emit', (proceed) => original.run(() => proceed()))
  return original
}

/** An error handler has left the router, so `baseUrl` may be gone. The start of the path has it too. */
function withRouterPrefix(pattern: string, path: string): string {
  const [own, all] = [pattern, path.split('?')[0]!].map((text) => text.split('/').filter(Boolean))
  return `/${[...all!.slice(0, Math.max(0, all!.length - own!.length)), ...own!].join('/')}`
}

/** The application sees its writes succeed as usual. The bytes, and the end of the connection, wait below the stream. */
function holdBytes(socket: Socket, onBytes: () => void): () => void {
  const chunks: Buffer[] = []
  const endings: (() => unknown)[] = []
  const write = socket._write.bind(socket)
  const keep = (parts: readonly { chunk: string | Buffer; encoding: string }[], done: () => void): void => {
    chunks.push(...parts.map(({ chunk, encoding }) => bytesOf(chunk, encoding)))
    onBytes()
    done()
  }
  const undoings = [
    intercept(socket, '_write', (_proceed, [chunk, encoding, done]) => keep([{ chunk, encoding }], done)),
    intercept(socket, '_writev', (_proceed, [parts, done]) => keep(parts, done)),
    ...['_final', '_destroy'].map((name) =>
      intercept(socket, name, (proceed) => (chunks.length === 0 ? proceed() : void endings.push(proceed))),
    ),
  ]
  const flush = (): void => {
    if (chunks.length > 0) return write(Buffer.concat(chunks.splice(0)), 'buffer' as BufferEncoding, flush)
    for (const step of [...undoings, ...endings]) step()
  }
  return flush
}

/** The first listeners of an injected response are those that hand it to the test. */
function holdEnd(response: http.ServerResponse): () => void {
  let waiting: (() => unknown)[] | undefined = []
  for (const event of ['finish', 'close']) {
    const [listener] = response.listeners(event) as AnyFunction[]
    if (listener === undefined) continue
    const run = (): unknown => listener.call(response)
    response.off(event, listener).prependOnceListener(event, () => (waiting === undefined ? run() : waiting.push(run)))
  }
  return () => {
    waiting?.forEach((run) => run())
    waiting = undefined
  }
}
