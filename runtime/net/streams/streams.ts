import { type Socket, isIP } from 'node:net'
import type { Address, NodeId, Tagged } from '../../../sim/machine/machine.ts'
import { countBreaks, reconnectDelayMs } from '../../../sim/sockets/reconnection.ts'
import { formatAddress, numericHost } from '../addresses/address-text.ts'
import { Connection, type ConnectionListener } from './connection.ts'
import { FRAME_HEADER_BYTES, finishFrame, frameOf, FrameKind, type PartialBytes } from '../frames.ts'
import { Greetings, type Greeting } from './greeting.ts'
import type { LinkContext } from '../link-context.ts'
import type { Outgoing } from '../outgoing.ts'
import { newPeer, type Peer } from './peer.ts'
import type { StreamListener, StreamTransport } from './stream-transport.ts'
import { isLoopback } from '../addresses/loopback.ts'
import { decodeLabel, encodeLabel, OTHER_CLUSTER } from '../cluster-label.ts'

/** The maximum total size of incomplete frames across all connections. */
const MAX_PARTIAL_BYTES = 256 * 1024 * 1024
const TICK_MS = 100
/** A gap this long between ticks means that the process was stalled. */
const STALL_MS = 1_000
/** After this many refusals, stop assuming that the peer is about to connect to this node. */
const MAX_REFUSALS = 3
/** How long a graceful close waits for pending output. */
const LINGER_MS = 1_000

/**
 * A node's streams, with one connection per pair of nodes. If both ends connect at once, the smaller name wins. When a
 * connection breaks, both machines are notified, messages in flight are lost, and each end that knows the other's
 * address reconnects.
 */
export class Streams implements ConnectionListener {
  readonly sent = { messages: 0, bytes: 0 }
  readonly received = { messages: 0, bytes: 0 }
  private readonly context: LinkContext
  private readonly transport: StreamTransport
  private readonly greetings: Greetings
  private readonly partial: PartialBytes = { bytes: 0, most: MAX_PARTIAL_BYTES }
  private readonly peers = new Map<NodeId, Peer>()
  /** All connections, each with its peer once that is known. */
  private readonly connections = new Map<Connection, Peer | undefined>()
  private readonly listeners: StreamListener[] = []
  private dials = 0
  private tickedMs = performance.now()
  private ticking: NodeJS.Timeout | undefined
  private isClosed = false
  private emptied: (() => void) | undefined

  constructor(context: LinkContext, transport: StreamTransport) {
    this.context = context
    this.transport = transport
    this.greetings = new Greetings(context)
  }

  async open(listen: readonly Address[]): Promise<readonly Address[]> {
    for (const address of listen) {
      this.listeners.push(await this.transport.listen(address, (socket) => this.accept(socket)))
    }
    this.ticking ??= setInterval(() => this.tick(), TICK_MS)
    return this.listeners.map(({ address }) => address)
  }

  /** Stops listening. Existing connections stay open. */
  async closeListeners(): Promise<void> {
    await Promise.all(this.listeners.splice(0).map((listener) => listener.close()))
  }

  get isBusy(): () => boolean {
    return this.context.listener.isBusy
  }

  get beforeLeaving(): (() => void) | undefined {
    return this.context.beforeLeaving
  }

  /** True if the transport proves the names of peers. Its streams then carry datagrams too, as UDP proves nothing. */
  get isAuthenticated(): boolean {
    return this.transport.peerAt !== undefined
  }

  get connectionCount(): number {
    return this.connections.size
  }

  send(to: NodeId, outgoing: Outgoing): void {
    const { drops, limits, listener, self } = this.context
    const peer = this.peers.get(to) ?? this.meet(to)
    const { message } = outgoing
    const frame = finishFrame(outgoing.bytes, FrameKind.message)
    if (peer === undefined) drops.count('no address', to)
    else if (frame.length - FRAME_HEADER_BYTES > limits.frameBytes) {
      drops.count('too large for a stream', to, `${message.type} of ${frame.length} bytes`)
      listener.refused(self, `${message.type} for ${to} is too large for a stream`)
      // Break the stream, because dropping just this message would leave an undetected gap.
      this.giveUp(peer, 'a message too large')
    } else if (peer.status === 'down') drops.count('stream is down', to)
    else if (peer.status === 'up') this.write(peer, peer.connection!, frame, message)
    else {
      peer.kept.push({ frame, message })
      if (peer.kept.length > limits.outboxMessages) this.giveUp(peer, 'the outbox is full')
    }
  }

  /** Breaks the stream when a message cannot be sent, so that the machine gets a `down` event. */
  private giveUp(peer: Peer, reason: string): void {
    const { connection, dialling } = peer
    if (connection !== undefined) connection.fail(reason)
    else if (peer.status === 'connecting') {
      this.attemptFailed(peer, true)
      dialling?.fail(reason)
    }
  }

  /** The number of messages that a node has not received yet. */
  outboxLength(to: NodeId): number {
    const peer = this.peers.get(to)
    return peer === undefined ? 0 : (peer.connection?.unreceived ?? peer.kept.length)
  }

  /** The number of messages for a node that the operating system has not taken yet. */
  unsentTo(to: NodeId): number {
    const peer = this.peers.get(to)
    return peer === undefined ? 0 : (peer.connection?.unsent ?? peer.kept.length)
  }

  /** Breaks the connection to a node. Returns false if there was none. */
  reset(to: NodeId): boolean {
    const connection = this.peers.get(to)?.connection
    connection?.fail('reset')
    return connection !== undefined
  }

  /** Closes all connections. A graceful close flushes pending output first. */
  async close(gracefully: boolean): Promise<void> {
    this.isClosed = true
    clearInterval(this.ticking)
    for (const { retry } of this.peers.values()) clearTimeout(retry)
    const closing = this.closeListeners()
    if (gracefully && this.connections.size > 0) {
      // A pending connection with buffered messages is closed after it has sent them.
      for (const [connection, peer] of this.connections) if (connection.isOpen || !peer?.kept.length) connection.end()
      await new Promise<void>((resolve) => {
        const lingering = setTimeout(resolve, LINGER_MS)
        this.emptied = () => {
          clearTimeout(lingering)
          resolve()
        }
      })
    }
    for (const connection of this.connections.keys()) connection.fail('closed')
    await closing
  }

  // ── Connecting ───────────────────────────────────────────────────────────────────────────────────────────────

  private meet(id: NodeId): Peer | undefined {
    if (!this.context.book.isPeer(id)) return undefined
    const peer = this.add(id)
    this.dial(peer)
    return peer
  }

  private add(id: NodeId): Peer {
    const peer = newPeer(id)
    this.peers.set(id, peer)
    return peer
  }

  private dial(peer: Peer): void {
    const address = this.context.book.addressOf(peer.id)
    const { faults, limits } = this.context
    if (this.isClosed || peer.status === 'up' || peer.dialling !== undefined || address === undefined) return
    if (this.connections.size >= limits.connections) {
      setImmediate(() => this.attemptFailed(peer))
      return
    }
    if (faults?.connects(peer.id) === false) {
      this.waitForAnswer(peer)
      return
    }
    peer.unansweredSinceMs = undefined
    const socket = this.transport.connect(address, this.localAddressFor(address), this.context.book.lookUpForDial)
    const connection = new Connection(socket, limits, this.partial, this)
    this.connections.set(connection, peer)
    peer.dialling = connection
    peer.hasGreeted = false
    socket.once(this.transport.connected ?? 'connect', () => {
      if (peer.dialling !== connection) return
      peer.hasGreeted = true
      connection.control(this.greetings.frame(FrameKind.hello, ++this.dials))
      connection.flush()
    })
  }

  /** The source address for a connection. Peers know a node by its listen address, and a host may have several. */
  private localAddressFor(target: Address): string | undefined {
    const family = isIP(target.host)
    const [own, ...others] = this.listeners.map(({ address }) => address).filter(({ host }) => isIP(host) === family)
    if (family === 0 || own === undefined || others.length > 0 || isLoopback(own) !== isLoopback(target))
      return undefined
    return ['0.0.0.0', '::', '127.0.0.1'].includes(own.host) ? undefined : own.host
  }

  /** During an injected partition, a connection attempt hangs until the link heals or the attempt times out. */
  private waitForAnswer(peer: Peer): void {
    const nowMs = performance.now()
    peer.unansweredSinceMs ??= nowMs
    clearTimeout(peer.retry)
    if (nowMs - peer.unansweredSinceMs < this.context.limits.handshakeMs) {
      peer.retry = setTimeout(() => this.dial(peer), TICK_MS)
      return
    }
    peer.unansweredSinceMs = undefined
    this.attemptFailed(peer)
  }

  /** Drops buffered messages and schedules a retry. `hasLost` means that an unbuffered message was lost too. */
  private attemptFailed(peer: Peer, hasLost = false): void {
    peer.dialling = undefined
    if (peer.status === 'up') return
    const lost = peer.kept.length
    for (let count = 0; count < lost; count++) this.context.drops.count('stream broke', peer.id)
    peer.kept = []
    const shouldNotify = peer.status === 'connecting' && (hasLost || lost > 0)
    peer.status = 'down'
    peer.attempts++
    this.dialLater(peer)
    if (shouldNotify) this.context.listener.peerChanged(peer.id, 'down')
  }

  /** Schedules a reconnect with backoff. A peer without an address is forgotten and must reconnect by itself. */
  private dialLater(peer: Peer): void {
    if (this.isClosed) return
    if (!this.context.book.isPeer(peer.id)) {
      this.peers.delete(peer.id)
      return
    }
    const delayMs = reconnectDelayMs(this.context.limits.backoffMs, peer.attempts, Math.random())
    clearTimeout(peer.retry)
    peer.retry = setTimeout(() => this.dial(peer), delayMs)
  }

  private accept(socket: Socket): void {
    if (this.isClosed || this.connections.size >= this.context.limits.connections) {
      socket.destroy()
      if (!this.isClosed) this.context.drops.count('too many connections', socket.remoteAddress)
      return
    }
    this.connections.set(new Connection(socket, this.context.limits, this.partial, this), undefined)
  }

  // ── Receiving ────────────────────────────────────────────────────────────────────────────────────────────────

  onFrame(connection: Connection, kind: number, content: Uint8Array): boolean {
    if (connection.isOpen && kind === FrameKind.message) this.onMessage(connection, content)
    else if (connection.isOpen && kind === FrameKind.alive) connection.receipts.heard(content)
    else if (connection.isOpen ? kind === FrameKind.label : connection.afterLabel !== undefined)
      this.onLabel(connection, content)
    else if (!connection.isOpen && (kind === FrameKind.hello || kind === FrameKind.welcome))
      this.onGreeting(connection, kind, content)
    else if (!connection.isOpen && kind === FrameKind.refused) this.onRefused(connection)
    else this.refuse(connection, 'a frame out of place')
    return true
  }

  private onGreeting(connection: Connection, kind: number, content: Uint8Array): void {
    const greeting = this.greetings.read(content)
    if (typeof greeting === 'string') {
      this.refuse(connection, greeting)
      return
    }
    const proceed = (): void =>
      kind === FrameKind.hello ? this.onHello(connection, greeting) : this.onWelcome(connection, greeting)
    if (greeting.hasLabel) connection.afterLabel = proceed
    else proceed()
  }

  private onLabel(connection: Connection, content: Uint8Array): void {
    const { afterLabel } = connection
    connection.afterLabel = undefined
    connection.remoteLabel = decodeLabel(content)
    if (connection.remoteLabel === undefined) this.refuse(connection, 'not a valid cluster label')
    else if (afterLabel !== undefined) afterLabel()
    else if (this.isForeign(connection, this.connections.get(connection)!.id)) connection.fail(OTHER_CLUSTER)
  }

  /** Announces this node's new label, and closes the connections that it rules out. */
  updateLabel(): void {
    for (const [connection, peer] of this.connections) {
      if (!connection.isOpen || peer === undefined) continue
      if (this.isForeign(connection, peer.id)) connection.fail(OTHER_CLUSTER)
      else this.sendLabel(connection)
    }
  }

  private sendLabel(connection: Connection): void {
    const { cluster } = this.context
    if (cluster !== undefined && connection.remoteLabel !== undefined)
      connection.control(frameOf(FrameKind.label, encodeLabel(cluster.label)))
  }

  private isForeign(connection: Connection, from: NodeId): boolean {
    if (this.context.cluster?.admits(from, connection.remoteLabel) !== false) return false
    this.context.drops.count(OTHER_CLUSTER, remoteAddressOf(connection), from)
    return true
  }

  private onMessage(connection: Connection, content: Uint8Array): void {
    const { context } = this
    const { id } = this.connections.get(connection)!
    const decoded = context.types.admit(content, 'stream', context.book.isPeer(id), this.isAuthenticated)
    connection.receipts.received()
    this.received.bytes += content.length
    if (decoded.ok) {
      this.received.messages++
      context.listener.received(id, decoded.message, content)
      return
    }
    context.listener.refused(id, decoded.reason)
    if (decoded.breaksStream) this.refuse(connection, 'not a valid message', decoded.reason)
    else context.drops.count('not a valid message', remoteAddressOf(connection), decoded.reason)
  }

  /** Handles an incoming handshake. It replaces any existing connection, unless it is stale or our own attempt wins. */
  private onHello(connection: Connection, greeting: Greeting): void {
    const { book, cluster, faults, reserved, self } = this.context
    const { from, hasLabel } = greeting
    const source = { host: numericHost(connection.remote.host ?? ''), port: connection.remote.port ?? 0 }
    if (
      !this.isProved(connection, from) ||
      reserved.has(from) ||
      (!this.isAuthenticated && book.isPeer(from) && !book.isFrom(from, source, 'stream'))
    ) {
      this.refuse(connection, 'not the sender it claims to be', from)
      return
    }
    if (this.isForeign(connection, from)) {
      // Send our cluster label anyway, so that the other end also detects and logs the mismatch.
      if (hasLabel && cluster?.label.status !== 'new')
        connection.control(this.greetings.frame(FrameKind.welcome, this.dials))
      connection.end()
      return
    }
    const peer = this.peers.get(from)
    const isStale =
      peer?.connection !== undefined &&
      peer.incarnation === greeting.incarnation &&
      greeting.dials <= peer.connection.remoteDials
    const isOurTurn = peer?.dialling !== undefined && peer.hasGreeted && self < from
    if (isStale || isOurTurn || faults?.connects(from) === false) {
      connection.control(frameOf(FrameKind.refused, new Uint8Array(0)))
      connection.end()
      return
    }
    connection.remoteDials = greeting.dials
    connection.control(this.greetings.frame(FrameKind.welcome, this.dials, hasLabel))
    this.establish(peer ?? this.add(from), connection, greeting.incarnation)
  }

  /** A refusal usually means that the peer is connecting at the same time, so keep the buffered messages. */
  private onRefused(connection: Connection): void {
    const peer = this.connections.get(connection)
    if (peer?.dialling === connection && peer.status === 'connecting' && peer.attempts < MAX_REFUSALS) {
      this.connections.set(connection, undefined)
      peer.dialling = undefined
      peer.attempts++
      this.dialLater(peer)
    }
    connection.fail('refused by the other end')
  }

  private onWelcome(connection: Connection, greeting: Greeting): void {
    const peer = this.connections.get(connection)
    if (
      peer === undefined ||
      greeting.from !== peer.id ||
      peer.dialling !== connection ||
      !this.isProved(connection, greeting.from)
    ) {
      this.refuse(connection, 'not the sender it claims to be', greeting.from)
    } else if (this.isForeign(connection, peer.id)) connection.fail(OTHER_CLUSTER)
    else {
      // The label may have changed since our greeting.
      this.sendLabel(connection)
      connection.remoteDials = greeting.dials
      this.establish(peer, connection, greeting.incarnation)
    }
  }

  private isProved({ socket }: Connection, name: NodeId): boolean {
    const { peerAt } = this.transport
    return peerAt === undefined || peerAt(socket) === name
  }

  private refuse(connection: Connection, reason: string, detail?: string): void {
    this.context.drops.count(reason, remoteAddressOf(connection), detail)
    connection.fail(reason)
  }

  private establish(peer: Peer, connection: Connection, incarnation: number): void {
    const abandoned = peer.dialling === connection ? undefined : peer.dialling
    const replaced = peer.connection
    peer.dialling = undefined
    if (abandoned !== undefined) {
      this.connections.set(abandoned, undefined)
      abandoned.fail('abandoned')
    }
    replaced?.fail('replaced')
    clearTimeout(peer.retry)
    // Closing the replaced connection may have removed a peer that has no address.
    this.peers.set(peer.id, peer)
    this.connections.set(connection, peer)
    const { kept } = peer
    Object.assign(peer, { status: 'up', upSinceMs: performance.now(), connection, incarnation, attempts: 0, kept: [] })
    connection.open()
    // The other end must see this connection open, even if this end breaks it within the same turn.
    connection.flush()
    for (const { frame, message } of kept) this.write(peer, connection, frame, message)
    this.context.listener.peerChanged(peer.id, 'up')
    if (this.isClosed) connection.end()
  }

  onClosed(connection: Connection, reason: string): void {
    const peer = this.connections.get(connection)
    this.connections.delete(connection)
    if (peer?.dialling === connection) this.attemptFailed(peer)
    else if (peer?.connection === connection) {
      if (reason === 'a frame too large') this.context.listener.refused(peer.id, 'it is too large for a stream')
      for (let count = 0; count < connection.unsent; count++) this.context.drops.count('stream broke', peer.id, reason)
      peer.connection = undefined
      peer.status = 'down'
      peer.breaks = countBreaks(peer.breaks, performance.now() - peer.upSinceMs)
      peer.attempts = peer.breaks
      this.dialLater(peer)
      this.context.listener.peerChanged(peer.id, 'down')
    }
    if (LIMITS_BROKEN.has(reason)) this.context.drops.count(reason, remoteAddressOf(connection))
    if (this.connections.size === 0) this.emptied?.()
  }

  // ── Sending ──────────────────────────────────────────────────────────────────────────────────────────────────

  private write(peer: Peer, connection: Connection, frame: Uint8Array, message: Tagged): void {
    const hold = this.context.faults?.frame(peer.id, message) ?? 0
    this.sent.messages++
    this.sent.bytes += frame.length
    if (hold === 'cut') connection.fail('cut')
    else connection.send(frame, hold, this.context.faults?.bytesPerSecond?.(peer.id))
  }

  private tick(): void {
    const nowMs = performance.now()
    // After a stall, data may be waiting unread, so peers must not be considered silent.
    const hasListened = nowMs - this.tickedMs < STALL_MS
    this.tickedMs = nowMs
    for (const [connection, peer] of this.connections) {
      connection.tick(nowMs, hasListened)
      if (peer !== undefined && connection.isIdle(nowMs)) this.keepAlive(connection)
    }
  }

  keepAlive(connection: Connection): void {
    const hold = this.context.faults?.frame(this.connections.get(connection)!.id, undefined) ?? 0
    if (hold === 'cut') connection.fail('cut')
    else connection.live(hold)
  }
}

/** Close reasons that are counted as drops, even if the sender is unknown. */
const LIMITS_BROKEN: ReadonlySet<string> = new Set([
  'a frame too large',
  'too much under way',
  'no handshake in time',
  'too slow a sender',
])

function remoteAddressOf(connection: Connection): string {
  const { host, port } = connection.remote
  return host === undefined || port === undefined ? 'nowhere' : formatAddress({ host: numericHost(host), port })
}
