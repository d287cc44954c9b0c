import { AsyncResource } from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import real, { type Settings } from 'node:http2'
import { addAbortSignal } from 'node:stream'
import type { TLSSocket } from 'node:tls'
import { integerOf } from '../../../sim/protocols/decoder.ts'
import {
  encodeFrame,
  Flag,
  type Frame,
  FrameType,
  http2Decoder,
  PREFACE,
  uint32,
} from '../../../sim/protocols/http2.ts'
import { codedError } from '../../host/errors.ts'
import { adopt } from '../../host/realm/adopt.ts'
import type { ProgramTimers } from '../../host/timers.ts'
import { headerObject, type Headers } from './headers.ts'
import { CLOSED, Code, Http2Stream, type Link, OPEN, PREPARE, RECEIVE, type StreamOptions } from './stream.ts'

type Acknowledged = (error: Error | null, ...results: unknown[]) => void

const NOTHING = new Uint8Array(0)

/**
 * An HTTP/2 connection. Node's own sessions write only when the real event loop turns. Flow control is per stream,
 * since Node restores the window of the connection as soon as data arrives.
 */
export class Http2Session extends EventEmitter {
  readonly socket: TLSSocket
  readonly type: number
  readonly encrypted: boolean
  readonly alpnProtocol: string
  readonly originSet: string[] | undefined
  readonly state = { effectiveLocalWindowSize: 65_535, localWindowSize: 65_535, remoteWindowSize: 65_535 }
  localSettings: Settings = { ...real.getDefaultSettings(), initialWindowSize: 65_535 }
  remoteSettings: Settings = { ...real.getDefaultSettings(), initialWindowSize: 65_535 }
  connecting: boolean
  closed = false
  destroyed = false
  readonly #origin: URL | undefined
  readonly #link: Link
  readonly #streams = new Map<number, Http2Stream>()
  readonly #scopes = new WeakMap<Http2Stream, AsyncResource>()
  /** Requests that wait for the connection, or for the server's limit on streams. */
  readonly #waiting = new Set<Http2Stream>()
  readonly #pings: Acknowledged[] = []
  readonly #unacknowledgedSettings: (() => void)[] = []
  readonly #output: Uint8Array[] = []
  #lastId = -1
  #errorCode: number | undefined

  /** A server's session has no `origin`. */
  constructor(timers: ProgramTimers, socket: TLSSocket, settings: Settings = {}, origin?: URL) {
    super()
    this.socket = socket
    this.type = origin ? 1 : 0
    this.encrypted = socket.encrypted === true
    this.alpnProtocol = this.encrypted ? 'h2' : 'h2c'
    this.originSet = this.encrypted && origin ? [origin.origin] : undefined
    this.connecting = socket.connecting === true
    this.#origin = origin
    this.#link = {
      session: this,
      timers,
      isServer: origin === undefined,
      windowBytes: (isOutgoing) => (isOutgoing ? this.remoteSettings : this.localSettings).initialWindowSize!,
      errorCode: () => this.#errorCode ?? Code.none,
      send: (...frame) => this.#send(...frame),
      update: (stream) => this.#update(stream),
    }
    const decoder = http2Decoder()
    socket.on('data', (bytes: Buffer) => {
      // As in Node, ticks and promises run between two frames.
      for (const frame of decoder.push(origin ? 'server' : 'client', bytes))
        timers.program.defer(() => this.#receive(frame))
      if (decoder.isBroken) this.destroy(codedError('ERR_HTTP2_ERROR', 'Protocol error'))
    })
    socket.on('error', (error: NodeJS.ErrnoException) =>
      this.destroy(error.code === 'ECONNRESET' && this.#errorCode !== undefined ? undefined : error),
    )
    socket.on('timeout', () => this.emit('timeout'))
    socket.on('close', () => {
      for (const stream of [...this.#streams.values(), ...this.#waiting]) stream.close(Code.cancel)
      this.closed = true
      this.destroy(this.connecting ? codedError('ERR_SOCKET_CLOSED', 'Socket is closed') : undefined)
    })
    const connected = (): void => {
      this.connecting = false
      this.#update()
      this.#flush()
      if (!this.destroyed) this.emit('connect', this, socket)
    }
    if (this.connecting) socket.once('connect', connected)
    else process.nextTick(connected)
    if (origin) this.#output.push(Buffer.from(PREFACE))
    this.settings(settings)
  }

  get pendingSettingsAck(): boolean {
    return this.#unacknowledgedSettings.length > 0
  }

  request(given: Headers | string[] = {}, options: StreamOptions = {}): Http2Stream {
    const headers = Array.isArray(given)
      ? headerObject(given.flatMap((name, at) => (at % 2 === 0 ? [[name, given[at + 1]!] as const] : [])))
      : { ...given }
    const method = String((headers[':method'] ??= 'GET'))
    if (method !== 'CONNECT' || ':protocol' in headers) {
      if (headers['host'] === undefined) headers[':authority'] ??= this.#origin!.host
      headers[':scheme'] ??= this.#origin!.protocol.slice(0, -1)
      headers[':path'] ??= '/'
    }
    const stream = new Http2Stream(this.#link)
    stream[PREPARE](headers, { ...options, endStream: options.endStream ?? /^(?:GET|HEAD|DELETE)$/.test(method) })
    const error = this.#findRequestError()
    if (error !== undefined) {
      process.nextTick(() => stream.destroy(error))
      return stream
    }
    this.#scopes.set(stream, new AsyncResource('HTTP2STREAM'))
    this.#waiting.add(stream)
    this.#update()
    return options.signal ? addAbortSignal(options.signal, stream) : stream
  }

  settings(settings: Settings, done?: Acknowledged): void {
    this.#mustBeAlive()
    this.#send(FrameType.settings, 0, 0, real.getPackedSettings(settings))
    this.localSettings = { ...this.localSettings, ...unpacked(real.getPackedSettings(settings)) }
    this.#unacknowledgedSettings.push(() => {
      done?.(null, this.localSettings, 0)
      this.emit('localSettings', this.localSettings)
    })
  }

  ping(...items: unknown[]): boolean {
    this.#mustBeAlive()
    const done = items.pop() as Acknowledged
    const payload = (items[0] as Buffer | undefined) ?? Buffer.alloc(8)
    const { program } = this.#link.timers
    const sentMs = program.nowMs
    if (this.connecting || this.closed) {
      process.nextTick(done, pingCancelled())
      return false
    }
    this.#pings.push((error) => (error ? done(error) : done(null, program.nowMs - sentMs, payload)))
    this.#send(FrameType.ping, 0, 0, payload)
    return true
  }

  goaway(code: number = Code.none, lastId = 0, data: Uint8Array = NOTHING): void {
    this.#mustBeAlive()
    const last = lastId > 0 ? lastId : this.#origin ? 0 : Math.max(0, this.#lastId)
    this.#send(FrameType.goaway, 0, 0, Buffer.concat([uint32(last), uint32(code), data]))
  }

  close(done?: () => void): void {
    if (this.closed || this.destroyed) return
    this.closed = true
    if (done) this.once('close', done)
    if (this.#waiting.size === 0) this.goaway()
    this.#update()
  }

  destroy(reason?: Error | number | null, given?: number): void {
    if (this.destroyed) return
    const code = typeof reason === 'number' ? reason : (given ?? (reason ? Code.internal : Code.none))
    const error = (typeof reason === 'number' && reason ? sessionError(reason) : (reason as Error)) || undefined
    if (!this.closed || code !== Code.none) this.goaway(code)
    this.#flush()
    this.destroyed = true
    this.#errorCode ||= code
    const cancelled = `The pending stream has been canceled${error ? ` (caused by: ${error.message})` : ''}`
    for (const stream of this.#waiting)
      stream.destroy(Object.assign(codedError('ERR_HTTP2_STREAM_CANCEL', cancelled), { cause: error }))
    for (const stream of this.#streams.values()) stream.destroy(error)
    for (const done of this.#pings.splice(0)) process.nextTick(done, pingCancelled())
    const announce = (): void => {
      if (error) this.emit('error', error)
      this.emit('close')
    }
    const { socket } = this
    if (socket.destroyed) process.nextTick(announce)
    else if (this.connecting) socket.once('close', announce).destroy()
    else socket.once('close', announce).end(() => this.closed || socket.destroy())
  }

  setTimeout(afterMs: number, listener?: () => void): this {
    this.socket.setTimeout?.(afterMs)
    return listener ? this[afterMs > 0 ? 'once' : 'off']('timeout', listener) : this
  }

  setLocalWindowSize(bytes: number): void {
    this.state.effectiveLocalWindowSize = this.state.localWindowSize = bytes
  }

  ref(): void {
    this.socket.ref?.()
  }

  unref(): void {
    this.socket.unref?.()
  }

  #send(type: number, flags: number, stream: number, payload: Uint8Array = NOTHING): void {
    if (this.destroyed) return
    if (this.#output.push(encodeFrame(type, flags, stream, payload)) === 1)
      this.#link.timers.setImmediate(() => this.#flush())
  }

  #flush(): void {
    if (!this.connecting && this.socket.writable && this.#output.length > 0)
      this.socket.write(Buffer.concat(this.#output.splice(0)))
  }

  #update(changed?: Http2Stream): void {
    if (changed?.destroyed) {
      this.#streams.delete(changed.id!)
      this.#waiting.delete(changed)
    }
    for (const stream of this.#waiting) {
      const limit = this.remoteSettings.maxConcurrentStreams!
      const isFull =
        this.#streams.size >= limit && [...this.#streams.values()].filter(({ closed }) => !closed).length >= limit
      if (this.connecting || this.destroyed || isFull) break
      this.#waiting.delete(stream)
      this.#streams.set((this.#lastId += 2), stream)
      stream[OPEN](this.#lastId)
      stream.emit('ready')
    }
    if (this.closed && this.#streams.size + this.#waiting.size === 0) this.destroy()
  }

  #receive(frame: Frame): void {
    if (this.destroyed) return
    const { type, flags, payload } = frame
    const stream = this.#streams.get(frame.stream)
    if (stream) this.#scopes.get(stream)!.runInAsyncScope(() => stream[RECEIVE](frame))
    else if (type === FrameType.headers && !this.#origin && frame.stream > this.#lastId) this.#accept(frame)
    else if (type === FrameType.goaway) this.#receiveGoaway(payload)
    else if (type === FrameType.ping && flags === Flag.ack) this.#pings.shift()?.(null)
    else if (type === FrameType.settings && flags === Flag.ack) this.#unacknowledgedSettings.shift()?.()
    else if (type === FrameType.ping) {
      this.#send(type, Flag.ack, 0, payload)
      this.emit('ping', Buffer.from(payload))
    } else if (type === FrameType.settings) {
      this.#send(type, Flag.ack, 0)
      this.remoteSettings = { ...this.remoteSettings, ...unpacked(payload) }
      // A larger initial window applies to open streams too.
      for (const open of this.#streams.values())
        open[RECEIVE]({ ...frame, type: FrameType.windowUpdate, payload: NOTHING })
      this.emit('remoteSettings', this.remoteSettings)
      this.#update()
    }
  }

  #accept(frame: Frame): void {
    const open = [...this.#streams.values()].filter(({ closed }) => !closed)
    if (this.closed || open.length >= this.localSettings.maxConcurrentStreams!)
      return this.#send(FrameType.reset, 0, frame.stream, uint32(Code.refused))
    const stream = new Http2Stream(this.#link, (this.#lastId = frame.stream))
    const headers = headerObject(frame.headers)
    const scope = new AsyncResource('HTTP2STREAM')
    stream.headRequest = headers[':method'] === 'HEAD'
    stream.endAfterHeaders = (frame.flags & Flag.endStream) !== 0
    this.#streams.set(frame.stream, stream)
    this.#scopes.set(stream, scope)
    stream[RECEIVE](frame)
    scope.runInAsyncScope(() => this.emit('stream', stream, headers, frame.flags, adopt(frame.headers.flat())))
  }

  #receiveGoaway(payload: Uint8Array): void {
    const [lastId, code] = [integerOf(payload.subarray(0, 4)), integerOf(payload.subarray(4, 8))]
    this.#errorCode = code
    this.emit('goaway', code, lastId, payload.length > 8 ? Buffer.from(payload.subarray(8)) : undefined)
    if (code !== Code.none) return this.destroy(sessionError(code), Code.none)
    this.close()
    if (this.#origin)
      for (const stream of [...this.#waiting, ...this.#streams.values()])
        if ((stream.id ?? Infinity) > lastId) stream[CLOSED](Code.refused)
  }

  #mustBeAlive(): void {
    if (this.destroyed) throw destroyedError()
  }

  /** The error of a new request, if the session has ended. Node emits it on the request's stream, and does not throw it. */
  #findRequestError(): Error | undefined {
    if (this.destroyed) return destroyedError()
    if (!this.closed) return undefined
    return codedError('ERR_HTTP2_GOAWAY_SESSION', 'New streams cannot be created after receiving a GOAWAY')
  }
}

function destroyedError(): Error {
  return codedError('ERR_HTTP2_INVALID_SESSION', 'The session has been destroyed')
}

function unpacked(payload: Uint8Array): Settings {
  return real.getUnpackedSettings(Buffer.from(payload))
}

function sessionError(code: number): Error {
  return codedError('ERR_HTTP2_SESSION_ERROR', `Session closed with error code ${code}`)
}

function pingCancelled(): Error {
  return codedError('ERR_HTTP2_PING_CANCEL', 'HTTP2 ping cancelled')
}
