import { createSocket, type RemoteInfo, type Socket } from 'node:dgram'
import { lookup } from 'node:dns'
import { isIP, isIPv6 } from 'node:net'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { LENGTH_BYTES, maxDatagramPayloadBytes, UNFRAGMENTED_BYTES } from '../../sim/sockets/sizes.ts'
import { formatAddress, numericHost } from './addresses/address-text.ts'
import { writeUint32 } from './frames.ts'
import { headerOf, seal, unseal } from './header.ts'
import type { LinkContext } from './link-context.ts'
import { listenError } from './addresses/listen-error.ts'
import type { Outgoing } from './outgoing.ts'
import { decodeLabel, encodeLabel, LABEL_BYTES, OTHER_CLUSTER } from './cluster-label.ts'

/** Messages to one node in the same event loop turn share a datagram that needs no IP fragments. */
const PACK_BYTES = UNFRAGMENTED_BYTES
const LOOPBACK_PACK_BYTES = 32_768
/** A large buffer absorbs bursts. The operating system may cap it. */
const SOCKET_BUFFER_BYTES = 4 * 1024 * 1024

interface Pack {
  readonly address: Address
  readonly parts: Uint8Array[]
  bytes: number
}

/** A node's UDP transport. Each datagram has a header followed by length-prefixed messages. */
export class Datagrams {
  readonly sent = { datagrams: 0, bytes: 0, messages: 0 }
  readonly received = { datagrams: 0, bytes: 0, messages: 0 }
  private readonly context: LinkContext
  private header!: Uint8Array
  private readonly maxPayloadBytes: number
  private readonly sockets: { readonly socket: Socket; readonly isSix: boolean }[] = []
  private readonly packs = new Map<NodeId, Pack>()
  private flushing: NodeJS.Immediate | undefined
  private readonly late = new Set<NodeJS.Timeout>()
  /** When each bandwidth-limited link finishes its queued traffic. */
  private readonly freeMs = new Map<NodeId, number>()

  constructor(context: LinkContext) {
    this.context = context
    const labelBytes = context.cluster === undefined ? 0 : LENGTH_BYTES + LABEL_BYTES
    this.maxPayloadBytes = maxDatagramPayloadBytes(context.self, context.limits.datagramBytes - labelBytes)
    this.updateLabel()
  }

  /** Rebuilds the header, which ends with the cluster label if there is one. */
  updateLabel(): void {
    const { self, incarnation, cluster } = this.context
    const label = cluster === undefined ? [] : [Uint8Array.of(0, 0, 0, LABEL_BYTES), encodeLabel(cluster.label)]
    this.header = Buffer.concat([headerOf(self, incarnation, cluster !== undefined), ...label])
  }

  /** Binds the sockets and resolves to their actual addresses. */
  async open(listen: readonly Address[]): Promise<readonly Address[]> {
    return Promise.all(listen.map((address) => this.listen(address)))
  }

  send(to: NodeId, outgoing: Outgoing): void {
    const { context } = this
    const { message } = outgoing
    const bytes = partOf(outgoing)
    if (bytes.length - LENGTH_BYTES > this.maxPayloadBytes) {
      context.drops.count('too large for a datagram', to, `${message.type} of ${bytes.length} bytes`)
      context.listener.refused(context.self, `${message.type} for ${to} is too large for a datagram`)
      return
    }
    // Looked up now, because a later event of this turn could introduce the node before the datagram leaves.
    const address = context.book.addressOf(to)
    if (address === undefined) {
      context.drops.count('no address', to)
      return
    }
    if (context.faults === undefined) {
      this.pack(to, address, bytes)
      return
    }
    const passesMs = this.passesMs(to, bytes.length)
    for (const delayMs of context.faults.datagram(to, message)) {
      if (delayMs + passesMs <= 0) this.pack(to, address, bytes)
      else this.packLater(to, address, bytes, delayMs + passesMs)
    }
  }

  /** The delay that an injected bandwidth limit adds to these bytes, including queued traffic. */
  private passesMs(to: NodeId, bytes: number): number {
    const bytesPerSecond = this.context.faults?.bytesPerSecond?.(to) ?? Infinity
    if (bytesPerSecond === Infinity) return 0
    const nowMs = performance.now()
    const freeMs = Math.max(nowMs, this.freeMs.get(to) ?? 0) + (bytes * 1000) / bytesPerSecond
    this.freeMs.set(to, freeMs)
    return freeMs - nowMs
  }

  /** Sends the batched messages now instead of at the end of the event loop turn. */
  flush(): void {
    clearImmediate(this.flushing)
    this.flushing = undefined
    for (const pack of this.packs.values()) this.post(pack)
    this.packs.clear()
  }

  async close(): Promise<void> {
    clearImmediate(this.flushing)
    for (const timeout of this.late) clearTimeout(timeout)
    const closed = this.sockets.map(({ socket }) => new Promise<void>((resolve) => socket.close(resolve)))
    this.sockets.length = 0
    await Promise.all(closed)
  }

  private listen(address: Address): Promise<Address> {
    const isSix = isIPv6(address.host)
    const socket = createSocket({
      ...(isSix ? { type: 'udp6', ipv6Only: true } : { type: 'udp4' }),
      // Peer addresses are already resolved, so skip the asynchronous lookup.
      lookup: (host, options, found) => {
        if (isIP(host) === 0) lookup(host, options, found)
        else found(null, host, isIP(host))
      },
    })
    return new Promise((resolve, reject) => {
      const refuse = (error: Error): void => {
        socket.close()
        reject(listenError(address, error))
      }
      socket.once('error', refuse)
      socket.bind(address.port, address.host, () => {
        socket.off('error', refuse)
        socket.on('error', (error) => this.context.drops.count('socket failed', undefined, error.message))
        socket.on('message', (bytes, remote) => {
          if (this.context.answersPing === true && isPing(bytes)) this.answerPing(socket, remote)
          else this.onDatagram(bytes, remote)
        })
        widen(socket)
        this.sockets.push({ socket, isSix })
        resolve({ host: address.host, port: socket.address().port })
      })
    })
  }

  private packLater(to: NodeId, address: Address, bytes: Uint8Array, delayMs: number): void {
    const timeout = setTimeout(() => {
      this.late.delete(timeout)
      this.pack(to, address, bytes)
    }, delayMs)
    this.late.add(timeout)
  }

  private pack(to: NodeId, address: Address, bytes: Uint8Array): void {
    this.sent.messages++
    this.flushing ??= setImmediate(() => this.flush())
    const pack = this.packs.get(to)
    const isSameAddress = pack?.address.host === address.host && pack.address.port === address.port
    if (isSameAddress && pack.bytes + bytes.length <= this.packBytesFor(address)) {
      pack.parts.push(bytes)
      pack.bytes += bytes.length
      return
    }
    if (pack !== undefined) this.post(pack)
    this.packs.set(to, { address, parts: [bytes], bytes: this.header.length + bytes.length })
  }

  private packBytesFor({ host }: Address): number {
    const maxBytes = host === '127.0.0.1' || host === '::1' || host === 'localhost' ? LOOPBACK_PACK_BYTES : PACK_BYTES
    return Math.min(maxBytes, this.context.limits.datagramBytes)
  }

  private post({ address, parts, bytes }: Pack): void {
    const { book, drops } = this.context
    const datagram = new Uint8Array(bytes)
    let offset = this.header.length
    for (const part of parts) {
      datagram.set(part, offset)
      offset += part.length
    }
    seal(datagram, this.header)
    for (const host of book.numericOf(address.host)) {
      const isSix = isIPv6(host)
      const fitting = this.sockets.find((one) => one.isSix === isSix)
      if (fitting === undefined) continue
      this.sent.datagrams++
      this.sent.bytes += bytes
      this.context.beforeLeaving?.()
      fitting.socket.send(datagram, address.port, host, (error) => {
        if (error !== null) drops.count('not sent', formatAddress(address), error.message)
      })
      return
    }
    drops.count('no way to the address', formatAddress(address))
  }

  /** The machine never sees a ping. The reply is shorter than the request, so a forged sender gains nothing from it. */
  private answerPing(socket: Socket, { address, port }: RemoteInfo): void {
    const { drops, listener } = this.context
    const sender = formatAddress({ host: address, port })
    if (listener.isBusy()) drops.count('too busy', sender)
    // Node throws for port 0, which a sender uses when it wants no reply.
    else if (port !== 0)
      socket.send('OK', port, address, (error) => {
        if (error !== null) drops.count('not sent', sender, error.message)
      })
  }

  private onDatagram(bytes: Uint8Array, { address, port }: RemoteInfo): void {
    const { context } = this
    this.received.datagrams++
    this.received.bytes += bytes.length
    const host = numericHost(address)
    const place = (): string => formatAddress({ host, port })
    const header = unseal(bytes)
    if (typeof header === 'string') {
      context.drops.count(header, place())
      return
    }
    const { from } = header
    if (!this.believes(from, { host, port })) return
    const start = header.end + (header.hasLabel ? LENGTH_BYTES + LABEL_BYTES : 0)
    if (context.cluster?.admits(from, decodeLabel(bytes.subarray(header.end + LENGTH_BYTES, start))) === false) {
      context.drops.count(OTHER_CLUSTER, place(), from)
      return
    }
    if (context.listener.isBusy()) context.drops.count('too busy', place())
    else this.unpack(bytes, start, from, { host, port })
  }

  /** Whether a sender may have the name that it gives. Counts a drop if not. */
  private believes(from: NodeId, source: Address): boolean {
    const { book, drops, reserved } = this.context
    if (!reserved.has(from) && (!book.isPeer(from) || book.isFrom(from, source, 'datagram'))) return true
    drops.count('not the sender it claims to be', formatAddress(source), from)
    return false
  }

  private unpack(bytes: Uint8Array, start: number, from: NodeId, place: Address): void {
    const { book, drops, listener, types } = this.context
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    for (let offset = start; offset < bytes.length;) {
      const end = offset + LENGTH_BYTES > bytes.length ? Infinity : offset + LENGTH_BYTES + view.getUint32(offset)
      if (end > bytes.length) {
        drops.count('cut short', formatAddress(place))
        return
      }
      const body = bytes.subarray(offset + LENGTH_BYTES, end)
      // An earlier message of this datagram may have made the machine introduce its sender.
      if (offset > start && !this.believes(from, place)) return
      const isPeer = book.isPeer(from)
      const decoded = types.admit(body, 'datagram', isPeer)
      if (decoded.ok) {
        this.received.messages++
        if (!isPeer) book.learn(from, place)
        listener.received(from, decoded.message, body)
      } else {
        drops.count('not a valid message', formatAddress(place), decoded.reason)
        listener.refused(from, decoded.reason)
      }
      offset = end
    }
  }
}

/** Tools such as netcat add a line break. */
function isPing(bytes: Buffer): boolean {
  return bytes.length <= 'PING\r\n'.length && bytes.toString('latin1').trimEnd() === 'PING'
}

/** Returns a message with its length prefix. */
function partOf({ bytes, offset }: Outgoing): Uint8Array {
  const part = bytes.subarray(offset - LENGTH_BYTES)
  writeUint32(part, 0, part.length - LENGTH_BYTES)
  return part
}

function widen(socket: Socket): void {
  try {
    socket.setRecvBufferSize(SOCKET_BUFFER_BYTES)
    socket.setSendBufferSize(SOCKET_BUFFER_BYTES)
  } catch {
    // Some systems reject sizes above their limit instead of capping them. Keep their default.
  }
}
