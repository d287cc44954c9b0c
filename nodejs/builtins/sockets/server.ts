import { addAbortListener, EventEmitter } from 'node:events'
import { type BlockList, isIP } from 'node:net'
import { getDefaultHighWaterMark } from 'node:stream'
import { inspect } from 'node:util'
import type { KernelEvent } from '../../../sim/machine/kernel.ts'
import { checkType } from '../../host/arguments.ts'
import { codedError, refusal, socketError } from '../../host/errors.ts'
import { adopt } from '../../host/realm/adopt.ts'
import { ancestor } from '../ancestor.ts'
import { EVERYWHERE, LOOPBACK, MAPPED } from './addresses.ts'
import { Handle } from './handle.ts'
import { type Network, type SocketAddress, socketAddress } from './network.ts'
import { checkedPort, freePort, normalizeArguments } from './ports.ts'
import { RELEASE, type SimulatedSocket, type SocketOptions } from './socket.ts'
import { TcpHandle } from './tcp-handle.ts'

/** Emitted on the `process` of a cluster worker when one of its servers listens. */
export const LISTENING = Symbol('listening')

export type NewSocket = (options: SocketOptions) => SimulatedSocket
type Listener = (...items: unknown[]) => void
type ServerOptions = SocketOptions & { readonly pauseOnConnect?: boolean; readonly noDelay?: boolean }

/** `net.Server` on a port of the simulated kernel. */
export class SimulatedServer extends ancestor(EventEmitter) {
  declare maxConnections: number | undefined
  allowHalfOpen: boolean
  pauseOnConnect: boolean
  noDelay: boolean
  keepAlive: boolean
  /** In seconds, as Node keeps it. */
  keepAliveInitialDelay: number
  highWaterMark: number
  _handle: Handle | null = null
  _connections = 0
  readonly #network: Network
  readonly #newSocket: NewSocket
  readonly #blockList: BlockList | undefined
  #address!: SocketAddress
  /** Counts calls of `listen` and `close`: each cancels a `listen` that is still resolving its host. */
  #generation = 0
  #isReferenced = true

  constructor(network: Network, newSocket: NewSocket, items: readonly unknown[]) {
    super()
    const options = (typeof items[0] === 'function' ? {} : (items[0] ?? {})) as ServerOptions
    checkType(options, 'options', 'object')
    const { keepAliveInitialDelay = 0, highWaterMark = -1 } = options
    checkType(keepAliveInitialDelay, 'options.keepAliveInitialDelay', 'number')
    checkType(highWaterMark, 'options.highWaterMark', 'number')
    this.#network = network
    this.#newSocket = newSocket
    this.#blockList = options.blockList
    this.allowHalfOpen = Boolean(options.allowHalfOpen)
    this.pauseOnConnect = Boolean(options.pauseOnConnect)
    this.noDelay = Boolean(options.noDelay)
    this.keepAlive = Boolean(options.keepAlive)
    this.keepAliveInitialDelay = Math.max(0, Math.trunc(keepAliveInitialDelay / 1000))
    this.highWaterMark = highWaterMark < 0 ? getDefaultHighWaterMark(false) : highWaterMark
    const listener = items.find((item) => typeof item === 'function')
    if (listener !== undefined) this.on('connection', listener as Listener)
  }

  get listening(): boolean {
    return Boolean(this._handle)
  }

  listen(...items: unknown[]): this {
    if (this._handle)
      throw codedError('ERR_SERVER_ALREADY_LISTEN', 'Listen method has been called more than once without closing.')
    const [options, done] = normalizeArguments<SocketOptions>(items)
    const port = typeof items[0] === 'function' ? 0 : portToListenOn(options)
    const { host, signal } = options
    if (signal !== undefined) {
      const subscription = addAbortListener(signal, () => this.close())
      this.once('close', () => subscription[Symbol.dispose]())
    }
    if (done !== null) this.once('listening', done)
    const generation = ++this.#generation
    const resolved = (error: Error | null, address?: unknown): void => {
      if (generation !== this.#generation) return
      if (error) this.emit('error', error)
      else this.#bind(address as string, port)
    }
    if (!host) this.#bind('::', port)
    else if (isIP(host) !== 0) process.nextTick(resolved, null, host)
    else this.#network.lookup(host, {}, resolved)
    return this
  }

  #bind(address: string, given: number): void {
    const { program, addresses, ports } = this.#network
    const holders = program.family.listenersOf(`port ${given}`).map((member) => member.program)
    const isShared = program.isClusterWorker && holders.every((other) => other !== program && other.isClusterWorker)
    const code = !addresses.isLocal(address)
      ? 'EADDRNOTAVAIL'
      : ports.has(given) && !isShared
        ? 'EADDRINUSE'
        : undefined
    if (code !== undefined) {
      const error = socketError(code, 'listen', { address, port: given })
      process.nextTick(() => this.emit('error', error))
      return
    }
    const port = given || freePort(addresses, ports)
    ports.add(port)
    this.#network.servers.add(this)
    this.#address = socketAddress(address, port)
    this._handle = new Handle(this.#network, 'TCPServerWrap')
    this._handle.setActive(true)
    if (!this.#isReferenced) this._handle.unref()
    program.listen(`port ${port}`, (event) => this.#accept(event))
    program.ctx.kernel.listen(port, EVERYWHERE.has(address) ? undefined : addresses.interfaceOf(address))
    process.nextTick(() => {
      if (!this._handle) return
      if (program.isClusterWorker) program.process.emit(LISTENING, this.#address)
      this.emit('listening')
    })
  }

  #accept(event: KernelEvent): void {
    if (event.kind !== 'accepted') return
    const { program, addresses } = this.#network
    const from = addresses.sourceOf(event.from, event.by)
    const { address: bound, family } = this.#address
    // A server for both families sees an IPv4 address as a mapped IPv6 one.
    const seen = (address: string): string => (bound === '::1' ? bound : family === 'IPv6' ? MAPPED + address : address)
    const peer = socketAddress(seen(from), event.fromPort)
    const local = socketAddress(seen(from === LOOPBACK ? LOOPBACK : addresses.own), event.port)
    const isFull = this._connections >= (this.maxConnections ?? Infinity)
    if (isFull || this.#blockList?.check(from) === true) {
      program.ctx.kernel.close(event.socket)
      const remote = { remoteAddress: peer.address, remotePort: peer.port, remoteFamily: family }
      if (isFull)
        this.emit('drop', { localAddress: local.address, localPort: local.port, localFamily: family, ...remote })
      return
    }
    const socket = this.#newSocket({
      handle: Object.assign(new TcpHandle(this.#network, event.socket), { peer, local }),
      allowHalfOpen: this.allowHalfOpen,
      pauseOnCreate: this.pauseOnConnect,
      highWaterMark: this.highWaterMark,
      keepAlive: this.keepAlive,
      keepAliveInitialDelay: this.keepAliveInitialDelay * 1000,
    })
    this._connections++
    socket.server = socket._server = this
    this.emit('connection', socket)
  }

  close(done?: (error?: Error) => void): this {
    const { program } = this.#network
    this.#generation++
    if (typeof done === 'function')
      this.once(
        'close',
        this._handle ? done : () => done(codedError('ERR_SERVER_NOT_RUNNING', 'Server is not running.')),
      )
    if (this._handle) {
      const { port } = this.#address
      this._handle.close()
      this._handle = null
      this.#network.servers.delete(this)
      program.stopListening(port)
    }
    this.#closeIfDone()
    return this
  }

  [RELEASE](): void {
    this._connections--
    this.#closeIfDone()
  }

  #closeIfDone(): void {
    if (!this._handle && this._connections === 0) process.nextTick(() => this.emit('close'))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this._handle) await new Promise((resolve) => this.close(resolve))
  }

  override [EventEmitter.captureRejectionSymbol](error: Error, event: unknown, ...items: unknown[]): void {
    if (event === 'connection') (items[0] as SimulatedSocket).destroy(error)
    else this.emit('error', error)
  }

  address(): object | null {
    return this._handle ? adopt({ ...this.#address }) : null
  }

  getConnections(done: (error: null, count: number) => void): this {
    process.nextTick(done, null, this._connections)
    return this
  }

  ref(): this {
    this.#isReferenced = true
    this._handle?.ref()
    return this
  }

  unref(): this {
    this.#isReferenced = false
    this._handle?.unref()
    return this
  }
}

function portToListenOn(options: SocketOptions): number {
  if (options.fd! >= 0 || options.handle !== undefined || '_handle' in options)
    throw refusal('a server on a file descriptor or handle', 'Listen on a port.')
  const port = 'port' in options ? (options.port ?? 0) : undefined
  if (typeof port === 'number' || typeof port === 'string') return checkedPort(port)
  if (typeof options.path === 'string') throw refusal(`a Unix socket (${options.path})`, 'Listen on a port.')
  const problem = 'port' in options || 'path' in options ? 'is invalid' : 'must have the property "port" or "path"'
  throw codedError(
    'ERR_INVALID_ARG_VALUE',
    `The argument 'options' ${problem}. Received ${inspect(options)}`,
    TypeError,
  )
}
