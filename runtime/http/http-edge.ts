import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { Address, Millis, Tagged } from '../../sim/machine/machine.ts'
import { ANYBODY, type Caller } from './policy.ts'
import { CLUSTER_HEADER } from '../net/known-cluster.ts'
import type { PeerService, ServiceHost } from '../host/services.ts'
import { listenError } from '../net/addresses/listen-error.ts'
import { Admission, type Allowance } from './admission.ts'
import { bodyOf, inviteBody, passOver } from './body.ts'
import { onHangUp } from './hang-up.ts'
import { closeWithError } from '../net/close-with-error.ts'
import type { AnyRoute, HttpAnswer, HttpExchange, HttpQuestion, HttpRoute, ServedRoute } from './routes.ts'
import { DEFAULT_MAX_BODY_BYTES } from '../../nodes/system/http/body.ts'
import { Router, splitTarget } from '../../nodes/system/http/router.ts'
import type { HttpPage } from '../../nodes/system/http/routes-part.ts'
import { formatAddress } from '../net/addresses/address-text.ts'
import { namesThisHost, OTHER_HOST } from '../net/addresses/host-header.ts'
import { isLoopback } from '../net/addresses/loopback.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { RETRY_AFTER_SECONDS } from '../../nodes/system/http/messages.ts'

export interface HttpLimits {
  readonly bodyBytes: number
  /**
   * The maximum total size of the bodies of all requests that are being received or answered. Further requests get status
   * 503. Bodies above 16 KiB may use three quarters of it. A legal body that is larger is admitted alone.
   */
  readonly allBodiesBytes: number
  readonly headerBytes: number
  /** The maximum number of concurrent requests. Further requests get status 503. */
  readonly inFlight: number
  readonly connections: number
  /** The timeout for receiving a request. The response has a separate timeout. */
  readonly requestMs: Millis
  /** The timeout for receiving the headers. Default: `requestMs`. */
  readonly headersMs?: Millis
  readonly answerMs: Millis
}

export const defaultHttpLimits: HttpLimits = {
  bodyBytes: DEFAULT_MAX_BODY_BYTES,
  allBodiesBytes: 16 * 1024 * 1024,
  headerBytes: 16 * 1024,
  inFlight: 1_024,
  connections: 1_024,
  requestMs: 10_000,
  answerMs: 10_000,
}

export interface HttpEdgeOptions {
  /** Omit this if connections are passed in through `accept`. */
  readonly listen?: Address
  readonly routes: readonly AnyRoute[]
  /** Maps a message from the machine to a request id and a response. Returns undefined for other messages. */
  readonly answer: (message: Tagged) => { readonly id: number; readonly answer: HttpAnswer } | undefined
  /**
   * For a machine that queues requests: the message that tells it that a request's client has hung up or has timed out.
   * The machine should drop the request if it has not started, and still reply.
   */
  readonly withdraw?: (id: number) => Tagged
  /** The names that the Host header may have, besides loopback and this host's own name and addresses. */
  readonly names?: readonly string[] | undefined
  /** Allows `listen` to be beyond loopback without `admit`, so that anyone who reaches it may send any request. */
  readonly insecure?: boolean | undefined
  /** Authenticates and authorizes a request before its body is read. By default, all requests are allowed. */
  readonly admit?: (request: IncomingMessage, route: AnyRoute, response: ServerResponse) => Promise<Caller | HttpAnswer>
  /** Static pages by path. */
  readonly pages?: Readonly<Record<string, HttpPage>>
  readonly limits?: Partial<HttpLimits>
  /** @internal True if the machine itself finishes or refuses requests at a graceful stop. */
  readonly isDrainedByMachine?: boolean
}

interface Waiting {
  readonly response: ServerResponse
  readonly timeout: NodeJS.Timeout
  readonly allowance: Allowance
}

/**
 * An HTTP server that acts as one peer of a machine. Each request becomes a message with an id, and the reply with that
 * id becomes the response. In simulation, a client machine sends the same messages.
 *
 * The server itself responds with 400 (malformed, or refused by the protocol), 403 (cross-site request, or another
 * Host), 404, 405, 408, 409 (meant for another cluster), 413, 431, 503 (overloaded or stopping, without effect) and 504
 * (no reply from the machine). Error bodies are `{"error": "message"}`. Every 503 has a `Retry-After` header.
 */
export class HttpEdge implements PeerService {
  private readonly options: HttpEdgeOptions
  private readonly limits: HttpLimits
  private readonly router: Router<AnyRoute>
  private readonly names: readonly string[]
  private readonly waiting = new Map<number, Waiting>()
  private readonly server: Server
  private deliver: ((message: Tagged) => boolean) | undefined
  /** Starts at a random id, so that replies to an earlier incarnation do not match new requests. */
  private nextId = Math.floor(Math.random() * 2 ** 40) * 1_024
  private listening: Address | undefined
  private readonly admission: Admission
  private connections = 0
  private host: ServiceHost | undefined
  private isDraining = false
  private onDrained: (() => void) | undefined
  /** Why the protocol has refused the message that is being delivered. */
  private refusal: string | undefined

  constructor(options: HttpEdgeOptions) {
    const { listen, admit, insecure = false, names = [] } = options
    if (listen !== undefined && !isLoopback(listen) && admit === undefined && !insecure) {
      throw new UsageError(
        'no-credential',
        `An HttpEdge at ${formatAddress(listen)} would serve anyone who reaches it. Give it admit, to check a credential, or insecure: true.`,
      )
    }
    this.options = options
    this.names = listen === undefined ? names : [listen.host, ...names]
    this.limits = { ...defaultHttpLimits, ...options.limits }
    this.admission = new Admission(this.limits.allBodiesBytes, largestBodyBytes(options.routes, this.limits))
    this.router = new Router(options.routes)
    const { headerBytes, requestMs, headersMs = requestMs, connections } = this.limits
    this.server = createServer(
      {
        maxHeaderSize: headerBytes,
        requestTimeout: requestMs,
        headersTimeout: headersMs,
        connectionsCheckingInterval: Math.min(1_000, requestMs),
      },
      (request, response) => void this.onRequest(request, response),
    )
    this.server.maxConnections = connections
    // Header size is already limited. A count limit would make Node silently drop headers such as Origin.
    this.server.maxHeadersCount = 0
    // A client may half-close after sending its request and still expect the response.
    Object.assign(this.server, { httpAllowHalfOpen: true })
    this.server.on('checkContinue', (request, response) => void this.onRequest(request, response))
    this.server.on('clientError', onClientError)
  }

  /** The bound address. Undefined until the server listens. */
  get address(): Address | undefined {
    return this.listening
  }

  attach(host: ServiceHost): void {
    this.host = host
  }

  start(deliver: (message: Tagged) => boolean): Promise<void> {
    this.deliver = deliver
    if (this.options.listen === undefined) return Promise.resolve()
    const { host, port } = this.options.listen
    return new Promise((resolve, reject) => {
      const refuse = (error: Error): void => reject(listenError({ host, port }, error))
      this.server.once('error', refuse)
      this.server.listen(port, host, () => {
        this.server.off('error', refuse)
        this.listening = { host, port: (this.server.address() as { readonly port: number }).port }
        resolve()
      })
    })
  }

  /** Handles a connection that another listener accepted. */
  accept(socket: Socket): void {
    // Node starts tracking connections and enforcing request timeouts on the `listening` event.
    if (this.connections === 0) this.server.emit('listening')
    if (this.connections >= this.limits.connections) {
      socket.destroy()
      return
    }
    this.connections++
    socket.allowHalfOpen = true
    socket.once('close', () => this.connections--)
    this.server.emit('connection', socket)
  }

  receive(message: Tagged): void {
    const answered = this.options.answer(message)
    if (answered !== undefined) this.settle(answered.id, answered.answer)
  }

  onRefused(reason: string): void {
    this.refusal = reason
  }

  /** Refuses further requests, and waits for the machine to answer those that it has. */
  drain(timeoutMs: Millis): Promise<void> {
    if (this.options.isDrainedByMachine === true) return Promise.resolve()
    this.isDraining = true
    if (this.waiting.size === 0) return Promise.resolve()
    return new Promise((resolve) => {
      const late = setTimeout(resolve, timeoutMs)
      this.onDrained = () => {
        clearTimeout(late)
        resolve()
      }
    })
  }

  async stop(): Promise<void> {
    // Only the machine can know that a request which it has received had no effect.
    for (const id of this.waiting.keys()) this.settle(id, problem(504, 'the node stopped before it had answered'))
    await new Promise<void>((resolve) => {
      const late = setTimeout(() => {
        this.server.closeAllConnections()
        resolve()
      }, 100)
      this.server.close(() => {
        // A server that never listened closes immediately, even with open connections.
        if (this.connections > 0) return
        clearTimeout(late)
        resolve()
      })
      this.server.closeIdleConnections()
    })
  }

  private async onRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const answer = this.checkCluster(request, response) ?? (await this.ask(request, response))
    if (answer !== undefined) respond(response, answer)
  }

  /** If the client names the cluster that it expects, tells it this node's, and refuses the request if they differ. */
  private checkCluster({ headers }: IncomingMessage, response: ServerResponse): HttpAnswer | undefined {
    const [expected, own] = [headers[CLUSTER_HEADER], this.host?.clusterId?.()]
    if (expected === undefined || own === undefined) return undefined
    response.setHeader(CLUSTER_HEADER, own)
    return expected === own ? undefined : problem(409, `this node belongs to another cluster (${own})`)
  }

  /** Handles a request. Returns an immediate response, or undefined if the machine or the route will respond. */
  private async ask(request: IncomingMessage, response: ServerResponse): Promise<HttpAnswer | undefined> {
    const { method = 'GET', url = '/' } = request
    if (!namesThisHost(request, this.names)) return problem(403, OTHER_HOST)
    if (isCrossSite(request)) return problem(403, 'cross-site requests are not allowed')
    const [path] = splitTarget(url)
    const page = this.options.pages?.[path]
    if (page !== undefined && (method === 'GET' || method === 'HEAD')) {
      return { status: 200, body: page.content, headers: { 'content-type': page.contentType, ...page.headers } }
    }
    const found = this.router.find(method, url)
    if (!('route' in found)) return found
    if (this.waiting.size >= this.limits.inFlight) return unavailable('too many requests at once')
    const { parameters, query, route } = found
    const { admit } = this.options
    const caller = admit === undefined ? ANYBODY : await admit(request, route, response)
    if ('status' in caller) return caller
    if ('serve' in route && route.body === undefined) {
      inviteBody(response)
      return serve(route, { request, response, caller, parameters, query, body: undefined })
    }
    const allowance = this.admission.open()
    const body = await bodyOf(response, route, route.mostBodyBytes ?? this.limits.bodyBytes, allowance)
    if (body.ok && 'ask' in route) {
      const question: HttpQuestion = { id: this.nextId++, parameters, query, body: body.body, request }
      return this.askMachine(route, question, response, allowance)
    }
    const answer = body.ok
      ? await serve(route as ServedRoute, { request, response, caller, parameters, query, body: body.body })
      : body.answer
    allowance.release()
    return answer
  }

  /** The allowance lasts until the machine has answered, because the machine holds the body until then. */
  private askMachine(
    route: HttpRoute,
    question: HttpQuestion,
    response: ServerResponse,
    allowance: Allowance,
  ): undefined {
    const { id } = question
    const asked = this.deliver === undefined ? unavailable('the node is starting') : route.ask(question)
    this.wait(id, response, allowance)
    if (!('type' in asked)) this.settle(id, asked)
    else if (this.isDraining) this.settle(id, unavailable('the node is shutting down'))
    else this.handOver(id, asked, response)
  }

  private handOver(id: number, message: Tagged, response: ServerResponse): void {
    this.refusal = undefined
    if (!this.deliver!(message)) this.settle(id, unavailable('the node is shutting down'))
    else if (this.refusal !== undefined) this.settle(id, problem(400, this.refusal))
    else if (this.options.withdraw !== undefined) onHangUp(response, () => this.withdraw(id))
  }

  private withdraw(id: number): void {
    const message = this.options.withdraw?.(id)
    if (message !== undefined) this.deliver?.(message)
  }

  private wait(id: number, response: ServerResponse, allowance: Allowance): void {
    const timeout = setTimeout(() => {
      this.settle(id, problem(504, 'the request timed out'))
      this.withdraw(id)
    }, this.limits.answerMs)
    this.waiting.set(id, { response, timeout, allowance })
    // Otherwise clients that hang up and try again could pile up large bodies in the machine.
    if (!allowance.isLarge()) response.on('close', () => this.forget(id))
  }

  private settle(id: number, answer: HttpAnswer): void {
    const waiting = this.waiting.get(id)
    if (waiting === undefined) return
    this.forget(id)
    respond(waiting.response, answer)
  }

  private forget(id: number): void {
    const waiting = this.waiting.get(id)
    clearTimeout(waiting?.timeout)
    waiting?.allowance.release()
    this.waiting.delete(id)
    if (this.waiting.size === 0) this.onDrained?.()
  }
}

function largestBodyBytes(routes: readonly AnyRoute[], { bodyBytes }: HttpLimits): number {
  return Math.max(0, ...routes.map(({ mostBodyBytes = bodyBytes }) => mostBodyBytes))
}

/** Runs a custom route. If it fails mid-response, the connection is aborted so that the client sees the truncation. */
async function serve(route: ServedRoute, exchange: HttpExchange): Promise<HttpAnswer | undefined> {
  const { response } = exchange
  try {
    return await route.serve(exchange)
  } catch (error) {
    if (!response.headersSent) return problem(500, `internal error: ${(error as Error).message}`)
    response.destroy()
    return undefined
  }
}

/**
 * Detects cross-site browser requests, which any web page can send even to loopback addresses. Other clients do not
 * send these headers.
 */
function isCrossSite({ headers }: IncomingMessage): boolean {
  const { origin, host } = headers
  const site = headers['sec-fetch-site']
  if (origin !== undefined) return !URL.canParse(origin) || new URL(origin).host !== host
  return site === 'cross-site' && headers['sec-fetch-mode'] !== 'navigate'
}

function problem(status: number, error: string): HttpAnswer {
  return { status, body: { error } }
}

function unavailable(error: string): HttpAnswer {
  return problem(503, error)
}

const PARSER_ERRORS: Readonly<Record<string, readonly [status: string, error: string]>> = {
  HPE_HEADER_OVERFLOW: ['431 Request Header Fields Too Large', 'the headers are too long'],
  ERR_HTTP_REQUEST_TIMEOUT: ['408 Request Timeout', 'the request was not received in time'],
}

/** Connections that have had their last response and close once the client finishes sending. */
const closing = new WeakSet<Duplex>()

/** Responds directly on the socket after a parse error or timeout, when there is no request object. */
function onClientError({ code = '' }: NodeJS.ErrnoException, socket: Duplex): void {
  // Ignore further parse errors while the rejected request is drained.
  if (closing.has(socket) && code.startsWith('HPE_')) return
  if (!socket.writable || code === 'ECONNRESET' || closing.has(socket)) {
    socket.destroy()
    return
  }
  closing.add(socket)
  const [status, error] = PARSER_ERRORS[code] ?? ['400 Bad Request', 'malformed HTTP request']
  closeWithError(socket, status, error)
}

function respond(response: ServerResponse, { status, body, headers = {} }: HttpAnswer): void {
  if (response.destroyed || response.writableEnded) return
  const isRaw = typeof body === 'string' || body instanceof Uint8Array || body === undefined
  const contentType = isRaw ? 'application/octet-stream' : 'application/json'
  const bytes = isRaw ? Buffer.from(body ?? '') : Buffer.from(`${JSON.stringify(body)}\n`)
  // The connection cannot be reused if the request body was not read completely.
  const isComplete = response.req.complete
  const ending = isComplete ? {} : { connection: 'close' }
  response.writeHead(status, {
    'content-type': contentType,
    'content-length': bytes.length,
    'x-content-type-options': 'nosniff',
    ...(status === 503 && { 'retry-after': RETRY_AFTER_SECONDS }),
    ...ending,
    ...headers,
  })
  const content = response.req.method === 'HEAD' ? '' : bytes
  if (isComplete) {
    response.end(content)
    return
  }
  // Closing with unread input would reset the connection, and the client could lose the response.
  response.flushHeaders()
  if (content.length > 0) response.write(content)
  closing.add(response.req.socket)
  void passOver(response.req).then(() => response.end())
}
