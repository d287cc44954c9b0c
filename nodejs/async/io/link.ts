import type { KernelEvent } from '../../../sim/machine/kernel.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { type Decoder, integerOf, type Side, textOf } from '../../../sim/protocols/decoder.ts'
import { headerOf, httpDecoder, type HttpHeaders, type HttpMessage } from '../../../sim/protocols/http.ts'
import { codedError } from '../../host/errors.ts'
import { CloseCode, encodeClose, encodeFrame, encodeUpgradeRequest, encodeUpgradeResponse, Opcode } from './frames.ts'
import type { IoHost } from './host.ts'

export const ReadyState = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 } as const

export interface LinkListener {
  opened(): void
  received(opcode: number, payload: Uint8Array): void
  /** `error` is set if the connection could not be opened. */
  closed(code: number, reason: string, error: Error | undefined): void
}

export interface DialOptions {
  /** Further lines of the handshake. */
  readonly headers?: readonly string[]
  readonly keepAliveMs?: number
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
/** How long `close()` waits for the other end, as in the package ws. */
const CLOSE_TIMEOUT_MS = 30_000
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

  static dial(host: IoHost, url: URL, { headers = [], keepAliveMs = KEEP_ALIVE_MS }: DialOptions = {}): Link {
    host.guard()
    const { program, addresses } = host
    const { kernel } = program.ctx
    const peer = host.resolve(url.hostname)
    const socket = program.nextNumber()
    const link = new Link(host, 'client', { socket, peer, url: url.href, decoder: httpDecoder() })
    const defaultPort = url.protocol === 'wss:' ? addresses.httpsPortOf(peer) : 80
    kernel.connect(
      socket,
      peer,
      Number(url.port || defaultPort),
      addresses.nextPort(),
      addresses.interfaceOf(url.hostname),
    )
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

  close(code: number | undefined, reason: string): void {
    if (this.state === ReadyState.CONNECTING) this.terminate()
    if (this.state !== ReadyState.OPEN) return
    this.send(Opcode.close, encodeClose(code, reason))
    this.state = ReadyState.CLOSING
    this.cancelTimeout = this.host.program.wake(() => this.fail('ETIMEDOUT'), CLOSE_TIMEOUT_MS)
  }

  terminate(): void {
    this.host.guard()
    if (this.isReleased) return
    const error = this.errorIfConnecting('ECONNABORTED')
    this.state = ReadyState.CLOSING
    this.release()
    this.host.program.wake(() => this.end(CloseCode.abnormal, '', error), NEXT_TASK_MS)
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
    if (message.type === 'websocket') this.receiveFrame(message.opcode, message.body)
    else if (message.type === 'response' && message.status === 101) {
      this.protocol = headerOf(message.headers, 'sec-websocket-protocol') ?? ''
      this.state = ReadyState.OPEN
      this.listener.opened()
    } else this.fail('EPROTO')
  }

  private receiveFrame(opcode: number, payload: Uint8Array): void {
    if (opcode === Opcode.close) {
      this.send(Opcode.close, payload)
      const code = payload.length < 2 ? CloseCode.none : integerOf(payload.subarray(0, 2))
      this.end(code, textOf(payload.subarray(2)), undefined)
    } else if (this.state === ReadyState.OPEN) {
      if (opcode === Opcode.ping) this.send(Opcode.pong, payload)
      if (opcode === Opcode.binary) this.host.payloads?.push(new Uint8Array(payload))
      this.listener.received(opcode, payload)
    }
  }

  /** Ends the connection at once, as if it had broken. */
  fail(errorCode: string): void {
    if (!this.isReleased) this.end(CloseCode.abnormal, '', this.errorIfConnecting(errorCode))
  }

  private errorIfConnecting(code: string): Error | undefined {
    return this.state === ReadyState.CONNECTING ? codedError(code, `connect ${code} ${this.peer}`) : undefined
  }

  private end(code: number, reason: string, error: Error | undefined): void {
    this.release()
    this.state = ReadyState.CLOSED
    this.listener.closed(code, reason, error)
  }

  private release(): void {
    if (this.isReleased) return
    const { program } = this.host
    this.isReleased = true
    this.cancelTimeout?.()
    program.listen(`socket ${this.socket}`, undefined)
    program.ctx.kernel.close(this.socket)
  }
}
