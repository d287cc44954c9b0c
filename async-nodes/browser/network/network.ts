/** What the browser does between an API of a page and the wire: cookies, the cache, redirects and static files. */
import { TAB_STEPS } from '../../../sim/faults/tab-faults.ts'
import type { Head } from '../../../nodejs/builtins/http/fetch/exchange.ts'
import { encodeHead } from '../../io/frames.ts'
import type { IoHost } from '../../io/host.ts'
import type { PagePipes } from '../pipes.ts'
import type { HttpCache, StoredResponse } from './cache.ts'
import { CacheLocks } from './cache-lock.ts'
import { acceptedEncodings, type BodyDecoder, createBodyDecoder } from './content-encoding.ts'
import { type Cookies, siteOf } from './cookies.ts'
import type { Courier } from './courier.ts'
import { isLocal, readLocal, simulateObjectUrls } from './local-urls.ts'
import * as messages from './messages.ts'
import { type Destination, Pool } from './pool.ts'
import { fetchMetadataOf, headersOfOptions } from './request-headers.ts'

type TabRequest = messages.TabRequest

export interface NetworkSetup {
  readonly cookies: Cookies
  readonly cache: HttpCache
  readonly courier: Courier
  /** The servers to which the previous document has left a connection open, once for each connection. */
  readonly keptConnections: readonly Destination[]
  /** The address of the page, which its history may change, and the base of its relative URLs. */
  readonly address: () => URL
  readonly baseUrl: () => string
  /** The response of the host that serves the page's own files, if it has this one. */
  readonly findFile: (request: TabRequest) => StoredResponse | undefined
  /** Empties `localStorage`, `sessionStorage` and IndexedDB. */
  readonly clearStorage: () => void
  /** A signal of the page's own class that never aborts. */
  readonly createSignal: () => AbortSignal
  /** An exception of the page's own class. */
  readonly createException: (message: string, name: string) => Error
  /** Called with the code that makes a request on the stack. */
  readonly onRequest: (method: string, url: URL) => void
  /** Returns a listener for a request to a server, which hears of the response first. A cancellation is an error to it. */
  readonly watch?: ((request: TabRequest) => messages.ResponseListener<Head>) | undefined
}

export const USER_AGENT = 'Mozilla/5.0 (X11; Linux x86_64) Petrel'
const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\]|0\.0\.0\.0)$/
const REDIRECTS = new Set([301, 302, 303, 307, 308])
/** The "forbidden response headers" of the Fetch standard. */
const HIDDEN_HEADERS = ['set-cookie', 'set-cookie2']
/** These two limits are those of the Fetch standard. */
const MAX_REDIRECTS = 20
const MAX_KEEPALIVE_BYTES = 65_536
/** How long the cache or the host of static files takes to answer. */
const LOCAL_RESPONSE_MS = 1
/** A page has loaded once its network has been idle for this long, as in Playwright. */
const LOADED_AFTER_IDLE_MS = 500

export class TabNetwork {
  readonly host: IoHost
  readonly setup: NetworkSetup
  /** Whether a request that the page made while it was loading has failed. */
  hasFailedToLoad = false
  /** Called when the page unloads. */
  readonly closers = new Set<() => void>()
  private readonly pipes: PagePipes
  private readonly pool: Pool
  private readonly cacheLocks: CacheLocks
  private isLoading = true
  private pending = 0
  private idleSinceMs = Infinity
  private keepaliveBytes = 0

  constructor(pipes: PagePipes, setup: NetworkSetup) {
    this.host = pipes.host
    this.pipes = pipes
    this.setup = setup
    this.pool = new Pool(pipes.host, setup.keptConnections)
    this.cacheLocks = new CacheLocks(pipes.host.program, setup.cache, (request, listener) =>
      this.load(request, listener),
    )
    simulateObjectUrls(pipes.host.program, () => setup.address().origin)
  }

  /** Undefined if the address is invalid. */
  resolve(address: unknown): URL | undefined {
    const [text, base] = [String(address), this.setup.baseUrl()]
    return URL.canParse(text, base) ? new URL(text, base) : undefined
  }

  /** An application that was configured for development calls `localhost`, which is then the host of the page. */
  destinationOf({ hostname, port, protocol }: URL): Destination {
    const name = LOOPBACK.test(hostname) ? this.setup.address().hostname : hostname
    const node = this.host.resolve(name)
    const defaultPort = protocol === 'https:' || protocol === 'wss:' ? this.host.addresses.httpsPortOf(node) : 80
    return { node, port: Number(port || defaultPort) }
  }

  /** Whether the address needs no network, or is that of a node. A request for any other fails the run. */
  isReachable(url: URL): boolean {
    return isLocal(url) || (isHttp(url) && this.host.addresses.find(url.hostname) !== undefined)
  }

  /** Call this at once when the page asks for a request, even if its body must be read first. */
  announce(method: string, url: URL): void {
    this.host.guard()
    this.pipes.reach(TAB_STEPS.request)
    this.setup.onRequest(method, url)
  }

  hasKeepaliveRoom(bytes: number): boolean {
    return this.keepaliveBytes + bytes <= MAX_KEEPALIVE_BYTES
  }

  /** A standing request, such as a stream of events, is no part of loading the page. */
  send(request: TabRequest, listener: messages.ResponseListener, { isStanding = false } = {}): messages.Cancel {
    if (this.pending === 0 && this.host.elapsedMs - this.idleSinceMs > LOADED_AFTER_IDLE_MS) this.endLoading()
    const isPartOfLoad = this.isLoading && !isStanding
    const heldBytes = request.keepalive ? (request.body?.length ?? 0) : 0
    let isPending = true
    const settle = (hasFailed: boolean): void => {
      if (!isPending) return
      isPending = false
      this.pending--
      this.keepaliveBytes -= heldBytes
      this.idleSinceMs = this.host.elapsedMs
      this.hasFailedToLoad ||= hasFailed && isPartOfLoad
    }
    this.pending++
    this.keepaliveBytes += heldBytes
    const cancel = this.follow(request, 0, {
      onData: (part) => listener.onData(part),
      onEnd: () => listener.onEnd(),
      onHead: (head) => {
        settle(head.status >= 500 || head.status === 429)
        listener.onHead(head)
      },
      onError: (error) => {
        this.hasFailedToLoad ||= isPartOfLoad
        settle(true)
        listener.onError(error)
      },
    })
    return () => {
      settle(false)
      cancel()
    }
  }

  endLoading(): void {
    this.isLoading = false
  }

  listIdleConnections(): readonly Destination[] {
    return this.pool.listIdle()
  }

  beginUnload(): void {
    this.pool.isClosing = true
  }

  /** Passes the unsent `keepalive` requests to the browser. */
  leave(): void {
    const unsent = this.pool.listUnsent().filter(({ keepalive }) => keepalive)
    if (unsent.length === 0 || !this.pipes.kernel.tabStatus.isOnline) return
    this.pipes.toBrowser('network', 'its last requests', () => unsent.forEach((one) => this.setup.courier.accept(one)))
  }

  storeCookies(texts: readonly string[], url: URL, serverDate?: string): void {
    for (const text of texts) this.setup.cookies.set(text, this.withPageHost(url), 'http', serverDate)
  }

  getCookies(url: URL): string {
    return this.setup.cookies.get(this.withPageHost(url), 'http')
  }

  /** `localhost` is the host of the page, so the two share their cookies, whatever their ports are. */
  private withPageHost(url: URL): URL {
    return LOOPBACK.test(url.hostname) ? Object.assign(new URL(url), { hostname: this.setup.address().hostname }) : url
  }

  private follow(request: TabRequest, redirects: number, listener: messages.ResponseListener): messages.Cancel {
    let isFollowed = false
    let cancel = this.cacheLocks.send(request, {
      onHead: (head) => {
        const [location] = messages.listValues(head, 'location')
        const final = { ...head, url: request.url, method: request.method, isRedirected: redirects > 0 }
        if (!REDIRECTS.has(head.status) || location === undefined) return listener.onHead(final)
        if (request.redirect === 'manual') return listener.onHead({ ...final, status: 0, words: '', headers: [] })
        isFollowed = true
        const url = URL.canParse(location, request.url.href) ? new URL(location, request.url) : undefined
        const isValid = url !== undefined && isHttp(url) && redirects < MAX_REDIRECTS
        if (request.redirect === 'error' || !isValid) return listener.onError(new Error('The redirect was refused.'))
        cancel = this.follow(redirected(request, head.status, url), redirects + 1, listener)
      },
      onData: (part) => (isFollowed ? undefined : listener.onData(part)),
      onEnd: () => (isFollowed ? undefined : listener.onEnd()),
      onError: (error) => (isFollowed ? undefined : listener.onError(error)),
    })
    return () => cancel()
  }

  private load(request: TabRequest, listener: messages.ResponseListener<Head>): messages.Cancel {
    const { cache, findFile } = this.setup
    const { url, method } = request
    if (isLocal(url)) return loadLocal(request, listener)
    if (!isHttp(url)) return this.later(() => listener.onError(new Error('Unknown scheme.')))
    const asSent = this.withCookies(request)
    const cached = cache.find(asSent, this.host.elapsedMs)
    // The page does not wait for this request, and never hears of it.
    if (cached?.isStale === true) this.sendToServer({ ...request, isBeacon: true }, asSent, messages.DEAF_LISTENER)
    const local = cached ?? (method === 'GET' ? findFile(request) : undefined)
    if (local !== undefined) return this.later(() => replay(local, listener))
    const watcher = this.setup.watch?.(request)
    if (watcher === undefined) return this.sendToServer(request, asSent, listener)
    const cancel = this.sendToServer(request, asSent, messages.joinListeners(watcher, listener))
    return () => {
      watcher.onError(new Error('The request was cancelled.'))
      cancel()
    }
  }

  private sendToServer(
    request: TabRequest,
    asSent: TabRequest,
    listener: messages.ResponseListener<Head>,
  ): messages.Cancel {
    const { cache } = this.setup
    const { url, method, keepalive, isBeacon = false } = request
    const wire = {
      to: this.destinationOf(url),
      bytes: this.encode(asSent),
      isHead: method === 'HEAD',
      keepalive,
      // Like a beacon, a document or a script cannot be given a timeout, so the page is not to blame if it hangs.
      isBeacon: isBeacon || keepalive || request.destination !== undefined,
    }
    const parts: Buffer[] = []
    let store: ((body: Buffer) => void) | undefined
    let decode: BodyDecoder
    const cancel = this.pool.send(wire, {
      onHead: (whole) => {
        const [date] = messages.listValues(whole, 'date')
        if (this.hasCredentials(request)) this.storeCookies(messages.listValues(whole, 'set-cookie'), url, date)
        if (this.hasCredentials(request)) this.clearSiteData(request, whole)
        const head = HIDDEN_HEADERS.reduce(messages.withoutHeader, whole)
        store = cache.prepare(asSent, head, this.host.elapsedMs)
        decode = createBodyDecoder(head)
        listener.onHead(head)
      },
      onData: (part) => {
        const content = decode(part)
        if (content === undefined) {
          cancel()
          listener.onError(new Error('The response could not be decompressed.'))
        } else if (content.length > 0) {
          if (store !== undefined) parts.push(content)
          listener.onData(content)
        }
      },
      onEnd: () => {
        store?.(Buffer.concat(parts))
        listener.onEnd()
      },
      onError: (error) => listener.onError(error),
    })
    return cancel
  }

  /** All origins of a profile share their storage, so only the page's own origin may clear it. */
  private clearSiteData({ url }: TabRequest, head: Head): void {
    const { cookies, cache, address, clearStorage } = this.setup
    const types = messages.listValues(head, 'clear-site-data').join()
    const names = (type: string): boolean => types.includes(`"${type}"`) || types.includes('"*"')
    if (names('cookies')) cookies.clear(this.withPageHost(url))
    if (names('cache')) cache.clear(url.origin)
    if (names('storage') && url.origin === address().origin) clearStorage()
  }

  /** Replaces the headers that only the browser may set with the cookies of the address. */
  private withCookies(request: TabRequest): TabRequest {
    const allowed = request.headers.filter(([name]) => !messages.isForbiddenHeader(name) && name !== 'user-agent')
    const cookie = this.hasCredentials(request) ? this.getCookies(request.url) : ''
    return { ...request, headers: cookie === '' ? allowed : [...allowed, ['cookie', cookie]] }
  }

  private encode(request: TabRequest): Uint8Array {
    const { url, method, body } = request
    const page = this.setup.address()
    const isSameOrigin = url.origin === page.origin
    const isRead = method === 'GET' || method === 'HEAD'
    const headers = new Map([
      ['host', url.host],
      ['connection', 'keep-alive'],
      ['user-agent', USER_AGENT],
      ['accept', '*/*'],
      ['accept-encoding', acceptedEncodings(messages.requestHeader(request, 'range') !== undefined)],
      ['accept-language', this.host.program.region.locale],
      ...fetchMetadataOf(request, page, (one) => siteOf(this.withPageHost(one))),
      ...headersOfOptions(request, page),
      ...request.headers,
    ])
    if (!isRead || (!isSameOrigin && request.destination === undefined)) headers.set('origin', page.origin)
    if (request.isOpenedByUser === true) headers.delete('referer')
    if (body !== undefined || method === 'POST' || method === 'PUT')
      headers.set('content-length', `${body?.length ?? 0}`)
    const lines = [...headers].map(([name, value]) => `${name}: ${value}`)
    const head = encodeHead([`${method} ${url.pathname}${url.search} HTTP/1.1`, ...lines])
    return body === undefined ? head : Buffer.concat([head, body])
  }

  private hasCredentials({ credentials, url }: TabRequest): boolean {
    return credentials === 'include' || (credentials === 'same-origin' && url.origin === this.setup.address().origin)
  }

  private later(task: () => void): messages.Cancel {
    return this.host.program.wake(task, LOCAL_RESPONSE_MS)
  }
}

function isHttp({ protocol }: URL): boolean {
  return protocol === 'http:' || protocol === 'https:'
}

function loadLocal({ url, method }: TabRequest, listener: messages.ResponseListener<Head>): messages.Cancel {
  let isCancelled = false
  void readLocal(url, method).then(
    (response) => isCancelled || replay(response, listener),
    (error: Error) => isCancelled || listener.onError(error),
  )
  return () => void (isCancelled = true)
}

function replay({ head, body }: StoredResponse, listener: messages.ResponseListener<Head>): void {
  listener.onHead(head)
  listener.onData(body)
  listener.onEnd()
}

function redirected(request: TabRequest, status: number, url: URL): TabRequest {
  const { method } = request
  const becomesGet = status === 303 ? method !== 'HEAD' && method !== 'GET' : status <= 302 && method === 'POST'
  const isDropped = (name: string): boolean =>
    (becomesGet && name.startsWith('content-')) || (name === 'authorization' && url.origin !== request.url.origin)
  const headers = request.headers.filter(([name]) => !isDropped(name))
  const redirectedFrom = [...(request.redirectedFrom ?? []), request.url]
  return { ...request, url, headers, redirectedFrom, ...(becomesGet && { method: 'GET', body: undefined }) }
}
