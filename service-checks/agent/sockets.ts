/** Takes over the outgoing connections of a process: those to stores always, and all others during a check. */
import { AsyncResource } from 'node:async_hooks'
import net from 'node:net'
import tls from 'node:tls'
import { SSL_REFUSAL, SSL_REQUEST } from '../../stores/databases/postgres/startup.ts'
import { isLoopback } from '../../stores/databases/stores.ts'
import type { Side } from '../../sim/protocols/decoder.ts'
import { type AgentSettings, fromBase64, type HubMessage, type Peer, toBase64 } from './protocol.ts'
import { mayFlushBuffer } from './buffered-calls.ts'
import { isConnected, keepAlive, send } from './channel.ts'
import { tracedFrames } from './frames.ts'
import { inputsHashedBy } from './hashed-inputs.ts'
import { type Arguments, bytesOf, intercept, setImmediate } from './native.ts'
import {
  hashesPassword,
  isStoreGreeting,
  nameOf,
  readRequestLine,
  recognisePeer,
  type Target,
  targetOf,
  unknownPeer,
} from './peers.ts'
import { noteConnectAttempt } from './reconnects.ts'
import { idOf, isBackground, isInTrial, type Origin, origins, state } from './state.ts'

type Socket = net.Socket & {
  readonly _handle?: { readStop(): void; hasRef?(): boolean } | null
  /** Restarts the idle timeout. */
  _unrefTimer?(): void
}

/** A server's challenge follows its greeting. */
const LOGIN_DELIVERIES = 2

const taps = new Map<number, SocketTap>()
const tapOfSocket = new WeakMap<object, SocketTap>()
/** By name. */
const knownPeers = new Map<string, Peer>()
/** The names of the servers that requests have called. */
const providers = new Set<string>()
let lastId = 0

export function watchSockets(settings: AgentSettings): void {
  intercept(net.Socket.prototype, 'connect', (proceed, given, socket) => {
    if (!isConnected()) return proceed()
    // net.connect passes its parameters as one array.
    const parameters: Arguments = Array.isArray(given[0]) ? given[0] : given
    const tap = new SocketTap(socket, targetOf(parameters), settings)
    return isFenced(tap.target) ? tap.pretendToConnect(parameters, 'connect') : proceed()
  })
  intercept(tls, 'connect', (proceed, parameters) => {
    const inner: object | undefined = parameters.find((one) => one?.socket)?.socket
    const outer = inner && tapOfSocket.get(inner)
    const target = outer?.target ?? targetOf(parameters)
    if (isFenced(target)) {
      const socket = Object.assign(new net.Socket(), { encrypted: true, authorized: true, alpnProtocol: 'http/1.1' })
      return new SocketTap(socket, target, settings).pretendToConnect(parameters, 'secureConnect')
    }
    const socket = proceed() as Socket
    // A connection that changes to TLS continues on a socket that never calls `connect`.
    return inner !== undefined && isConnected() ? new SocketTap(socket, target, settings).socket : socket
  })
  intercept(net.Server.prototype, 'listen', (proceed, _parameters, server) => {
    server.prependOnceListener('listening', () => {
      const { port } = Object(server.address()) as Partial<net.AddressInfo>
      if (port === undefined) return
      state.listeningPorts.add(port)
      send({ type: 'listening', port })
    })
    return proceed()
  })
}

/** A queue can lose the origin of its work. So during a check, only the runner's pipes and the tests' own requests pass. */
function isFenced(target: Target): boolean {
  if (isInTrial()) return true
  return state.isChecking && (!isWithinSuite(target) || providers.has(nameOf(target)))
}

function isWithinSuite({ host, port }: Target): boolean {
  return port === 0 || (isLoopback(host) && state.listeningPorts.has(port))
}

export function deliver(message: Extract<HubMessage, { socket: number }>): void {
  taps.get(message.socket)?.receive(message)
}

export function isConnecting(): boolean {
  return [...taps.values()].some((tap) => tap.isOpening)
}

/** Ends the connections that lead nowhere, so that a client does not keep them for the tests. */
export function endPretendedConnections(): void {
  for (const [socket, tap] of taps) if (tap.leadsNowhere) tap.receive({ type: 'end', socket })
}

class SocketTap {
  readonly socket: Socket
  readonly target: Target
  private readonly id = ++lastId
  private readonly settings: AgentSettings
  /** Data arrives in the context in which the socket was opened, as it does without Petrel. */
  private readonly context = new AsyncResource('PetrelSocket')
  private readonly undoings: (() => void)[] = []
  private peer: Peer | undefined
  private greeting: Buffer | undefined
  /**
   * True once the client has asked for TLS. With `sslmode=prefer`, only the answer of PostgreSQL tells whether the
   * connection will be encrypted.
   */
  private hasAskedForTls = false
  private deliveries = 0
  /** True if the hub has taken the place of the server. */
  private isDetached = false
  /** Of the latest write. A reply continues its work. */
  private origin: Origin | undefined = origins.getStore()

  constructor(socket: Socket, target: Target, settings: AgentSettings) {
    this.socket = socket
    this.target = target
    this.settings = settings
    tapOfSocket.get(socket)?.close()
    tapOfSocket.set(socket, this)
    taps.set(this.id, this)
    this.replace('_write', (proceed, [chunk, encoding, done]) => this.write([{ chunk, encoding }], proceed, done))
    this.replace('_writev', (proceed, [chunks, done]) => this.write(chunks, proceed, done))
    this.replace('push', (proceed, [chunk]) => this.read(chunk, proceed))
    this.replace('_destroy', (proceed) => {
      this.close()
      return proceed()
    })
  }

  get isOpening(): boolean {
    return this.peer === undefined && this.origin?.isOver === false && this.origin.isTrial === state.isChecking
  }

  get leadsNowhere(): boolean {
    return this.isDetached && this.peer?.isRelayed !== true
  }

  pretendToConnect(parameters: Arguments, readyEvent: 'connect' | 'secureConnect'): Socket {
    const { socket, target } = this
    const onReady: unknown = parameters.at(-1)
    if (typeof onReady === 'function') socket.once(readyEvent, onReady as () => void)
    Object.assign(socket, { connecting: true })
    const server = nameOf(target)
    const reconnect = knownPeers.has(server) ? undefined : noteConnectAttempt(this.origin, server)
    if (reconnect?.isEndless === true) return this.leaveConnecting()
    this.detach()
    // The tests do not know that a trial has started this client, so they may never close it.
    if (reconnect !== undefined) socket.unref()
    setImmediate(() => {
      if (socket.destroyed) return
      Object.assign(socket, { connecting: false })
      this.open(knownPeers.get(server) ?? { ...unknownPeer(target), reconnectOriginId: reconnect?.originId })
      for (const event of new Set(['connect', 'ready', readyEvent])) socket.emit(event)
    })
    return socket
  }

  receive(message: Extract<HubMessage, { socket: number }>): void {
    const { socket } = this
    const handle = (): void => {
      if (message.type === 'reset')
        return void socket.destroy(Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET', syscall: 'read' }))
      socket._unrefTimer?.()
      net.Socket.prototype.push.call(socket, message.type === 'data' ? fromBase64(message.bytes) : null)
      if (message.type === 'end') socket.read(0)
    }
    const handleInContext = (): void => this.context.runInAsyncScope(() => origins.run(this.origin, handle))
    if (++this.deliveries > LOGIN_DELIVERIES || !(this.peer && hashesPassword(this.peer))) return handleInContext()
    send({ type: 'hashed', socket: this.id, inputs: inputsHashedBy(handleInContext).map(toBase64) })
  }

  /** The socket stays pending. That silences the client, whose retries would hide that the suite is stuck. */
  private leaveConnecting(): Socket {
    const { socket } = this
    this.close()
    socket.setTimeout(0)
    socket.setTimeout = () => socket
    return socket
  }

  private replace(name: string, around: Parameters<typeof intercept>[2]): void {
    this.undoings.push(intercept(this.socket, name, around))
  }

  private write(
    chunks: readonly { chunk: string | Buffer; encoding: string }[],
    proceed: () => unknown,
    done: () => void,
  ): void {
    const { socket, target, id } = this
    if (socket.connecting) return void socket.once('connect', () => this.write(chunks, proceed, done))
    const bytes = (): Buffer => Buffer.concat(chunks.map(({ chunk, encoding }) => bytesOf(chunk, encoding)))
    this.origin = origins.getStore()
    if (this.peer === undefined && bytes().equals(SSL_REQUEST)) {
      this.hasAskedForTls = true
      return void proceed()
    }
    if (this.peer === undefined) this.recognise('client', bytes())
    if (state.hasHadTrials && !this.isDetached && !isFenced(target)) this.inspectLaterCall(bytes)
    if (this.isDetached || isFenced(target)) {
      // The provider takes a kept connection for idle, and may close it in the middle of the trial's call.
      if (!this.isDetached && this.peer!.protocol === 'http') this.leaveServer()
      send({
        type: 'diverted',
        socket: id,
        bytes: toBase64(bytes()),
        origin: idOf(this.origin),
        frames: tracedFrames(),
      })
      socket._unrefTimer?.()
      return done()
    }
    if (!state.callsInBackground && isBackground(this.origin) && !isWithinSuite(target)) {
      state.callsInBackground = true
      send({ type: 'calls in background' })
    }
    state.hasNewRequests ||= this.peer!.protocol === 'http'
    if (this.origin !== undefined) {
      providers.add(nameOf(target))
      this.report('client', bytes())
    }
    proceed()
  }

  private read(chunk: Buffer | null, proceed: () => unknown): unknown {
    if (chunk !== null && this.peer === undefined && this.hasAskedForTls) {
      if (chunk.equals(SSL_REFUSAL)) return origins.run(this.origin, proceed)
      this.recognise('client', SSL_REQUEST)
    }
    if (chunk !== null && this.peer === undefined && isStoreGreeting(chunk)) {
      this.greeting = chunk
      this.deliveries++
      return origins.run(this.origin, proceed)
    }
    if (chunk !== null && this.peer === undefined) this.recognise('server', chunk)
    if (this.isDetached) return false
    if (chunk !== null && this.origin?.isTrial === false) this.report('server', chunk)
    return origins.run(this.origin, proceed)
  }

  /** Reports a call outside any request. The hub answers in place of the server if the call may have data of trials. */
  private inspectLaterCall(readBytes: () => Buffer): void {
    const { id: socket, origin, target } = this
    if (!isBackground(origin) || isWithinSuite(target)) return
    const peer = this.peer!
    const bytes = readBytes()
    const requestLine = peer.protocol === 'http' ? readRequestLine(bytes) : ''
    if (requestLine === undefined) return
    const isWithheld = peer.protocol === 'http' && mayFlushBuffer(bytes, target, origin)
    send({ type: 'later call', socket, peer, requestLine, isWithheld })
    if (isWithheld) this.leaveServer()
  }

  private report(side: Side, bytes: Buffer): void {
    const content = this.peer!.protocol === 'http' ? toBase64(bytes) : ''
    send({ type: 'observed', socket: this.id, side, bytes: content, origin: idOf(this.origin) })
  }

  private recognise(side: Side, bytes: Buffer): void {
    const { socket, target } = this
    const peer = recognisePeer(target, socket, side, bytes, this.settings)
    if (peer.protocol !== 'other') knownPeers.set(nameOf(target), peer)
    this.open({ ...peer, greeting: this.greeting && toBase64(this.greeting) })
    // The real connection has given the application its usual errors and addresses. The server now sees it end unused.
    if (peer.isRelayed) this.leaveServer()
  }

  private leaveServer(): void {
    this.socket._handle?.readStop()
    this.socket._final(() => {})
    this.detach()
  }

  private open(peer: Peer): void {
    this.peer = peer
    send({ type: 'open', socket: this.id, peer, localPort: this.isDetached ? undefined : (this.socket.localPort ?? 0) })
  }

  private detach(): void {
    this.isDetached = true
    keepAlive(this, this.socket._handle?.hasRef?.() ?? true)
    for (const name of ['ref', 'unref'])
      this.replace(name, () => {
        keepAlive(this, name === 'ref')
        return this.socket
      })
    this.replace('_read', () => {})
    this.replace('_final', (_proceed, [done]) => {
      send({ type: 'close', socket: this.id })
      done()
    })
  }

  private close(): void {
    if (!taps.delete(this.id)) return
    for (const undo of this.undoings) undo()
    keepAlive(this, false)
    if (this.peer !== undefined) send({ type: 'close', socket: this.id })
  }
}
