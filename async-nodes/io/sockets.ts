/** The two interfaces to a link: the global `WebSocket`, and the socket of `node.connect`, `listen` and `mesh`. */
import { EventEmitter, getEventListeners } from 'node:events'
import { isAnyArrayBuffer } from 'node:util/types'
import { nodeGlobals } from '../../nodejs/host/dom-environment.ts'
import { decodeData, encodeData } from '../data.ts'
import type { NodeSocket } from '../types.ts'
import { CloseCode, Opcode } from './frames.ts'
import { fatal, type IoHost } from './host.ts'
import { CLOSE_TIMEOUTS_MS, Link, type LinkFailure, ReadyState } from './link.ts'

type Listener = (...items: never[]) => unknown

/** The limits of the standard: the close codes of applications, and what a control frame holds beside the code. */
const APPLICATION_CODES = { min: 3000, max: 4999 }
const MAX_REASON_BYTES = 123

/** The failures for which each kind of client fires `error` before `close`. */
const REPORTED_FAILURES = {
  ws: ['not opened'],
  chromium: ['not opened', 'protocol'],
  node: ['not opened', 'protocol', 'broken'],
} as const satisfies Readonly<Record<string, readonly LinkFailure['kind'][]>>

type Client = keyof typeof REPORTED_FAILURES

const TOKEN = /^[\w!#$%&'*+.^`|~-]+$/

export class CloseEvent extends nodeGlobals.Event {
  readonly code: number
  readonly reason: string
  readonly wasClean: boolean

  constructor(type: string, { code = 0, reason = '', wasClean = false } = {}) {
    super(type)
    this.code = code
    this.reason = reason
    this.wasClean = wasClean
  }
}

/** The events and attributes that both interfaces have. */
class BaseSocket extends nodeGlobals.EventTarget {
  binaryType = 'blob'
  readonly extensions = ''
  readonly #link: Link
  readonly #client: Client
  readonly #handlers = new Map<string, unknown>()
  #buffered = { atMs: -1, bytes: 0 }

  static {
    Object.assign(this, ReadyState)
    Object.assign(this.prototype, ReadyState)
    for (const type of ['open', 'message', 'error', 'close'])
      Object.defineProperty(this.prototype, `on${type}`, {
        configurable: true,
        get(this: BaseSocket): unknown {
          return this.#handlers.get(type) ?? null
        },
        set(this: BaseSocket, handler: unknown): void {
          // A page may have replaced the method that the socket inherits.
          const { addEventListener } = nodeGlobals.EventTarget.prototype
          if (!this.#handlers.has(type)) addEventListener.call(this, type, (event) => this.#callHandler(event))
          this.#handlers.set(type, handler)
        },
      })
  }

  /** `emitter` gets each event too, with the arguments that the package ws gives. */
  constructor(link: Link, client: Client, emitter?: EventEmitter) {
    super()
    this.#link = link
    this.#client = client
    link.listener = {
      opened: () => {
        emitter?.emit('open')
        this.dispatchEvent(new Event('open'))
      },
      received: (opcode, payload) => {
        if (opcode === Opcode.ping || opcode === Opcode.pong) {
          emitter?.emit(opcode === Opcode.ping ? 'ping' : 'pong', payload)
          return
        }
        const data = this.#decode(opcode, payload)
        emitter?.emit('message', data, opcode === Opcode.binary)
        if (getEventListeners(this, 'message').length > 0) this.dispatchEvent(new MessageEvent('message', { data }))
      },
      closed: (code, reason, failure) => {
        if (REPORTED_FAILURES[client].some((kind) => kind === failure?.kind)) {
          const { error } = failure!
          if (emitter?.listenerCount('error')) emitter.emit('error', error)
          this.dispatchEvent(Object.assign(new Event('error'), { error, message: error.message, cause: error }))
        }
        emitter?.emit('close', code, reason)
        this.dispatchEvent(new CloseEvent('close', { code, reason, wasClean: code !== CloseCode.abnormal }))
      },
    }
  }

  get readyState(): Link['state'] {
    return this.#link.state
  }

  /** The kernel takes all data at once, so this is only what has been sent at the present instant. */
  get bufferedAmount(): number {
    return this.#buffered.atMs === this.#link.host.elapsedMs ? this.#buffered.bytes : 0
  }

  get url(): string {
    return this.#link.url
  }

  get protocol(): string {
    return this.#link.protocol
  }

  send(data: unknown): void {
    if (ArrayBuffer.isView(data)) this.#send(Opcode.binary, bytesOf(data))
    else if (isAnyArrayBuffer(data)) this.#send(Opcode.binary, new Uint8Array(data))
    else if (data instanceof Blob)
      throw fatal(
        'ERR_PETREL_NOT_SIMULATED',
        'A simulated WebSocket cannot send a Blob. Send await blob.arrayBuffer().',
      )
    else this.#send(Opcode.text, Buffer.from(String(data)))
  }

  close(code?: number, reason = ''): void {
    const sentCode = code ?? (reason === '' ? undefined : CloseCode.normal)
    this.#link.close(sentCode, String(reason), CLOSE_TIMEOUTS_MS[this.#client])
  }

  #send(opcode: number, payload: Uint8Array): void {
    this.#link.send(opcode, payload)
    this.#buffered = { atMs: this.#link.host.elapsedMs, bytes: this.bufferedAmount + payload.length }
  }

  #decode(opcode: number, payload: Uint8Array): unknown {
    if (opcode !== Opcode.binary) {
      const text = Buffer.from(payload).toString()
      return opcode === Opcode.data ? decodeData(text) : text
    }
    const bytes = new Uint8Array(payload)
    if (this.binaryType === 'blob') return new Blob([bytes])
    return this.binaryType === 'arraybuffer' ? bytes.buffer : bytes
  }

  #callHandler(event: Event): void {
    const handler = this.#handlers.get(event.type)
    if (typeof handler === 'function') handler.call(this, event)
  }
}

function bytesOf(view: ArrayBufferView): Uint8Array {
  return view instanceof Uint8Array ? view : new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
}

export class RoleSocket extends BaseSocket implements NodeSocket {
  override binaryType = 'nodebuffer'
  readonly peer: string
  readonly #link: Link
  readonly #emitter: EventEmitter

  constructor(link: Link) {
    const emitter = new EventEmitter()
    super(link, 'ws', emitter)
    this.peer = link.peer
    this.#link = link
    this.#emitter = emitter
  }

  /** As in the package ws, the last argument can be a callback. */
  override send(data: unknown, ...rest: unknown[]): void {
    if (typeof data === 'string' || ArrayBuffer.isView(data) || isAnyArrayBuffer(data)) super.send(data)
    else this.#link.send(Opcode.data, Buffer.from(encodeData(data, 'The message')))
    const done = rest.at(-1)
    if (typeof done !== 'function') return
    process.nextTick(done, this.readyState === ReadyState.OPEN ? undefined : new Error('The WebSocket is not open.'))
  }

  override close(code: number = CloseCode.normal, reason = ''): void {
    super.close(code, reason)
  }

  terminate(): void {
    this.#link.terminate()
  }

  ping(): void {
    this.#link.send(Opcode.ping, new Uint8Array(0))
  }

  on(type: string, listener: Listener): this {
    this.#emitter.on(type, listener as () => void)
    return this
  }

  once(type: string, listener: Listener): this {
    this.#emitter.once(type, listener as () => void)
    return this
  }

  off(type: string, listener: Listener): this {
    this.#emitter.off(type, listener as () => void)
    return this
  }

  removeListener(type: string, listener: Listener): this {
    return this.off(type, listener)
  }

  removeAllListeners(...type: [] | [string]): this {
    this.#emitter.removeAllListeners(...type)
    return this
  }
}

/** Node's `WebSocket` also takes an object with `protocols` and `headers`. */
type Protocols = string | string[]
type WebSocketInit = { readonly protocols?: Protocols; readonly headers?: Record<string, string> }

/** What the global `WebSocket` of Node and that of a browser have in common. */
export class StandardSocket extends BaseSocket {
  override close(code?: number, reason = ''): void {
    const { min, max } = APPLICATION_CODES
    const isValid = code === undefined || code === CloseCode.normal || (code >= min && code <= max)
    if (!isValid) throw new DOMException('invalid code', 'InvalidAccessError')
    if (Buffer.byteLength(String(reason)) > MAX_REASON_BYTES)
      throw new DOMException(`The reason must not exceed ${MAX_REASON_BYTES} bytes.`, 'SyntaxError')
    super.close(code, reason)
  }
}

/** Creates the global `WebSocket` of one process. It follows that of Node 24. */
export function createWebSocketClass(host: IoHost): unknown {
  return class WebSocket extends StandardSocket {
    constructor(url: string | URL, init?: Protocols | WebSocketInit | null) {
      const options = typeof init === 'string' || Array.isArray(init) ? { protocols: init } : (init ?? {})
      const protocols = [options.protocols ?? []].flat()
      const given = [...new Headers((options as WebSocketInit).headers)].map(([name, value]) => `${name}: ${value}`)
      const headers = [...given, ...protocolLines(protocols)]
      super(Link.dial(host, parseSocketUrl(url), { headers, protocols }), 'node')
    }
  }
}

/** The line of a handshake that offers these subprotocols. Throws if one is invalid or repeated. */
export function protocolLines(protocols: readonly string[]): readonly string[] {
  const invalid = protocols.find((name, index) => !TOKEN.test(name) || protocols.indexOf(name) < index)
  if (invalid !== undefined)
    throw new DOMException(`Failed to construct 'WebSocket': The subprotocol '${invalid}' is invalid.`, 'SyntaxError')
  return protocols.length === 0 ? [] : [`sec-websocket-protocol: ${protocols.join(', ')}`]
}

export function parseSocketUrl(given: string | URL): URL {
  const text = String(given).replace(/^http/i, 'ws')
  if (!/^wss?:/i.test(text) || !URL.canParse(text) || text.includes('#'))
    throw new DOMException(`"${String(given)}" is not a valid WebSocket URL.`, 'SyntaxError')
  return new URL(text)
}
