import { EventEmitter } from 'node:events'
import type http from 'node:http'
import real from 'node:http2'
import type net from 'node:net'
import { isIP } from 'node:net'
import type tls from 'node:tls'
import { codedError } from '../../host/errors.ts'
import type { ProgramTimers } from '../../host/timers.ts'
import { simulated } from '../refused.ts'
import { addPrivateMembers } from './private-members.ts'
import { Http2Session } from './session.ts'
import type { Http2Stream } from './stream.ts'

type Builtin = (name: string) => unknown
type Listener = (...items: unknown[]) => void
type Options = real.SecureServerOptions & real.ClientSessionOptions

const SHARED = [
  'getDefaultSettings',
  'getPackedSettings',
  'getUnpackedSettings',
  'Http2ServerRequest',
  'Http2ServerResponse',
]

/** `node:http2` over the program's own sockets. */
export function http2Of(timers: ProgramTimers, builtin: Builtin): object {
  const connect = (target: string | URL, ...items: unknown[]): Http2Session => {
    const [options, listener] = argumentsOf(items)
    const url = new URL(
      typeof target === 'string'
        ? target
        : (target.href ?? `${target.protocol ?? 'https:'}//${target.hostname ?? target.host}:${target.port ?? ''}`),
    )
    const isSecure = url.protocol === 'https:'
    if (!isSecure && url.protocol !== 'http:')
      throw codedError('ERR_HTTP2_UNSUPPORTED_PROTOCOL', `protocol "${url.protocol}" is unsupported.`)
    const address = { host: url.hostname.replaceAll(/[[\]]/g, ''), port: Number(url.port || (isSecure ? 443 : 80)) }
    const negotiation = { ALPNProtocols: ['h2'], ...(isIP(address.host) === 0 && { servername: address.host }) }
    const socket =
      options.createConnection?.(url, options) ??
      (builtin(isSecure ? 'tls' : 'net') as typeof net).connect({ ...address, ...negotiation, ...options })
    const session = new Http2Session(timers, socket as tls.TLSSocket, options.settings, url)
    return listener ? session.once('connect', listener) : session
  }
  const own = {
    connect,
    createServer: (...items: unknown[]) => serverOf(timers, builtin, false, items),
    createSecureServer: (...items: unknown[]) => serverOf(timers, builtin, true, items),
    performServerHandshake: (socket: tls.TLSSocket, options?: Options) =>
      new Http2Session(timers, socket, options?.settings),
  }
  return simulated('http2', real, own, SHARED)
}

function argumentsOf(items: readonly unknown[]): readonly [Options, Listener | undefined] {
  return [
    { ...items.find((item) => typeof item === 'object') },
    items.find((item) => typeof item === 'function') as Listener,
  ]
}

function serverOf(timers: ProgramTimers, builtin: Builtin, isSecure: boolean, items: readonly unknown[]): net.Server {
  const [options, listener] = argumentsOf(items)
  const sessions = new Set<Http2Session>()
  const http1 = isSecure && options.allowHTTP1 ? (builtin('http') as typeof http).createServer() : undefined
  const startSession = (socket: tls.TLSSocket): void => {
    const session = Object.assign(new Http2Session(timers, socket, options.settings), { server, [socketKey()]: socket })
    sessions.add(session.once('close', () => sessions.delete(session)))
    session.on('stream', (...all) => server.emit('stream', ...all))
    session.on('error', (error) => server.emit('sessionError', error, session))
    if (server.timeout) session.setTimeout(server.timeout, () => server.emit('timeout', session) || session.destroy())
    server.emit('session', session)
  }
  // Without a certificate nothing is negotiated, so the first bytes tell the protocol.
  const detect = (socket: tls.TLSSocket, before: Buffer): unknown =>
    socket.once('data', (more: Buffer) => {
      const bytes = Buffer.concat([before, more])
      if (bytes.length < 3) return void detect(socket, bytes)
      if (bytes.toString('latin1', 0, 3) === 'PRI') startSession(socket)
      else http1!.emit('connection', socket)
      socket.emit('data', bytes)
    })
  const plain = (builtin(isSecure ? 'tls' : 'net') as typeof tls).createServer(
    { ALPNProtocols: http1 ? ['h2', 'http/1.1'] : ['h2'], ...options },
    (socket) =>
      http1
        ? detect(
            socket.on('error', () => {}),
            Buffer.alloc(0),
          )
        : startSession(socket),
  )
  const close = plain.close.bind(plain)
  const server: net.Server & { timeout: number } = Object.assign(plain, {
    timeout: 0,
    setTimeout: (timeout: number, onTimeout?: Listener) =>
      Object.assign(onTimeout ? server.on('timeout', onTimeout) : server, { timeout }),
    updateSettings: (settings: real.Settings) => void (options.settings = { ...options.settings, ...settings }),
    close: (done?: Listener) => {
      http1?.closeIdleConnections()
      for (const session of sessions) session.close()
      return close(done)
    },
  })
  for (const event of ['request', 'upgrade']) http1?.on(event, (...all) => server.emit(event, ...all))
  server.on('stream', (stream, headers, _flags, raw) => {
    if (server.listenerCount('request') === 0) return
    addPrivateMembers(stream as unknown as Http2Stream)
    const request = new (options.Http2ServerRequest ?? real.Http2ServerRequest)(stream, headers, {}, raw)
    const response = new (options.Http2ServerResponse ?? real.Http2ServerResponse)(stream)
    if (headers.expect === '100-continue') {
      if (server.emit('checkContinue', request, response)) return
      response.writeContinue()
    }
    server.emit('request', request, response)
  })
  return listener ? server.on('request', listener) : server
}

let knownKey: PropertyKey | undefined

/** Finds the private symbol under which Node's request and response classes look up a session's socket. */
function socketKey(): PropertyKey {
  if (knownKey === undefined) {
    const session = new Proxy({}, { get: (_target, key) => ((knownKey = key), {}) })
    void new real.Http2ServerRequest(Object.assign(new EventEmitter(), { session }) as never, {}, {}, []).socket
      .localPort
  }
  return knownKey!
}
