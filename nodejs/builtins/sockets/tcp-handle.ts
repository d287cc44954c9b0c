import { AsyncResource } from 'node:async_hooks'
import type { Kernel, KernelEvent } from '../../../sim/machine/kernel.ts'
import { socketError } from '../../host/errors.ts'
import { LOOPBACK } from './addresses.ts'
import { Handle } from './handle.ts'
import { type Network, type SocketAddress, socketAddress } from './network.ts'

type Done = (error?: Error | null) => void

export interface Reader {
  /** Returns how many of the bytes it took. */
  onData(bytes: Uint8Array): number
  onEnd(): void
  onError(error: Error): void
}

/** Linux's `tcp_keepalive_time`, which applies when the program gives no delay. */
const DEFAULT_KEEP_ALIVE_SECONDS = 7200
const NEXT_POLL_MS = 0.01

/** One end of a connection of the simulated kernel: a socket's `_handle`. */
export class TcpHandle extends Handle {
  /** Set by the callers of `readStart` and `readStop`, including Node's HTTP server. */
  reading = false
  bytesRead = 0
  bytesWritten = 0
  local: SocketAddress | undefined
  peer: SocketAddress | undefined
  reader!: Reader
  #number = 0
  #isReading = false
  #isPaused = false
  #hasEnded = false
  #keepAliveMs = 0
  /** What the kernel has delivered and the socket has not read. */
  readonly #unread: (Uint8Array | 'end')[] = []
  /** Why the connection broke. The program learns of it when it reads or writes. */
  #error: string | undefined
  #connected: ((code?: string) => void) | undefined
  #written: Done | undefined

  constructor(network: Network, accepted?: number) {
    super(network, 'TCPSocketWrap')
    if (accepted !== undefined) this.#attach(accepted)
  }

  get #kernel(): Kernel {
    return this.network.program.ctx.kernel
  }

  get writeQueueSize(): number {
    return this.#written === undefined ? 0 : this.#kernel.unreadBytes(this.#number)
  }

  get peerHasCertificate(): boolean {
    return this.#kernel.peerHasCertificate(this.#number)
  }

  /** Starts connecting, and abandons any earlier attempt. */
  connect(
    peer: SocketAddress,
    localAddress: string | undefined,
    localPort: number | undefined,
    done: (code?: string) => void,
  ): void {
    const { program, addresses, timers } = this.network
    this.#detach(false)
    const node = addresses.find(peer.address)
    if (node === undefined) {
      timers.after(NEXT_POLL_MS, done, ['EHOSTUNREACH'])
      return
    }
    const by = addresses.interfaceOf(peer.address)
    const own = by === 'network' ? addresses.own : peer.family === 'IPv6' ? '::1' : LOOPBACK
    this.local = socketAddress(localAddress || own, localPort || addresses.nextPort())
    this.#connected = (code) => {
      if (code === undefined) this.peer = peer
      this.#connected = undefined
      this.#update()
      done(code)
    }
    this.#attach(program.nextNumber())
    this.#update()
    this.#kernel.connect(this.#number, node, peer.port, this.local.port, by)
  }

  readStart(): number {
    if (this.isClosed) return 0
    this.#isReading = true
    this.#update()
    if (this.#isPaused) this.#kernel.resumeReading(this.#number)
    this.#isPaused = false
    if (this.#unread.length > 0 || this.#error !== undefined) this.#deliverSoon()
    return 0
  }

  /** Takes back bytes that a socket has buffered, for the socket that replaces it. */
  putBack(bytes: Uint8Array): void {
    this.#unread.unshift(bytes)
    this.bytesRead -= bytes.length
    if (this.#hasEnded) this.#unread.push('end')
    this.#hasEnded = false
    this.#deliverSoon()
  }

  readStop(): number {
    this.#isReading = false
    this.#update()
    if (!this.#isPaused && !this.isClosed) this.#kernel.pauseReading(this.#number)
    this.#isPaused = true
    return 0
  }

  write(bytes: Uint8Array, done: Done): void {
    const code = this.isClosed ? 'EBADF' : this.#error
    if (code !== undefined) return done(socketError(code, 'write'))
    this.bytesWritten += bytes.length
    this.#kernel.addToTraceHash(bytes)
    if (bytes.length === 0 || this.#kernel.write(this.#number, new Uint8Array(bytes))) return done()
    this.#written = AsyncResource.bind(done)
    return this.#update()
  }

  writeHandshake(bytes: Uint8Array): void {
    if (this.isClosed) return
    this.#kernel.addToTraceHash(bytes)
    this.#kernel.writeHandshake(this.#number, bytes)
  }

  shutdown(): void {
    this.#kernel.endWriting(this.#number)
  }

  setKeepAlive(isOn: boolean, delaySeconds: number): void {
    const idleMs = isOn ? delaySeconds * 1000 || this.#keepAliveMs || DEFAULT_KEEP_ALIVE_SECONDS * 1000 : 0
    if (idleMs !== this.#keepAliveMs) this.#kernel.keepAlive(this.#number, idleMs)
    this.#keepAliveMs = idleMs
  }

  override close(done?: () => void, abruptly = false): void {
    this.#detach(abruptly || this.#unread.some((part) => part !== 'end'))
    super.close(() => {
      this.#endWrite(null)
      done?.()
    })
  }

  #attach(number: number): void {
    this.#number = number
    this.network.program.listen(`socket ${number}`, (event) => this.callBack(() => this.#handle(event)))
  }

  #detach(abruptly: boolean): void {
    const { program } = this.network
    if (this.#number === 0 || program.hasEnded) return
    program.listen(`socket ${this.#number}`, undefined)
    this.#kernel.close(this.#number, abruptly)
    this.#number = 0
  }

  #handle(event: KernelEvent): void {
    if (this.#connected !== undefined) this.#connected(event.kind === 'failed' ? event.error : undefined)
    else if (event.kind === 'drained') this.#endWrite(null)
    else if (event.kind === 'failed') {
      this.#error = this.#hasEnded && event.error === 'ECONNRESET' ? 'EPIPE' : event.error
      this.#deliver()
      if (!this.isClosed) this.#endWrite(socketError(this.#error, 'write'))
    } else {
      this.#unread.push('bytes' in event ? event.bytes : 'end')
      if (this.#isReading) this.#deliver()
      else this.readStop()
    }
  }

  #deliverSoon(): void {
    this.network.timers.after(NEXT_POLL_MS, () => this.callBack(() => this.#deliver()))
  }

  #deliver(): void {
    while (this.#isReading && !this.#hasEnded && !this.isClosed) {
      const part = this.#unread.shift()
      if (part === undefined) {
        if (this.#error !== undefined) this.reader.onError(socketError(this.#error, 'read'))
        return
      }
      if (part === 'end') {
        this.#hasEnded = true
        this.#update()
        this.reader.onEnd()
      } else {
        const taken = this.reader.onData(part)
        if (taken < part.length) this.#unread.unshift(part.subarray(taken))
      }
    }
  }

  #endWrite(error: Error | null): void {
    const written = this.#written
    this.#written = undefined
    this.#update()
    written?.(error)
  }

  #update(): void {
    this.setActive(this.#isReading && !this.#hasEnded, this.#connected !== undefined || this.#written !== undefined)
  }
}
