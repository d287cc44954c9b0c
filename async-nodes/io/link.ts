import { isUtf8 } from 'node:buffer'
import type { KernelEvent } from '../../sim/machine/kernel.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { type Decoder, integerOf, type Side, textOf } from '../../sim/protocols/decoder.ts'
import { headerOf, httpDecoder, type HttpHeaders, type HttpMessage } from '../../sim/protocols/http.ts'
import { codedError } from '../../nodejs/host/errors.ts'
import { CloseCode, encodeClose, encodeFrame, encodeUpgradeRequest, encodeUpgradeResponse, Opcode } from './frames.ts'
import type { IoHost } from './host.ts'

export const ReadyState = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 } as const

export interface LinkListener {
  opened(): void
  received(opcode: number, payload: Uint8Array): void
  closed(code: number, reason: string, failure: LinkFailure | undefined): void
}

export interface LinkFailure {
  readonly error: Error
  /** Whether it could not be opened, the other end has sent something invalid, or the network has broken it. */
  readonly kind: 'not opened' | 'protocol' | 'broken'
}

export interface DialOptions {
  /** Further lines of the handshake. */
  readonly headers?: readonly string[]
  readonly keepAliveMs?: number
  /** The subprotocols that those lines offer. The server must accept one of them. */
  readonly protocols?: readonly string[]
  /** Default: the host and the port of the URL. */
  readonly to?: { readonly node: NodeId; readonly port: number }
}

/** A connection whose request for an upgrade a server has read. */
export interface Upgrade {
  readonly socket: number
  readonly peer: NodeId
  readonly url: string
  readonly headers: HttpHeaders
  readonly decoder: Decoder<HttpMessage>
}

/** The connect timeout and the TCP keep-alive are those of Node's own client. */
const CONNECT_TIMEOUT_MS = 10_000
const KEEP_ALIVE_MS = 60_000
/** How long `close()` waits for the other end. Node's own client has no such timeout, and gets that of Chromium here. */
export const CLOSE_TIMEOUTS_MS = { ws: 30_000, chromium: 60_000, node: 60_000 } as const
/** Events never fire inside the call that causes them. */
const NEXT_TASK_MS = 0.01

/** One end of a WebSocket connection, directly on the kernel's TCP. Node's streams would cost several times as much. */
export class Link {
  readonly host: IoHost
  readonly peer: NodeId
  readonly url: string
  state: 0 | 1 | 2 | 3 = ReadyState.CONNECTING
  protocol = ''
  listener!: LinkListener
  /** Called with the headers of the response to the handshake. */
  onResponse: ((headers: HttpHeaders) => void) | undefined
  onReleased: (() => void) | undefined
  private protocols: readonly string[] = []
  private readonly side: Side
  private readonly socket: number
  private readonly decoder: Decoder<HttpMessage>
  private isReleased = false
  private onConnected: (() => void) | undefined
  private cancelTimeout: (() => void) | undefined

  private constructor(host: IoHost, side: Side, { socket, peer, url, decoder }: Omit<Upgrade, 'headers'>) {
    this.host = host
    this.side = side
    this.socket = socket
    this.peer = peer
    this.url = url
    this.decoder = decoder
    host.program.listen(`socket ${socket}`, (event) => this.handle(event))
  }

  static dial(host: IoHost, url: URL, options: DialOptions = {}): Link {
    const { headers = [], keepAliveMs = KEEP_ALIVE_MS, protocols = [], to } = options
    host.guard()
    const { program, addresses } = host
    const { kernel } = program.ctx
    const peer = to?.node ?? host.resolve(url.hostname)
    const socket = program.nextNumber()
    const link = new Link(host, 'client', { socket, peer, url: url.href, decoder: httpDecoder() })
    const defaultPort = url.protocol === 'wss:' ? addresses.httpsPortOf(peer) : 80
    const by = to === undefined || peer === host.id ? addresses.interfaceOf(url.hostname) : 'network'
    link.protocols = protocols
    kernel.connect(socket, peer, to?.port ?? Number(url.port || defaultPort), addresses.nextPort(), by)
    link.cancelTimeout = program.wake(() => link.fail('ETIMEDOUT'), CONNECT_TIMEOUT_MS)
    link.onConnected = () => {
      link.cancelTimeout!()
      kernel.keepAlive(socket, keepAliveMs)
      kernel.write(socket, encodeUpgradeRequest(url, headers))
    }
    return link
  }

  /** Completes the handshake, with the first protocol that the client offers. */
  static accept(host: IoHost, upgrade: Upgrade): Link {
    const link = new Link(host, 'server', upgrade)
    link.state = ReadyState.OPEN
    link.protocol = headerOf(upgrade.headers, 'sec-websocket-protocol')?.split(',')[0] ?? ''
    const response = encodeUpgradeResponse(headerOf(upgrade.headers, 'sec-websocket-key') ?? '', link.protocol)
    // The decoder expects frames once it has seen the response.
    upgrade.decoder.push('server', response)
    host.program.ctx.kernel.write(upgrade.socket, response)
    return link
  }

  send(opcode: number, payload: Uint8Array): void {
    this.host.guard()
    if (this.state === ReadyState.CONNECTING) throw new DOMException('Sent before connected.', 'InvalidStateError')
    if (this.state !== ReadyState.OPEN) return
    if (opcode === Opcode.binary) this.host.payloads?.push(new Uint8Array(payload))
    this.host.program.ctx.kernel.write(this.socket, encodeFrame(this.side, opcode, payload))
  }

  close(code: number | undefined, reason: string, timeoutMs: number = CLOSE_TIMEOUTS_MS.chromium): void {
    if (this.state === ReadyState.CONNECTING) this.terminate()
    if (this.state !== ReadyState.OPEN) return
    this.send(Opcode.close, encodeClose(code, reason))
    this.state = ReadyState.CLOSING
    this.cancelTimeout = this.host.program.wake(() => this.fail('ETIMEDOUT'), timeoutMs)
  }

  terminate(): void {
    this.host.guard()
    if (this.isReleased) return
    const failure = this.state === ReadyState.CONNECTING ? this.failureOf('ECONNABORTED') : undefined
    this.state = ReadyState.CLOSING
    this.release()
    this.host.program.wake(() => this.end(CloseCode.abnormal, '', failure), NEXT_TASK_MS)
  }

  private handle(event: KernelEvent): void {
    if (event.kind === 'data') this.read(event.bytes)
    else if (event.kind === 'connected') this.onConnected!()
    else if (event.kind === 'ended') this.fail('ECONNRESET')
    else if (event.kind === 'failed') this.fail(event.error)
  }

  private read(bytes: Uint8Array): void {
    const [first, ...later] = this.decoder.push(this.side === 'client' ? 'server' : 'client', bytes)
    if (first !== undefined) this.receive(first)
    // Each message is a task of its own, so promises settle between two that arrive together.
    for (const message of later) this.host.program.defer(() => this.receive(message))
    if (this.decoder.isBroken) this.fail('EPROTO')
  }

  private receive(message: HttpMessage): void {
    if (this.isReleased) return
    if (message.type === 'websocket') return this.receiveFrame(message.opcode, message.body)
    if (message.type !== 'response') return this.fail('EPROTO')
    this.onResponse?.(message.headers)
    const protocol = headerOf(message.headers, 'sec-websocket-protocol') ?? ''
    const isAccepted = this.protocols.length === 0 || this.protocols.includes(protocol)
    if (message.status !== 101 || !isAccepted) return this.fail('EPROTO')
    this.protocol = protocol
    this.state = ReadyState.OPEN
    this.listener.opened()
  }

  private receiveFrame(opcode: number, payload: Uint8Array): void {
    if (opcode === Opcode.close) {
      this.send(Opcode.close, payload)
      const code = payload.length < 2 ? CloseCode.none : integerOf(payload.subarray(0, 2))
      this.end(code, textOf(payload.subarray(2)), undefined)
    } else if (opcode === Opcode.text && !isUtf8(payload)) this.fail('EPROTO')
    else if (this.state === ReadyState.OPEN) {
      if (opcode === Opcode.ping) this.send(Opcode.pong, payload)
      if (opcode === Opcode.binary) this.host.payloads?.push(new Uint8Array(payload))
      this.listener.received(opcode, payload)
    }
  }

  /** Ends the connection at once, as if it had broken. */
  fail(errorCode: string): void {
    if (!this.isReleased) this.end(CloseCode.abnormal, '', this.failureOf(errorCode))
  }

  private failureOf(code: string): LinkFailure {
    if (this.state === ReadyState.CONNECTING)
      return { kind: 'not opened', error: codedError(code, `connect ${code} ${this.peer}`) }
    return { kind: code === 'EPROTO' ? 'protocol' : 'broken', error: codedError(code, `read ${code} ${this.peer}`) }
  }

  private end(code: number, reason: string, failure: LinkFailure | undefined): void {
    this.release()
    this.state = ReadyState.CLOSED
    this.listener.closed(code, reason, failure)
  }

  private release(): void {
    if (this.isReleased) return
    const { program } = this.host
    this.isReleased = true
    this.onReleased?.()
    this.cancelTimeout?.()
    program.listen(`socket ${this.socket}`, undefined)
    program.ctx.kernel.close(this.socket)
  }
}
