import { Duplex } from 'node:stream'
import { integerOf } from '../../../sim/protocols/decoder.ts'
import { encodeHeaders, ERROR_NAMES, Flag, type Frame, FrameType, uint32 } from '../../../sim/protocols/http2.ts'
import { codedError, refusal } from '../../host/errors.ts'
import { adopt } from '../../host/realm/adopt.ts'
import type { ProgramTimers, Timeout } from '../../host/timers.ts'
import { headerList, headerObject, type Headers } from './headers.ts'

type Done = (error?: Error | null) => void

export interface StreamOptions {
  readonly endStream?: boolean
  readonly waitForTrailers?: boolean
  readonly sendDate?: boolean
  readonly signal?: AbortSignal
}

/** What a stream needs of its session. */
export interface Link {
  readonly session: object
  readonly timers: ProgramTimers
  readonly isServer: boolean
  /** The initial window of the direction in which this end sends, or receives. */
  windowBytes(isOutgoing: boolean): number
  /** The error code with which the session is ending, or 0. */
  errorCode(): number
  send(type: number, flags: number, stream: number, payload?: Uint8Array): void
  /** Called when the stream has been closed or destroyed. */
  update(stream: Http2Stream): void
}

export const Code = { none: 0, internal: 2, refused: 7, cancel: 8 } as const
// Methods for the session, which programs must not see.
export const PREPARE = Symbol('prepare')
export const OPEN = Symbol('open')
export const RECEIVE = Symbol('receive')
export const CLOSED = Symbol('closed')
export const IS_CUT_OFF = Symbol('is cut off')
const MAX_FRAME_BYTES = 16_384

/** A stream of a client or a server. */
export class Http2Stream extends Duplex {
  id: number | undefined
  session: object | undefined
  rstCode: number = Code.none
  aborted = false
  headRequest = false
  endAfterHeaders = false
  readonly pushAllowed = false
  readonly state = {}
  sentHeaders: Headers | undefined
  sentTrailers: Headers | undefined
  readonly #link: Link
  #options: StreamOptions = {}
  #head: Uint8Array | undefined
  #isClosed = false
  #isReleased = false
  #hasSentAll = false
  #hasReceivedAll = false
  #hasHead = false
  #wasRead = false
  #wantsTrailers = false
  #bytesInFlight = 0
  #bytesToAcknowledge = 0
  /** Continues a write that waits for the stream to open, or for room in the window. */
  #blocked: (() => void) | undefined
  #idleTimer: Timeout | undefined
  /** Whether the stream was destroyed before the peer had sent all its data. */
  public [IS_CUT_OFF] = false

  constructor(link: Link, id?: number) {
    super({ autoDestroy: false })
    this.#link = link
    this.session = link.session
    this.id = id
    Object.defineProperty(this, 'closed', { get: () => this.#isClosed })
  }

  get pending(): boolean {
    return this.id === undefined
  }

  get headersSent(): boolean {
    return this.sentHeaders !== undefined
  }

  get bufferSize(): number {
    return this.writableLength
  }

  [PREPARE](headers: Headers, options: StreamOptions): void {
    this.#head = encodeHeaders(headerList(headers))
    this.sentHeaders = headers
    this.#options = options
    if (options.endStream) this.end()
  }

  [OPEN](id: number): void {
    this.id = id
    this.#send(FrameType.headers, this.#head, this.#options.endStream)
    this.#unblock()
  }

  respond(given?: Headers, options: StreamOptions = {}): void {
    this.#mustBeOpen()
    if (this.headersSent) throw codedError('ERR_HTTP2_HEADERS_SENT', 'Response has already been initiated.')
    const status = Number(given?.[':status']) || 200
    if (status < 200 || status > 599)
      throw codedError('ERR_HTTP2_STATUS_INVALID', `Invalid status code: ${status}`, RangeError)
    const headers: Headers = { ...given, ':status': status }
    if (options.sendDate !== false) headers['date'] ??= new Date(this.#link.timers.program.ctx.wallClock).toUTCString()
    const endStream = options.endStream || this.headRequest || [204, 205, 304].includes(status)
    this[PREPARE](headers, { ...options, endStream })
    this[OPEN](this.id!)
  }

  additionalHeaders(headers: Headers): void {
    this.#mustBeOpen()
    this.#send(FrameType.headers, encodeHeaders(headerList(headers)))
  }

  sendTrailers(headers: Headers): void {
    this.#mustBeOpen()
    if (this.sentTrailers)
      throw codedError('ERR_HTTP2_TRAILERS_ALREADY_SENT', 'Trailing headers have already been sent')
    if (!this.#wantsTrailers)
      throw codedError(
        'ERR_HTTP2_TRAILERS_NOT_READY',
        'Trailing headers cannot be sent until after the wantTrailers event is emitted',
      )
    const block = encodeHeaders(headerList((this.sentTrailers = headers)))
    this.#send(block.length === 0 ? FrameType.data : FrameType.headers, block, true)
  }

  pushStream(): never {
    throw refusal('HTTP/2 server push', 'Check stream.pushAllowed first.')
  }

  respondWithFile(): never {
    throw refusal('respondWithFile or respondWithFD', 'Pipe a file stream into the response.')
  }

  respondWithFD(): never {
    this.respondWithFile()
  }

  priority(): void {}

  setTimeout(afterMs: number, listener?: () => void): this {
    const { timers } = this.#link
    timers.clear(this.#idleTimer)
    if (afterMs > 0 && !this.#isClosed) this.#idleTimer = timers.setTimeout(() => this.emit('timeout'), afterMs).unref()
    return listener ? this[afterMs > 0 ? 'once' : 'off']('timeout', listener) : this
  }

  close(code: number = Code.none, done?: () => void): void {
    if (this.#isClosed) return
    if (done) this.once('close', done)
    const isFlushing = this.writableEnded && !this.writableFinished && code === Code.none
    this.#markClosed(code)
    const reset = (): void => {
      this.#reset(code)
      this.#link.timers.setImmediate(() => this[CLOSED](code))
    }
    if (isFlushing) this.once('finish', reset)
    else reset()
  }

  [RECEIVE]({ type, flags, payload, headers: list }: Frame): void {
    if (this.#isReleased) return
    this.#idleTimer?.refresh()
    if (type === FrameType.reset) return this[CLOSED](integerOf(payload))
    if (type === FrameType.windowUpdate) {
      this.#bytesInFlight -= integerOf(payload)
      return this.#unblock()
    }
    if (type === FrameType.data && payload.length > 0) {
      this.#bytesToAcknowledge += payload.length
      if (this.push(Buffer.from(payload))) this.#acknowledge()
    } else if (type === FrameType.headers) {
      const headers = headerObject(list)
      const status = Number(headers[':status'])
      const event = this.#hasHead ? 'trailers' : status < 200 ? 'headers' : 'response'
      this.#hasHead ||= event === 'response'
      if (status === 100) this.emit('continue')
      if (event === 'trailers' || !this.#link.isServer) this.emit(event, headers, flags, adopt(list.flat()))
    }
    if ((flags & Flag.endStream) === 0) return
    this.#hasReceivedAll = true
    this.push(null)
    if (type === FrameType.data) this.read(0)
    this.#closeIfDone()
  }

  /** Nothing more will be sent or received. */
  [CLOSED](code: number): void {
    if (this.destroyed) return
    this.#isReleased = true
    if (!this.#isClosed) this.#markClosed(code)
    this.#link.update(this)
    if (!this.readable || code !== Code.none) return void this.destroy()
    this.#unblock()
    this.once('end', () => this.destroy()).push(null)
    if (this.#isIgnored) this.resume()
    else this.read(0)
  }

  override _read(): void {
    this.#wasRead = true
    this.#acknowledge()
  }

  override _write(bytes: Buffer, encoding: BufferEncoding, done: Done): void {
    if (!this.headersSent && !this.#isClosed) this.respond()
    let rest = bytes
    while (rest.length > 0 && !this.#isReleased && !this.#hasSentAll) {
      const count = Math.min(rest.length, MAX_FRAME_BYTES, this.#link.windowBytes(true) - this.#bytesInFlight)
      if (this.pending || count <= 0) return void (this.#blocked = () => this._write(rest, encoding, done))
      this.#bytesInFlight += count
      this.#send(FrameType.data, rest.subarray(0, count))
      rest = rest.subarray(count)
    }
    done()
  }

  override _final(done: Done): void {
    if (this.pending) return void (this.#blocked = () => this._final(done))
    if (!this.#options.endStream && !this.aborted && !this.#isReleased) {
      if (!this.headersSent && !this.#isClosed) this.respond()
      this.#wantsTrailers = this.#options.waitForTrailers === true && !this.#isClosed
      const finish = (): unknown =>
        (this.#wantsTrailers && !this.#isClosed && this.emit('wantTrailers')) ||
        this.#send(FrameType.data, undefined, true)
      // The listener may be added after the call of `end`.
      process.nextTick(finish)
    }
    process.nextTick(done)
  }

  override _destroy(error: Error | null, done: Done): void {
    const ofError = error?.name === 'AbortError' ? Code.cancel : error ? Code.internal : Code.none
    const code = this.#isClosed && !error ? this.rstCode : this.#link.errorCode() || ofError
    if (!this.#isClosed) this.#markClosed(code)
    this.#reset(code)
    this[IS_CUT_OFF] = !this.#hasReceivedAll
    this.push(null)
    this.#unblock()
    this.session = undefined
    this.#link.update(this)
    const message = `Stream closed with error code NGHTTP2_${ERROR_NAMES[code] ?? code}`
    done(error ?? (code === Code.none || code === Code.cancel ? null : codedError('ERR_HTTP2_STREAM_ERROR', message)))
  }

  /** Whether the server has responded without reading the request, and so is not going to read it. */
  get #isIgnored(): boolean {
    return this.#link.isServer && !this.#wasRead && this.readableFlowing === null
  }

  #send(type: number, payload: Uint8Array | undefined, isLast = false): void {
    if (this.#isReleased || this.#hasSentAll) return
    this.#idleTimer?.refresh()
    this.#link.send(
      type,
      (isLast ? Flag.endStream : 0) | (type === FrameType.headers ? Flag.endHeaders : 0),
      this.id!,
      payload,
    )
    this.#hasSentAll = isLast
    this.#closeIfDone()
  }

  #closeIfDone(): void {
    if (!this.#hasSentAll) return
    if (this.#hasReceivedAll) {
      this.#isReleased = true
      this.#link.timers.program.defer(() => this[CLOSED](Code.none))
    } else if (this.#isIgnored) this.#link.timers.setImmediate(() => this.#isIgnored && this.close())
  }

  #acknowledge(): void {
    if (this.#isReleased || this.#bytesToAcknowledge < Math.max(1, this.#link.windowBytes(false) / 2)) return
    this.#link.send(FrameType.windowUpdate, 0, this.id!, uint32(this.#bytesToAcknowledge))
    this.#bytesToAcknowledge = 0
  }

  #unblock(): void {
    const blocked = this.#blocked
    this.#blocked = undefined
    blocked?.()
  }

  #reset(code: number): void {
    if (!this.#isReleased && !this.pending) this.#link.send(FrameType.reset, 0, this.id!, uint32(code))
    this.#isReleased = true
  }

  #markClosed(code: number): void {
    this.#isClosed = true
    this.rstCode = code
    this.setTimeout(0)
    if (this.writableEnded) return
    this.aborted = true
    this.emit('aborted')
    this.end()
  }

  #mustBeOpen(): void {
    if (this.destroyed || this.#isClosed) throw codedError('ERR_HTTP2_INVALID_STREAM', 'The stream has been destroyed')
  }
}
