/** `fetch`, `Request` and `sendBeacon` of a tab. */
import { ofRequest } from '../../../nodejs/host/failed-requests.ts'
import type { Listener } from '../../../nodejs/builtins/http/fetch/exchange.ts'
import { HeldAnswer } from '../../../nodejs/builtins/http/fetch/held-answer.ts'
import { responseOf } from '../../../nodejs/builtins/http/fetch/response.ts'
import { adopt } from '../../../nodejs/host/realm/adopt.ts'
import { forms } from '../../../nodejs/host/running.ts'
import { isWindow } from '../events.ts'
import { type Body, readBody, whenRead } from './bodies.ts'
import { checkIntegrity } from './integrity.ts'
import { fetchLocal, isLocal } from './local-urls.ts'
import { DEAF_LISTENER, type FinalHead, type HeaderPairs, REQUEST_DEFAULTS, type TabRequest } from './messages.ts'
import type { TabNetwork } from './network.ts'
import { isSafeHeader } from './request-headers.ts'

/** A request whose body may not have been read yet. */
interface Draft extends Omit<TabRequest, 'body'> {
  readonly body: Body | Promise<Body>
  readonly signal: AbortSignal | null | undefined
  readonly integrity?: string
}

/** Chromium refuses to read the body of an aborted request, even if all of it has arrived. */
class AbortableAnswer extends HeldAnswer {
  signal: Draft['signal']

  override handTo(reader: Listener): void {
    if (this.signal?.aborted === true) reader.onError(this.signal.reason)
    else super.handTo(reader)
  }
}

const OPAQUE_HEAD = { status: 0, words: '', headers: [] }
const EMPTY_STATUSES = new Set([0, 101, 204, 205, 304])
const COMMON_METHODS = new Set(['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'])
/** With other options, Node's `Request` validates the call. It costs as much as simulating the request. */
const COMMON_OPTIONS = new Set(['method', 'headers', 'body', 'signal'])

/** The requests whose body the page has given as a stream. */
const streamed = new WeakSet<Request>()

export function createRequestClass(network: TabNetwork): typeof Request {
  const NodeRequest = forms.classes.Request
  return class Request extends NodeRequest {
    /** Node accepts only its own signals, and follows them by a weak reference, which depends on the collector. */
    constructor(input: unknown, init?: RequestInit) {
      const isRequest = input instanceof NodeRequest
      const url = isRequest ? input : network.resolve(input)
      if (url === undefined) throw typeError(`Failed to construct 'Request': Failed to parse URL from ${String(input)}`)
      super(url, init === undefined || init === null ? undefined : forNode(init, network))
      const body = init?.body ?? undefined
      if (body === undefined ? isRequest && streamed.has(input) : body instanceof ReadableStream) streamed.add(this)
      const signal = init?.signal === undefined && isRequest ? input.signal : init?.signal
      Object.defineProperty(this, 'signal', { value: signal ?? network.setup.createSignal() })
    }

    static {
      Object.defineProperty(this.prototype, 'clone', {
        value(this: Request): Request {
          const { signal, referrer, referrerPolicy } = this
          const copy = new Request(NodeRequest.prototype.clone.call(this), { signal, referrer, referrerPolicy })
          if (streamed.has(this)) streamed.add(copy)
          return copy
        },
        writable: true,
        configurable: true,
      })
    }
  }
}

export function createFetch(network: TabNetwork, RequestClass: typeof Request): typeof fetch {
  return async function fetch(this: unknown, input, init) {
    if (!isWindow(this)) throw typeError("Failed to execute 'fetch' on 'Window': Illegal invocation")
    const draft = draftOfCommon(network, input, init ?? {}) ?? draftOf(network, new RequestClass(input, init))
    const { url, method, signal } = draft
    signal?.throwIfAborted()
    if (isLocal(url)) return await fetchLocal(url, method)
    if (draft.mode === 'same-origin' && url.origin !== network.setup.address().origin)
      throw typeError('Failed to fetch')
    network.announce(method, url)
    return await new Promise<Response>((resolve, reject) => {
      void whenRead(draft.body, (body) => exchange(network, draft, body, resolve, reject))?.catch(reject)
    })
  }
}

export function createSendBeacon(network: TabNetwork): (address: unknown, data?: unknown) => boolean {
  return function sendBeacon(address, data) {
    const url = network.resolve(address)
    if (url === undefined || !/^https?:$/.test(url.protocol))
      throw typeError("Failed to execute 'sendBeacon' on 'Navigator': Beacons are only supported over HTTP(S).")
    const body = readBody(data)
    const knownBytes = 'bytes' in body ? (body.bytes?.length ?? 0) : data instanceof Blob ? data.size : 0
    if (!network.hasKeepaliveRoom(knownBytes)) return false
    network.announce('POST', url)
    const request = {
      ...REQUEST_DEFAULTS,
      url,
      method: 'POST',
      credentials: 'include',
      keepalive: true,
      isBeacon: true,
      mode: 'no-cors',
    } as const
    void whenRead(body, (read) => void network.send(withBody(request, read), DEAF_LISTENER))
    return true
  }
}

export function withBody(request: Omit<TabRequest, 'body'>, { bytes, type }: Body): TabRequest {
  const lacksType = type !== undefined && !request.headers.some(([name]) => name === 'content-type')
  const headers: HeaderPairs = lacksType ? [...request.headers, ['content-type', type]] : request.headers
  return { ...request, headers, body: bytes }
}

function draftOfCommon(network: TabNetwork, input: unknown, init: RequestInit): Draft | undefined {
  const url = typeof input === 'string' || input instanceof URL ? network.resolve(input) : undefined
  if (url === undefined || url.username !== '' || init instanceof forms.classes.Request) return undefined
  const { method = 'GET', headers, body = null, signal } = init
  const mayHaveBody = method !== 'GET' && method !== 'HEAD'
  const isValid = COMMON_METHODS.has(method) && (body === null || (typeof body === 'string' && mayHaveBody))
  if (!isValid || !Object.keys(init).every((name) => COMMON_OPTIONS.has(name))) return undefined
  const pairs = headers === undefined ? [] : [...new Headers(headers)]
  return { ...REQUEST_DEFAULTS, url, method, headers: pairs, body: readBody(body), signal }
}

function draftOf(network: TabNetwork, request: Request): Draft {
  const { method, headers, credentials, redirect, cache, keepalive, signal } = request
  const { mode, integrity, referrer, referrerPolicy } = request
  const url = new URL(request.url)
  // Chromium streams a body only over HTTP/2, which it uses only for secure addresses.
  if (streamed.has(request) && url.protocol === 'http:') {
    network.host.program.doubt({
      problem: 'sent a stream to an http: address, which Chromium refuses, so that upload was never tested.',
      remedy: 'Give it an https: url, or send the body in one piece.',
    })
    throw typeError('Failed to fetch')
  }
  const read = async (): Promise<Body> => ({ bytes: new Uint8Array(await request.arrayBuffer()), type: undefined })
  const body = request.body === null ? readBody(null) : read()
  const options = { credentials, redirect, cache, keepalive, signal, mode, integrity, referrer, referrerPolicy }
  return { url, method, headers: [...headers], body, ...options }
}

function exchange(
  network: TabNetwork,
  draft: Draft,
  body: Body,
  resolve: (response: Response) => void,
  reject: (error: unknown) => void,
): void {
  const { signal, keepalive, method } = draft
  if (signal?.aborted === true) return reject(signal.reason)
  if (keepalive && !network.hasKeepaliveRoom(body.bytes?.length ?? 0)) return reject(typeError('Failed to fetch'))
  const abort = (): void => {
    reject(signal!.reason)
    answer.abort(signal!.reason)
  }
  const answer = new AbortableAnswer({
    onFirst: (head) => {
      if (head === undefined) return reject(ofRequest(typeError('Failed to fetch'), method, draft.url.pathname))
      const isCrossOrigin = (head as FinalHead).url.origin !== network.setup.address().origin
      if (draft.mode === 'no-cors' && isCrossOrigin) return resolve(createOpaqueResponse())
      const isEmpty = method === 'HEAD' || EMPTY_STATUSES.has(head.status)
      resolve(createResponse(head as FinalHead, isEmpty ? undefined : answer))
    },
    onLast: () => signal?.removeEventListener('abort', abort),
    toBodyError: (isStream) =>
      signal?.aborted === true ? signal.reason : typeError(isStream ? 'network error' : 'Failed to fetch'),
  })
  const listener = checkIntegrity(draft.integrity ?? '', answer)
  answer.signal = signal
  answer.exchange = { abort: network.send(withBody(draft, body), listener), resume: () => {} }
  signal?.addEventListener('abort', abort)
}

function createResponse(head: FinalHead, answer: HeldAnswer | undefined): Response {
  // Node cannot make a response with the status 0, so an empty one stands in for its body.
  const asNode = head.status === 0 ? new Response() : undefined
  const response = responseOf(head.url.href.replace(/#.*/, ''), head, answer, asNode)
  if (head.isRedirected) Object.defineProperty(response, 'redirected', { value: true })
  if (head.status === 0) Object.defineProperty(response, 'type', { value: 'opaqueredirect' })
  return response
}

function createOpaqueResponse(): Response {
  return Object.defineProperty(responseOf('', OPAQUE_HEAD, undefined, new Response()), 'type', { value: 'opaque' })
}

/**
 * The options for Node's `Request`, which knows neither the page's address nor what `no-cors` forbids. `init` may be a
 * `Request`, whose getters work only on the original object.
 */
function forNode(init: RequestInit, network: TabNetwork): RequestInit {
  const get = (_target: RequestInit, name: string | symbol): unknown => {
    const value: unknown = Reflect.get(init, name, init)
    if (name === 'signal' || value === undefined) return undefined
    if (name === 'headers' && init.mode === 'no-cors') return [...new Headers(init.headers)].filter(isSafeHeader)
    if (name === 'referrer' && value !== '') return network.resolve(value)?.href ?? value
    return value
  }
  return new Proxy({}, { get, ownKeys: () => Reflect.ownKeys(init), getOwnPropertyDescriptor: () => ENUMERABLE })
}

const ENUMERABLE = { enumerable: true, configurable: true } as const

function typeError(message: string): TypeError {
  return adopt(new TypeError(message))
}
