import real from 'node:dgram'
import type { NodeId, Tagged } from '../../../sim/machine/machine.ts'
import { errnoOf, refusal } from '../../host/errors.ts'
import { SIMULATED } from '../../host/guards.ts'
import { adopt } from '../../host/realm/adopt.ts'
import { ancestor, callable } from '../ancestor.ts'
import { refused, simulated } from '../refused.ts'
import { EVERYWHERE, LOOPBACK, MAPPED } from './addresses.ts'
import { Handle } from './handle.ts'
import { type Lookup, type Network, type SocketAddress, socketAddress } from './network.ts'
import { freePort } from './ports.ts'

/** A UDP datagram in flight. State machines can also exchange these with programs. */
export interface DatagramMessage extends Tagged {
  readonly type: 'udp'
  /** The destination port. */
  readonly port: number
  /** The source port. */
  readonly from: number
  readonly bytes: Uint8Array
  readonly isBroadcast?: boolean
  /** True if it was sent to a loopback address. */
  readonly isLoopback?: boolean
}

interface Options {
  readonly type: string
  readonly lookup?: Lookup
  readonly reuseAddr?: boolean
}

const MAX_DATAGRAM_BYTES = 65_507
const DEFAULT_BUFFER_BYTES = 212_992
const multicast = refused('UDP multicast', 'Use broadcast, or send to each node.')

/**
 * The handle below Node's own `dgram.Socket`; its methods return 0 or an errno. Each datagram is a message on the
 * simulated network, which may lose, duplicate or reorder it.
 */
class UdpHandle extends Handle {
  onmessage: ((bytes: number, handle: UdpHandle, message: Buffer, sender: object) => void) | undefined
  readonly addMembership = multicast
  readonly dropMembership = multicast
  readonly addSourceSpecificMembership = multicast
  readonly dropSourceSpecificMembership = multicast
  readonly setMulticastInterface = multicast
  readonly open = refused('a socket on a file descriptor', 'Bind to a port.')
  readonly #bound: Map<number, UdpHandle[]>
  readonly #options: Options
  readonly #bufferBytes = new Map<boolean, number>()
  #local: SocketAddress | undefined
  #peer: SocketAddress | undefined
  #mayBroadcast = false

  constructor(network: Network, bound: Map<number, UdpHandle[]>, options: Options) {
    super(network, 'UDPWrap')
    this.#bound = bound
    this.#options = options
  }

  lookup(host: string | undefined, done: Parameters<Lookup>[2]): void {
    const { type, lookup = this.network.lookup } = this.#options
    if (type === 'udp6') lookup(host || '::1', 6, done)
    else lookup(host || LOOPBACK, 4, done)
  }

  bind(address: string, given: unknown): number {
    const { addresses } = this.network
    if (!addresses.isLocal(address)) return errnoOf('EADDRNOTAVAIL')
    const port = Number(given) || freePort(addresses, this.#bound)
    const sharing = [...(this.#bound.get(port) ?? []), this]
    if (sharing.length > 1 && sharing.some((handle) => !handle.#options.reuseAddr)) return errnoOf('EADDRINUSE')
    this.#bound.set(port, sharing)
    this.#local = socketAddress(address, port)
    return 0
  }

  connect(address: string, port: number): number {
    this.#peer = socketAddress(address, port)
    return 0
  }

  disconnect(): number {
    this.#peer = undefined
    return 0
  }

  /** As in Node's binding, a positive result is the number of bytes sent synchronously, plus one. */
  send(_request: object, parts: readonly ArrayBufferView[], _count: number, ...target: unknown[]): number {
    const { program, addresses } = this.network
    const { address, port } =
      typeof target[0] === 'number' ? socketAddress(target[1] as string, target[0]) : this.#peer!
    const bytes = new Uint8Array(
      Buffer.concat(parts.map((part) => new Uint8Array(part.buffer, part.byteOffset, part.byteLength))),
    )
    if (bytes.length > MAX_DATAGRAM_BYTES) return errnoOf('EMSGSIZE')
    if (/^(?:2(?:2[4-9]|3\d)\.|ff\w\w:)/i.test(address)) multicast()
    const isBroadcast = addresses.isBroadcast(address)
    if (isBroadcast && !this.#mayBroadcast) return errnoOf('EACCES')
    const datagram: DatagramMessage = {
      type: 'udp',
      port,
      from: this.#local!.port,
      bytes,
      ...(isBroadcast ? { isBroadcast } : {}),
      ...(addresses.interfaceOf(address) === 'loopback' ? { isLoopback: true } : {}),
    }
    program.ctx.kernel.addToTraceHash(bytes)
    for (const node of isBroadcast ? program.ctx.kernel.programs() : [addresses.find(address)])
      if (node !== undefined) program.ctx.send(node, datagram)
    return bytes.length + 1
  }

  receive(from: NodeId, { bytes, from: port, isBroadcast = false, isLoopback = false }: DatagramMessage): void {
    const { addresses } = this.network
    const own = this.#local!.address
    const by = isLoopback ? 'loopback' : 'network'
    const source = addresses.sourceOf(from, by)
    const isForOtherAddress = isBroadcast || addresses.interfaceOf(own) !== by
    if (this.isClosed || (isForOtherAddress && !EVERYWHERE.has(own))) return
    if (this.#peer !== undefined && (this.#peer.port !== port || addresses.find(this.#peer.address) !== from)) return
    const address = this.#options.type === 'udp4' ? source : source === LOOPBACK ? '::1' : MAPPED + source
    this.callBack(() => this.onmessage?.(bytes.length, this, Buffer.from(bytes), adopt(socketAddress(address, port))))
  }

  recvStart(): void {
    this.setActive(true)
  }

  recvStop(): void {
    this.setActive(false)
  }

  override close(): void {
    const port = this.#local?.port ?? 0
    const others = this.#bound.get(port)?.filter((handle) => handle !== this) ?? []
    if (others.length > 0) this.#bound.set(port, others)
    else this.#bound.delete(port)
    super.close()
  }

  getsockname(into: object): number {
    Object.assign(adopt(into), this.#local)
    return this.#status(true)
  }

  getpeername(into: object): number {
    Object.assign(adopt(into), this.#peer)
    return 0
  }

  setBroadcast(isOn: number): number {
    this.#mayBroadcast = isOn === 1 && this.#local !== undefined
    return this.#status(true)
  }

  setTTL(hops: number): number {
    return this.#status(hops >= 1 && hops <= 255)
  }

  setMulticastTTL(hops: number): number {
    return this.#status(hops >= -1 && hops <= 255)
  }

  setMulticastLoopback(): number {
    return this.#status(true)
  }

  /** Linux reports twice the size that was set. */
  bufferSize(bytes: number, isForReceiving: boolean): number {
    if (bytes > 0) this.#bufferBytes.set(isForReceiving, 2 * bytes)
    return this.#bufferBytes.get(isForReceiving) ?? DEFAULT_BUFFER_BYTES
  }

  getSendQueueSize(): number {
    return 0
  }

  getSendQueueCount(): number {
    return 0
  }

  #status(isValid: boolean): number {
    return !isValid ? errnoOf('EINVAL') : this.#local === undefined ? errnoOf('EBADF') : 0
  }
}

/** `node:dgram` on the simulated network. Supports broadcast, but not multicast. */
export function dgramOf(network: Network): object {
  const bound = new Map<number, UdpHandle[]>()
  network.program.onDatagram = (from, message) => {
    const datagram = message as DatagramMessage
    for (const handle of bound.get(datagram.port)?.slice(datagram.isBroadcast ? 0 : -1) ?? [])
      handle.receive(from, datagram)
  }
  class Socket extends ancestor(real.Socket as new (...items: unknown[]) => real.Socket) {
    readonly [SIMULATED] = true

    constructor(options: string | Options, listener?: unknown) {
      super(options, listener)
      const key = Object.getOwnPropertySymbols(this).find(({ description }) => description === 'state symbol')
      if (key === undefined) throw refusal(`node:dgram of Node ${process.version}`, 'Use a supported version of Node.')
      const state = Reflect.get(this, key) as { handle: { close(): void } | null }
      // Node's unbound handle has no real socket, so it can be replaced. It is null if the signal was already aborted.
      const unused = state.handle
      if (unused === null) return
      state.handle = new UdpHandle(network, bound, typeof options === 'string' ? { type: options } : options)
      for (const owner of Object.getOwnPropertySymbols(unused)) {
        if (Reflect.get(unused, owner) !== this) continue
        Reflect.set(state.handle, owner, this)
        Reflect.deleteProperty(unused, owner)
      }
      // It lives until the real event loop turns, and must not keep the program alive through a function of its own.
      Reflect.deleteProperty(unused, 'lookup')
      unused.close()
    }
  }
  return simulated('dgram', real, {
    Socket: callable(Socket),
    createSocket: (options: string | Options, listener?: unknown) => new Socket(options, listener),
  })
}
