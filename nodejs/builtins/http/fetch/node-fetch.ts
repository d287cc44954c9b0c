import type { Transform } from 'node:stream'
import type zlib from 'node:zlib'
import { nodeGlobals } from '../../../host/dom-environment.ts'
import { type Connections, isLoopback } from './connections.ts'
import {
  type Asked,
  type Exchange,
  FIXED_HEADERS,
  type FixedHeaders,
  type Head,
  type Listener,
  undiciError,
} from './exchange.ts'
import type { HeldAnswer } from './held-answer.ts'
import { type Controller, type Handler } from './node-handler.ts'

type Fetch = typeof globalThis.fetch
type Zlib = () => typeof zlib

/** The request that Node's `fetch` passes to its dispatcher. */
interface Dispatched {
  readonly origin: string
  readonly path: string
  readonly method: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: AsyncIterable<Uint8Array> | null
}

const { fetch: real } = nodeGlobals

/** Runs Node's `fetch` over simulated connections. `answer` is the first response, if the fast path already has it. */
export async function nodeFetch(
  [input, init = {}]: Parameters<Fetch>,
  connections: Connections,
  library: Zlib,
  answer?: HeldAnswer,
): Promise<Response> {
  let known = answer
  const dispatch = (asked: Dispatched, handler: Handler): boolean => {
    refuseHeaders(asked.headers)
    const listener = new Forwarder(handler, library)
    if (known === undefined)
      listener.start(connections.ask(requestOf(asked, Reflect.get(init, FIXED_HEADERS)), listener))
    else {
      listener.start(known.exchange)
      known.handTo(listener)
    }
    known = undefined
    return true
  }
  const dispatcher = { dispatch }
  // `init` may be a `Request`, whose getters work only on the original object.
  const options = new Proxy(init, {
    get: (target, name) => (name === 'dispatcher' ? dispatcher : (Reflect.get(target, name, target) as unknown)),
  })
  return await real(input, options)
}

/** Rejects the headers that undici does not let callers set. */
function refuseHeaders(headers: Dispatched['headers']): void {
  for (const [name, value] of Object.entries(headers)) {
    const known = name.toLowerCase()
    const isOwn = known === 'keep-alive' || known === 'transfer-encoding' || known === 'upgrade'
    if (isOwn || (known === 'connection' && !/^(?:close|keep-alive)$/i.test(value)))
      throw undiciError(`invalid ${known} header`, 'UND_ERR_INVALID_ARG', 'InvalidArgumentError')
    if (known === 'expect')
      throw undiciError('expect header not supported', 'UND_ERR_NOT_SUPPORTED', 'NotSupportedError')
  }
}

function requestOf({ origin, path, method, headers: given, body }: Dispatched, fixed: FixedHeaders = {}): Asked {
  const { host, hostname } = new URL(origin)
  const headers = Object.entries(given).filter(
    ([name]) => name !== 'sec-fetch-mode' || (isLoopback(hostname) && fixed.mode === undefined),
  )
  if (fixed.mode !== undefined) headers.push(['sec-fetch-mode', fixed.mode])
  return {
    host,
    hostHeader: fixed.host,
    isHttps: String(origin).startsWith('https:'),
    path,
    method,
    headers: headers.flat(),
    body: body ?? undefined,
  }
}

/** Forwards a response to the handler of Node's `fetch`. */
class Forwarder implements Listener, Controller {
  rawHeaders: readonly Buffer[] = []
  private readonly handler: Handler
  private readonly library: Zlib
  private exchange!: Exchange
  private decompressor: Transform | undefined
  private hasRoom = true
  private hasEnded = false

  constructor(handler: Handler, library: Zlib) {
    this.handler = handler
    this.library = library
  }

  start(exchange: Exchange): void {
    this.exchange = exchange
    this.handler.onRequestStart(this)
  }

  // ── Listener: called by the connection ───────────────────────────────────────────────────────────────────────

  onHead({ status, words, headers }: Head): void {
    const decompressor = decompressorFor(headers, this.library)
    this.decompressor = decompressor
    decompressor
      ?.on('data', (part: Buffer) => this.handler.onResponseData(this, part))
      .on('end', () => this.end())
      .on('drain', () => this.exchange.resume())
      .on('error', (error) => this.abort(error))
    this.rawHeaders = bytesOf(headers, decompressor !== undefined)
    this.handler.onResponseStart(this, status, {}, words)
  }

  onData(part: Buffer): boolean {
    if (this.decompressor !== undefined) return this.decompressor.write(part)
    this.handler.onResponseData(this, part)
    return this.hasRoom
  }

  onEnd(): void {
    if (this.decompressor === undefined) this.end()
    else this.decompressor.end()
  }

  onError(error: unknown): void {
    if (this.hasEnded) return
    this.hasEnded = true
    this.handler.onResponseError(this, error)
  }

  private end(): void {
    if (this.hasEnded) return
    this.hasEnded = true
    this.handler.onResponseEnd(this, {})
  }

  // ── Controller: called by Node's fetch ───────────────────────────────────────────────────────────────────────

  abort(reason: unknown): void {
    this.exchange.abort()
    this.decompressor?.destroy()
    this.onError(reason)
  }

  pause(): void {
    this.hasRoom = false
    this.decompressor?.pause()
  }

  resume(): void {
    this.hasRoom = true
    if (this.decompressor === undefined) this.exchange.resume()
    else this.decompressor.resume()
  }
}

/** Decompresses with the simulated zlib. Node's `fetch` would use the real thread pool, outside simulated time. */
function decompressorFor(headers: readonly string[], library: Zlib): Transform | undefined {
  const place = headers.findIndex((name, index) => index % 2 === 0 && isEncoding(name))
  switch ((place < 0 ? undefined : headers[place + 1])?.toLowerCase()) {
    case 'gzip':
    case 'x-gzip':
      return library().createGunzip()
    case 'deflate':
      return library().createInflate()
    case 'br':
      return library().createBrotliDecompress()
    default:
      return undefined
  }
}

/** Returns the raw headers. Drops `content-encoding` for a decompressed body, so that it is not decoded twice. */
function bytesOf(headers: readonly string[], isDecompressed: boolean): readonly Buffer[] {
  const parts: Buffer[] = []
  for (let index = 0; index < headers.length; index += 2)
    if (!isDecompressed || !isEncoding(headers[index]!))
      parts.push(Buffer.from(headers[index]!, 'latin1'), Buffer.from(headers[index + 1]!, 'latin1'))
  return parts
}

function isEncoding(name: string): boolean {
  return name.toLowerCase() === 'content-encoding'
}
