import type { Socket } from 'node:net'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { HostLimits } from '../limits.ts'
import { FrameReader, type PartialBytes } from '../frames.ts'
import type { ClusterLabel } from '../cluster-label.ts'
import { Receipts } from './receipts.ts'

const HANDSHAKE_FRAME_BYTES = 256
/** Frames are joined into writes of about this size. */
const WRITE_BYTES = 65_536
/** A large frame may exceed `frameMs` as long as it arrives at least at this rate. */
const SLOWEST_BYTES_PER_MS = 4
/** On a bandwidth-limited link, data is sent in chunks that each take this long. */
const CHUNK_MS = 50
const LONGEST_TIMER_MS = 2 ** 31 - 1

/** Receives a connection's events. */
export interface ConnectionListener {
  /** Called for each frame. Return false to stop reading. */
  readonly onFrame: (connection: Connection, kind: number, content: Uint8Array) => boolean
  /** Called once when the connection closes for any reason. */
  readonly onClosed: (connection: Connection, reason: string) => void
  /** Called when the connection has a receipt to send, and no message that could carry it. */
  readonly keepAlive: (connection: Connection) => void
  readonly isBusy: () => boolean
  /** Called before any bytes are written to the socket. */
  readonly beforeLeaving: (() => void) | undefined
}

/** A framed TCP connection that enforces size and time limits. */
export class Connection {
  readonly socket: Socket
  /** Whether the handshake has completed. */
  isOpen = false
  /** The peer's connection attempt counter, from its greeting. */
  remoteDials = 0
  remoteLabel: ClusterLabel | undefined
  /** Continues the handshake once the label that the greeting announced has arrived. */
  afterLabel: (() => void) | undefined
  /** The number of messages not yet handed to the operating system. */
  unsent = 0
  readonly receipts = new Receipts(() => this.listener.keepAlive(this))
  /** The size of the frames not yet written to the socket. */
  private waitingBytes = 0
  private readonly listener: ConnectionListener
  private readonly limits: HostLimits
  private readonly reader: FrameReader
  private from: { readonly host: string | undefined; readonly port: number | undefined }
  private pending: Uint8Array[] = []
  private pendingMessages = 0
  private flushing: NodeJS.Immediate | undefined
  private isClosed = false
  private readonly begunMs = performance.now()
  private readMs = this.begunMs
  private wroteMs = this.begunMs
  /** When the current incomplete frame began to arrive. */
  private partialSinceMs: Millis | undefined
  private held: { readonly atMs: Millis; readonly bytes: Uint8Array; readonly messages: number }[] = []
  /** When a bandwidth-limited link finishes its queued traffic. */
  private freeMs = 0
  private holding: NodeJS.Timeout | undefined

  constructor(socket: Socket, limits: HostLimits, partial: PartialBytes, listener: ConnectionListener) {
    this.socket = socket
    this.limits = limits
    this.listener = listener
    this.reader = new FrameReader(partial)
    this.from = { host: socket.remoteAddress, port: socket.remotePort }
    socket.once('connect', () => {
      this.from = { host: socket.remoteAddress, port: socket.remotePort }
    })
    socket.on('data', (chunk: Uint8Array) => this.read(chunk))
    socket.on('error', (error: NodeJS.ErrnoException) => this.fail(error.code ?? error.message))
    socket.on('close', () => this.fail('closed by the other end'))
    socket.on('end', () => this.fail('closed by the other end'))
  }

  /** The remote address, which remains available after the connection closes. */
  get remote(): { readonly host: string | undefined; readonly port: number | undefined } {
    return this.from
  }

  /** The number of messages that the peer has not received yet. */
  get unreceived(): number {
    return this.receipts.outstanding
  }

  /** Completes the handshake. */
  open(): void {
    this.isOpen = true
    this.control(this.receipts.take())
  }

  /** Queues a message. `holdMs` delays it and all later messages, and `bytesPerSecond` limits its rate. */
  send(frame: Uint8Array, holdMs: Millis, bytesPerSecond = Infinity): void {
    if (this.isClosed) return
    // The receipt goes first, so that a machine which gets a reply finds its request gone from the outbox.
    if (this.receipts.isOwed) this.live(holdMs)
    this.receipts.sent()
    this.unsent++
    this.waitingBytes += frame.length
    const bytes = this.waitingBytes + this.socket.writableLength
    if (this.unsent > this.limits.outboxMessages || bytes > this.limits.outboxBytes) {
      this.fail('the outbox is full')
    } else if (bytesPerSecond < Infinity) this.trickle(frame, holdMs, bytesPerSecond)
    else if (holdMs > 0 || this.held.length > 0) this.hold(frame, holdMs, 1)
    else this.enqueue(frame, 1)
  }

  /** Whether a keep-alive is due. */
  isIdle(nowMs: Millis): boolean {
    const isQuiet = this.unsent === 0 && this.held.length === 0
    return this.isOpen && !this.isClosed && isQuiet && nowMs - this.wroteMs >= this.limits.keepAliveMs
  }

  /** Sends a keep-alive, which is also a receipt, and can be delayed like a message. */
  live(holdMs: Millis): void {
    if (this.socket.writableEnded) return
    const frame = this.receipts.take()
    this.waitingBytes += frame.length
    if (holdMs > 0 || this.held.length > 0) this.hold(frame, holdMs, 0)
    else this.enqueue(frame, 0)
  }

  /** Queues a handshake frame, which does not count as a message. */
  control(frame: Uint8Array): void {
    if (this.isClosed) return
    this.waitingBytes += frame.length
    this.push(frame)
  }

  /** Writes the batched frames now instead of at the end of the event loop turn. */
  flush(): void {
    clearImmediate(this.flushing)
    this.flushing = undefined
    const { pending, pendingMessages: messages } = this
    this.pending = []
    this.pendingMessages = 0
    for (let from = 0; from < pending.length;) {
      let to = from
      let bytes = 0
      while (to < pending.length && (to === from || bytes + pending[to]!.length <= WRITE_BYTES)) {
        bytes += pending[to++]!.length
      }
      const isLast = to === pending.length
      this.write(
        to - from === 1 ? pending[from]! : Buffer.concat(pending.slice(from, to), bytes),
        isLast ? messages : 0,
      )
      from = to
    }
  }

  /** Enforces timeouts. `hasListened` is false after a process stall, when received data may still be unread. */
  tick(nowMs: Millis, hasListened: boolean): void {
    const { limits } = this
    const mostMs = limits.frameMs + this.reader.keptBytes / SLOWEST_BYTES_PER_MS
    if (!this.isOpen && nowMs - this.begunMs > limits.handshakeMs) this.fail('no handshake in time')
    else if (this.partialSinceMs !== undefined && nowMs - this.partialSinceMs > mostMs) {
      this.fail('too slow a sender')
    } else if (this.isOpen && hasListened && nowMs - this.readMs > limits.silenceMs && !this.socket.isPaused()) {
      this.fail('silent')
    }
  }

  /** Flushes pending frames and closes the connection gracefully. */
  end(): void {
    this.flush()
    this.socket.end()
  }

  /** Closes the connection immediately and reports the reason to the listener. */
  fail(reason: string): void {
    if (this.isClosed) return
    this.isClosed = true
    this.release()
    this.listener.onClosed(this, reason)
  }

  private release(): void {
    clearImmediate(this.flushing)
    clearTimeout(this.holding)
    this.receipts.stop()
    this.pending = []
    this.held = []
    this.reader.clear()
    this.socket.destroy()
  }

  private enqueue(bytes: Uint8Array, messages: number): void {
    this.pendingMessages += messages
    this.push(bytes)
  }

  private push(frame: Uint8Array): void {
    this.pending.push(frame)
    this.flushing ??= setImmediate(() => this.flush())
  }

  private write(bytes: Uint8Array, messages: number): void {
    this.wroteMs = performance.now()
    this.waitingBytes -= bytes.length
    this.listener.beforeLeaving?.()
    this.socket.write(bytes, () => {
      this.unsent -= messages
    })
  }

  /** Delays bytes. `messages` is the number of messages that they complete. */
  private hold(bytes: Uint8Array, holdMs: Millis, messages: number): void {
    const atMs = Math.max(performance.now() + holdMs, this.held.at(-1)?.atMs ?? 0)
    this.held.push({ atMs, bytes, messages })
    this.holding ??= setTimeout(() => this.letGo(), Math.min(holdMs, LONGEST_TIMER_MS))
  }

  /** Sends a frame in paced chunks, so that the peer sees progress as on a slow link. */
  private trickle(frame: Uint8Array, holdMs: Millis, bytesPerSecond: number): void {
    const chunkBytes = Math.max(1, Math.ceil((bytesPerSecond * CHUNK_MS) / 1000))
    const nowMs = performance.now()
    this.freeMs = Math.max(this.freeMs, nowMs + holdMs)
    for (let from = 0; from < frame.length; from += chunkBytes) {
      const chunk = frame.subarray(from, from + chunkBytes)
      this.freeMs += (chunk.length * 1000) / bytesPerSecond
      this.hold(chunk, this.freeMs - nowMs, from + chunkBytes >= frame.length ? 1 : 0)
    }
  }

  private letGo(): void {
    this.holding = undefined
    const nowMs = performance.now()
    while (this.held.length > 0 && this.held[0]!.atMs <= nowMs) {
      const { bytes, messages } = this.held.shift()!
      this.enqueue(bytes, messages)
    }
    if (this.held.length === 0) return
    const waitMs = Math.min(Math.ceil(this.held[0]!.atMs - nowMs), LONGEST_TIMER_MS)
    this.holding = setTimeout(() => this.letGo(), waitMs)
  }

  private read(chunk: Uint8Array): void {
    if (this.isClosed) return
    const nowMs = performance.now()
    this.readMs = nowMs
    const problem = this.reader.take(
      chunk,
      // A frame's length includes its kind byte.
      () => (this.isOpen ? this.limits.frameBytes + 1 : HANDSHAKE_FRAME_BYTES),
      (kind, content) => this.listener.onFrame(this, kind, content) && !this.isClosed,
    )
    if (this.isClosed) this.reader.clear()
    else if (problem !== undefined) this.fail(problem)
    else {
      this.partialSinceMs = this.reader.isWithin ? (this.partialSinceMs ?? nowMs) : undefined
      if (this.listener.isBusy()) this.pause()
    }
  }

  private pause(): void {
    this.socket.pause()
    const resume = (): void => {
      if (this.isClosed) return
      if (this.listener.isBusy()) setTimeout(resume, 5)
      else this.socket.resume()
    }
    setTimeout(resume, 5)
  }
}
