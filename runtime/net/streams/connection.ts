import type { Socket } from 'node:net'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { HostLimits } from '../limits.ts'
import { FrameKind, FrameReader, frameOf, type PartialBytes } from '../frames.ts'
import type { ClusterLabel } from '../cluster-label.ts'

const HANDSHAKE_FRAME_BYTES = 256
/** Frames are joined into writes of about this size. */
const WRITE_BYTES = 65_536
/** A frame may take longer than its limit where it is long, as long as this much of it comes. */
const SLOWEST_BYTES_PER_MS = 4
/** What leaves over a narrow link leaves in pieces of so long. */
const PIECE_MS = 50
const LONGEST_TIMER_MS = 2 ** 31 - 1
const ALIVE = frameOf(FrameKind.alive, new Uint8Array(0))

/** Who hears of a connection. */
export interface ConnectionListener {
  /** A frame came; false where nothing more of this connection is wanted. */
  readonly onFrame: (connection: Connection, kind: number, content: Uint8Array) => boolean
  /** It is over, whoever ended it and why. Called once. */
  readonly onClosed: (connection: Connection, reason: string) => void
  readonly isBusy: () => boolean
  /** Called before bytes leave. */
  readonly beforeLeaving: (() => void) | undefined
}

/** One TCP connection: frames in and out, within the limits. */
export class Connection {
  readonly socket: Socket
  /** Both ends know who the other is. */
  isOpen = false
  /** The latest of the other end's attempts to connect that it has told of. */
  remoteDials = 0
  remoteLabel: ClusterLabel | undefined
  /** Continues the handshake once the label that the greeting announced has arrived. */
  afterLabel: (() => void) | undefined
  /** Messages given to it that the operating system has not taken. */
  unsent = 0
  /** Of frames that were not given to the socket yet. */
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
  /** Since when a frame that has begun has not become whole. */
  private partialSinceMs: Millis | undefined
  private held: { readonly atMs: Millis; readonly bytes: Uint8Array; readonly messages: number }[] = []
  /** When a narrow link has done with all that was sent over it. */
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
    socket.on('data', (piece: Uint8Array) => this.read(piece))
    socket.on('error', (error: NodeJS.ErrnoException) => this.fail(error.code ?? error.message))
    socket.on('close', () => this.fail('closed by the other end'))
    socket.on('end', () => this.fail('closed by the other end'))
  }

  /** Where its other end is; known for as long as anyone may ask, also once it is over. */
  get remote(): { readonly host: string | undefined; readonly port: number | undefined } {
    return this.from
  }

  /**
   * Puts a message behind what was given before. `holdMs` holds it, and all behind it, for so long at least;
   * `bytesPerSecond` lets its bytes leave no faster.
   */
  send(frame: Uint8Array, holdMs: Millis, bytesPerSecond = Infinity): void {
    if (this.isClosed) return
    this.unsent++
    this.waitingBytes += frame.length
    const bytes = this.waitingBytes + this.socket.writableLength
    if (this.unsent > this.limits.outboxMessages || bytes > this.limits.outboxBytes) {
      this.fail('the outbox is full')
    } else if (bytesPerSecond < Infinity) this.trickle(frame, holdMs, bytesPerSecond)
    else if (holdMs > 0 || this.held.length > 0) this.hold(frame, holdMs, 1)
    else this.enqueue(frame, 1)
  }

  /** True where it is time to say that this end lives, as it has said nothing else. */
  isIdle(nowMs: Millis): boolean {
    const isQuiet = this.unsent === 0 && this.held.length === 0
    return this.isOpen && !this.isClosed && isQuiet && nowMs - this.wroteMs >= this.limits.keepAliveMs
  }

  /** A sign of life, held like a message. */
  live(holdMs: Millis): void {
    this.waitingBytes += ALIVE.length
    if (holdMs > 0) this.hold(ALIVE, holdMs, 0)
    else this.enqueue(ALIVE, 0)
  }

  /** The same for a frame that is no message, and is not counted. */
  control(frame: Uint8Array): void {
    if (this.isClosed) return
    this.waitingBytes += frame.length
    this.push(frame)
  }

  /** Writes at once what waits for the end of the present round of the event loop. */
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

  /** Looks after what time has brought: called now and then. `hasListened`: what has come by now has been read. */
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

  /** Ends it once what was given to it is on its way. */
  end(): void {
    this.flush()
    this.socket.end()
  }

  /** Ends it now; whoever listens hears why. */
  fail(reason: string): void {
    if (this.isClosed) return
    this.isClosed = true
    this.release()
    this.listener.onClosed(this, reason)
  }

  private release(): void {
    clearImmediate(this.flushing)
    clearTimeout(this.holding)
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

  /** `messages`: how many are whole with these bytes. */
  private hold(bytes: Uint8Array, holdMs: Millis, messages: number): void {
    const atMs = Math.max(performance.now() + holdMs, this.held.at(-1)?.atMs ?? 0)
    this.held.push({ atMs, bytes, messages })
    this.holding ??= setTimeout(() => this.letGo(), Math.min(holdMs, LONGEST_TIMER_MS))
  }

  /** Piece by piece, as over a narrow link: the other end hears that something comes. */
  private trickle(frame: Uint8Array, holdMs: Millis, bytesPerSecond: number): void {
    const pieceBytes = Math.max(1, Math.ceil((bytesPerSecond * PIECE_MS) / 1000))
    const nowMs = performance.now()
    this.freeMs = Math.max(this.freeMs, nowMs + holdMs)
    for (let from = 0; from < frame.length; from += pieceBytes) {
      const piece = frame.subarray(from, from + pieceBytes)
      this.freeMs += (piece.length * 1000) / bytesPerSecond
      this.hold(piece, this.freeMs - nowMs, from + pieceBytes >= frame.length ? 1 : 0)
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

  private read(piece: Uint8Array): void {
    if (this.isClosed) return
    const nowMs = performance.now()
    this.readMs = nowMs
    const problem = this.reader.take(
      piece,
      // A frame's length counts its kind as well.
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
