/** The two interfaces to a link: the global `WebSocket`, and the socket of `node.connect`, `listen` and `mesh`. */
import { EventEmitter, getEventListeners } from 'node:events'
import { isAnyArrayBuffer } from 'node:util/types'
import { nodeGlobals } from '../../host/dom-environment.ts'
import { decodeData, encodeData } from '../data.ts'
import type { NodeSocket } from '../types.ts'
import { CloseCode, Opcode } from './frames.ts'
import { fatal, type IoHost } from './host.ts'
import { Link, ReadyState } from './link.ts'

type Listener = (...items: never[]) => unknown

/** The limits of the standard: the close codes of applications, and what a control frame holds beside the code. */
const APPLICATION_CODES = { min: 3000, max: 4999 }
const MAX_REASON_BYTES = 123

class CloseEvent extends nodeGlobals.Event {
  readonly code: number
  readonly reason: string
  readonly wasClean: boolean

  constructor(type: string, { code = 0, reason = '' } = {}) {
    super(type)
    this.code = code
    this.reason = reason
    this.wasClean = code !== CloseCode.abnormal
  }
}

/** The events and attributes that both interfaces have. */
class BaseSocket extends nodeGlobals.EventTarget {
  binaryType = 'blob'
  /** The kernel takes all data at once. */
  readonly bufferedAmount = 0
  readonly extensions = ''
  readonly #link: Link
  readonly #handlers = new Map<string, unknown>()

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
          if (!this.#handlers.has(type)) this.addEventListener(type, (event) => this.#callHandler(event))
          this.#handlers.set(type, handler)
        },
      })
  }

  /** `emitter` gets each event too, with the arguments that the package ws gives. */
  constructor(link: Link, emitter?: EventEmitter) {
    super()
    this.#link = link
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
      closed: (code, reason, error) => {
        if (error !== undefined) {
          if (emitter?.listenerCount('error')) emitter.emit('error', error)
          this.dispatchEvent(Object.assign(new Event('error'), { error, message: error.message, cause: error }))
        }
        emitter?.emit('close', code, reason)
        this.dispatchEvent(new CloseEvent('close', { code, reason }))
      },
    }
  }

  get readyState(): Link['state'] {
    return this.#link.state
  }

  get url(): string {
    return this.#link.url
  }

  get protocol(): string {
    return this.#link.protocol
  }

  send(data: unknown): void {
    if (ArrayBuffer.isView(data)) this.#link.send(Opcode.binary, bytesOf(data))
    else if (isAnyArrayBuffer(data)) this.#link.send(Opcode.binary, new Uint8Array(data))
    else if (data instanceof Blob)
      throw fatal(
        'ERR_PETREL_NOT_SIMULATED',
        'A simulated WebSocket cannot send a Blob. Send await blob.arrayBuffer().',
      )
    else this.#link.send(Opcode.text, Buffer.from(String(data)))
  }

  close(code?: number, reason = ''): void {
    this.#link.close(code ?? (reason === '' ? undefined : CloseCode.normal), String(reason))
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
    super(link, emitter)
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

/** Creates the global `WebSocket` of one process. It is the same on every version of Node, including 20. */
export function createWebSocketClass(host: IoHost): unknown {
  return class WebSocket extends BaseSocket {
    constructor(url: string | URL, init?: Protocols | WebSocketInit | null) {
      super(Link.dial(host, parseSocketUrl(url), { headers: headerLines(init ?? []) }))
    }

    override close(code?: number, reason = ''): void {
      const { min, max } = APPLICATION_CODES
      const isValid = code === undefined || code === CloseCode.normal || (code >= min && code <= max)
      if (!isValid) throw new DOMException('invalid code', 'InvalidAccessError')
      if (Buffer.byteLength(String(reason)) > MAX_REASON_BYTES)
        throw new DOMException(`The reason must not exceed ${MAX_REASON_BYTES} bytes.`, 'SyntaxError')
      super.close(code, reason)
    }
  }
}

function headerLines(init: Protocols | WebSocketInit): readonly string[] {
  const options: WebSocketInit = typeof init === 'string' || Array.isArray(init) ? { protocols: init } : init
  const protocols = [options.protocols ?? []].flat()
  const lines = [...new Headers(options.headers)].map(([name, value]) => `${name}: ${value}`)
  return protocols.length === 0 ? lines : [...lines, `sec-websocket-protocol: ${protocols.join(', ')}`]
}

export function parseSocketUrl(given: string | URL): URL {
  const text = String(given).replace(/^http/i, 'ws')
  if (!/^wss?:/i.test(text) || !URL.canParse(text) || text.includes('#'))
    throw new DOMException(`"${String(given)}" is not a valid WebSocket URL.`, 'SyntaxError')
  return new URL(text)
}
