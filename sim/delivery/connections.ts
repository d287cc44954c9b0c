import {
  type Attempt,
  chooseReadSize,
  type ConnectCall,
  type ConnectionHost,
  type ConnectionTask,
  dropUnbuffered,
  eventOfWhole,
  type Flow,
  type KeepAlive,
  keepShare,
  MOST_UNREAD_BYTES,
  newFlow,
  read,
  type Segment,
  type Socket,
  type Table,
} from './connection.ts'
import type { Director } from './director.ts'
import { EventKind } from '../events/event-queue.ts'
import type { ConnectionError, Interface, KeepAliveProbes, KernelEvent } from '../machine/kernel.ts'
import type { Endpoint, Network } from '../network/network.ts'
import { draw, mix } from '../random/mix.ts'
import type { Ending } from './streams.ts'
import type { ConnectionLoss, HalfOpenConnection } from '../events/trace.ts'
import { findHalfOpen } from './half-open.ts'
import { ANY_PORT } from '../machine/kernel.ts'

type Host = ConnectionHost & { readonly director?: Director | undefined }

const SECOND_US = 1_000_000
/** A SYN is retransmitted after 1, 3, 7, … seconds. The attempt times out after this many unanswered packets. */
const HANDSHAKE_TRIES = 7
/** The initial retransmission timeout, which doubles with each retry. */
const RETRANSMIT_US = 200_000
/** How long Linux retransmits before it gives up on a connection. */
const CONNECTION_TIMEOUT_US = 924_600_000
const NODE_PROBES: KeepAliveProbes = { intervalMs: 1000, count: 10 }
const PACKET_HEAD_BYTES = 40
/** The latency between two processes on the same host. */
const LOOPBACK_US = 20
const NO_BYTES = new Uint8Array(0)

/**
 * Simulates TCP for Node.js programs. Each connection can be refused, reset, closed or timed out independently. When a
 * process dies, its kernel closes its connections. After a power loss, peers notice only when they send something.
 */
export class Connections {
  /** The time by which all data sent so far has arrived, or has been retransmitted after a stall. */
  lastDueUs = 0
  private readonly host: Host
  private readonly network: Network
  private readonly tables = new Map<number, Table>()
  /** Nodes whose power failed and has not come back since. */
  private readonly poweredOff = new Set<number>()
  /** Counts connection attempts by source, destination and port, so that each gets its own random key. */
  private readonly attempts = new Map<number, number>()
  private wakes = 0

  constructor(host: Host, network: Network) {
    this.host = host
    this.network = network
  }

  carryOut(task: ConnectionTask, number: number, cause: number): void {
    if (task.task === 'handshake') this.handshake(task.attempt, cause)
    else if (task.task === 'arrive') this.arrive(task.flow, number)
    else if (task.task === 'release') this.endDelay(task.held, task.behind)
    else if (task.task === 'probe') this.probe(task.socket, task.keepAlive, cause)
    else if (task.socket.isOpen) this.notify(task, number, cause)
  }

  // ── System calls ─────────────────────────────────────────────────────────────────────────────────────────────

  listen(node: Endpoint, port: number, only: Interface | undefined): void {
    this.tableOf(node).ports.set(port, only)
  }

  stopListening(node: Endpoint, port: number): void {
    this.tableOf(node).ports.delete(port)
  }

  portsOf(node: Endpoint): readonly number[] {
    return [...this.tableOf(node).ports.keys()]
  }

  /** The nodes whose connections this node has accepted and not closed. */
  clientsOf(node: Endpoint): readonly string[] {
    const accepted = [...this.tableOf(node).sockets.values()].filter(({ id }) => id < 0)
    return [...new Set(accepted.map(({ flows }) => flows!.out.to.node.id))]
  }

  /** Whether a node listens on this port, or on any. */
  isListening(node: Endpoint, port?: number): boolean {
    const { ports } = this.tableOf(node)
    return port === undefined ? ports.size > 0 : ports.has(port)
  }

  connect(node: Endpoint, { socket: id, port: wanted, ownPort, by }: ConnectCall, to: Endpoint, cause: number): Socket {
    const port = this.host.director?.onlyPortOf?.(to) ?? wanted
    const socket: Socket = { node, id, port, fromPort: ownPort, by, isOpen: true, flows: undefined }
    this.tableOf(node).sockets.set(id, socket)
    const pair = mix(mix(node.key, to.key), port)
    const count = (this.attempts.get(pair) ?? 0) + 1
    this.attempts.set(pair, count)
    const attempt: Attempt = { socket, to, by, key: mix(pair, count), beganUs: this.host.nowUs, tries: 0 }
    this.sendSyn(attempt, this.host.nowUs, cause)
    return socket
  }

  /** `waits` is true if the writer needs a `drained` event before it continues. */
  write(node: Endpoint, id: number, bytes: Uint8Array, waits: boolean, cause: number): void {
    const out = this.outgoingFlow(node, id)
    if (out === undefined) return
    const rewrite = this.host.director?.rewrite
    const sent = rewrite === undefined ? bytes : rewrite(out, bytes)
    if (sent === undefined) return
    out.isFull ||= waits
    this.put(out, 'data', cause, sent)
    this.host.director?.sent(out, out.segments.at(-1)!)
  }

  writeHandshake(node: Endpoint, id: number, bytes: Uint8Array, cause: number): void {
    const out = this.outgoingFlow(node, id)
    if (out !== undefined) this.put(out, 'handshake', cause, bytes)
  }

  endWriting(node: Endpoint, id: number, cause: number): void {
    const out = this.socketOf(node, id)?.flows?.out
    if (out !== undefined) this.end(out, 'end', cause)
  }

  pauseReading(node: Endpoint, id: number, isPaused: boolean): void {
    const into = this.socketOf(node, id)?.flows?.into
    if (into === undefined) return
    into.isPaused = isPaused
    if (!isPaused) this.schedule(into)
  }

  close(node: Endpoint, id: number, abruptly: boolean, cause: number): void {
    const socket = this.socketOf(node, id)
    if (socket !== undefined) this.closeSocket(socket, abruptly, cause)
  }

  /** Probes the peer whenever the connection has been idle for `idleMs`; 0 turns that off. */
  keepAlive(node: Endpoint, id: number, idleMs: number, cause: number, probes: KeepAliveProbes = NODE_PROBES): void {
    const socket = this.socketOf(node, id)
    if (socket?.flows === undefined) return
    socket.keepAlive = idleMs > 0 ? { ...probes, idleUs: idleMs * 1000, unanswered: 0 } : undefined
    if (socket.keepAlive !== undefined) this.probe(socket, socket.keepAlive, cause)
  }

  /** The direction in which a socket writes, unless it has ended. */
  outgoingFlow(node: Endpoint, id: number): Flow | undefined {
    const out = this.socketOf(node, id)?.flows?.out
    return out?.isEnded === false ? out : undefined
  }

  peerOf(node: Endpoint, id: number): Endpoint | undefined {
    return this.socketOf(node, id)?.flows?.out.to.node
  }

  socketsOf(node: Endpoint): readonly Socket[] {
    return [...this.tableOf(node).sockets.values()]
  }

  /** How many bytes the other end has not read yet. */
  unreadBytes(node: Endpoint, id: number): number {
    return this.socketOf(node, id)?.flows?.out.bytes ?? 0
  }

  // ── Connecting ───────────────────────────────────────────────────────────────────────────────────────────────

  private sendSyn(attempt: Attempt, atUs: number, cause: number): void {
    const arrivesUs = atUs + this.latencyUs(attempt.socket.node, attempt.to, mix(attempt.key, attempt.tries), 0)
    this.push(arrivesUs, attempt.socket.node, undefined, { task: 'handshake', attempt }, cause)
  }

  /** Handles a SYN packet at the time when it is due to reach the server. */
  private handshake(attempt: Attempt, cause: number): void {
    const { socket, to, by, key, beganUs } = attempt
    if (!socket.isOpen) return
    if (this.network.rejecting.has(socket.node.index, to.index)) {
      this.fail(socket, to, 'ECONNREFUSED', 0, cause)
      return
    }
    if (this.isCut(socket.node, to) || this.network.isBlocked(to, socket.node)) {
      const nextUs = beganUs + ((1 << ++attempt.tries) - 1) * SECOND_US
      if (attempt.tries < HANDSHAKE_TRIES) this.sendSyn(attempt, nextUs, cause)
      else this.fail(socket, to, 'ETIMEDOUT', nextUs - this.host.nowUs, cause)
      return
    }
    const backUs = this.latencyUs(to, socket.node, mix(key, -1), 0)
    const table = this.tableOf(to)
    const isListening = table.ports.has(socket.port) || table.ports.has(ANY_PORT)
    if (!isListening || (table.ports.get(socket.port) ?? by) !== by) {
      this.fail(socket, to, 'ECONNREFUSED', backUs, cause)
      return
    }
    const accepted: Socket = { ...socket, node: to, id: --table.lastAccepted }
    table.sockets.set(accepted.id, accepted)
    const out = newFlow(socket, accepted, mix(key, 1), this.host.nowUs)
    const into = newFlow(accepted, socket, mix(key, 2), this.host.nowUs)
    // The server's data must not overtake its handshake reply.
    into.lastArrivalUs += backUs
    socket.flows = { out, into }
    accepted.flows = { out: into, into: out }
    this.notifyLater(socket, to, { kind: 'connected', socket: socket.id }, backUs, cause)
  }

  // ── Data transfer ────────────────────────────────────────────────────────────────────────────────────────────

  private put(flow: Flow, kind: Segment['kind'], cause: number, bytes: Uint8Array = NO_BYTES): void {
    const { from, to } = flow
    const latencyUs = this.latencyUs(from.node, to.node, mix(flow.key, flow.count++), PACKET_HEAD_BYTES + bytes.length)
    flow.lastArrivalUs = Math.max(flow.lastArrivalUs, this.host.nowUs + latencyUs)
    flow.segments.push({ kind, bytes, atUs: flow.lastArrivalUs, number: this.host.nextMessage(), cause })
    flow.bytes += bytes.length
    if (flow.awaited === 0) this.schedule(flow)
  }

  /** Schedules the arrival of a flow's first segment. */
  schedule(flow: Flow): void {
    const next = flow.segments[0]
    if (next !== undefined && flow.stalledSinceUs < 0) this.wake(flow, Math.max(next.atUs, this.host.nowUs), next.cause)
  }

  /** Lets delayed data arrive once the running handler has finished, and what it has written to `behind` has arrived. */
  release(held: Flow, behind: Flow | undefined): void {
    this.push(this.host.nowUs + 1, held.from.node, undefined, { task: 'release', held, behind }, 0)
  }

  private endDelay(held: Flow, behind: Flow | undefined): void {
    const atUs = Math.max(this.host.nowUs, behind?.lastArrivalUs ?? 0) + 1
    held.segments = held.segments.map((segment) => ({ ...segment, atUs: Math.min(segment.atUs, atUs) }))
    held.lastArrivalUs = Math.min(held.lastArrivalUs, atUs)
    this.schedule(held)
  }

  private wake(flow: Flow, atUs: number, cause: number): void {
    flow.awaited = ++this.wakes
    if (flow.isDead !== true) this.lastDueUs = Math.max(this.lastDueUs, atUs)
    this.push(atUs, flow.from.node, flow.to.node, { task: 'arrive', flow }, cause, flow.awaited)
  }

  /** Delivers the flow's next segment, unless this event has been superseded. */
  private arrive(flow: Flow, event: number): void {
    if (flow.awaited !== event) return
    flow.awaited = 0
    if (flow.segments.length === 0 || this.stalls(flow) || this.forked(flow)) return
    flow.lastActiveUs = this.host.nowUs
    if (!flow.to.isOpen) this.refuse(flow)
    else if (!flow.isPaused) {
      if (this.host.director?.admits(flow) !== false) this.receive(flow)
      if (flow.awaited === 0) this.schedule(flow)
    }
  }

  private receive(flow: Flow): void {
    const { from, to } = flow
    const [first] = flow.segments
    if (first!.kind === 'data') {
      const maxBytes = chooseReadSize(flow, this.host.nowUs, this.host.choicesOf(to.node))
      const { bytes, last } = read(flow, this.host.nowUs, maxBytes)
      this.makeRoom(flow, last.cause)
      this.host.director?.received(flow, bytes)
      this.host.heard(to.node, from.node, { kind: 'data', socket: to.id, bytes }, last.number, last.cause)
      return
    }
    const segment = flow.segments.shift()!
    const { kind, bytes, number, cause } = segment
    const event = eventOfWhole(segment, flow)
    flow.bytes -= bytes.length
    if (kind === 'end') to.hasSeenEnd = true
    if (kind === 'reset') this.forget(to, 'reset')
    this.host.heard(to.node, from.node, event, number, cause)
  }

  private makeRoom(flow: Flow, cause: number): void {
    if (!flow.isFull || flow.bytes > MOST_UNREAD_BYTES / 2) return
    flow.isFull = false
    const { from, to } = flow
    const backUs = this.latencyUs(to.node, from.node, mix(flow.key, flow.count), 0)
    this.notifyLater(from, to.node, { kind: 'drained', socket: from.id }, backUs, cause)
  }

  /** Handles segments that arrive at a closed socket. Data triggers a reset, but a plain close does not. */
  private refuse(flow: Flow): void {
    const { from, to, segments } = flow
    const isWritten = segments.some(({ kind }) => kind !== 'end' && kind !== 'reset')
    const { cause } = segments[0]!
    this.empty(flow)
    if (!isWritten || !from.isOpen) return
    this.fail(from, to.node, 'ECONNRESET', this.latencyUs(to.node, from.node, mix(flow.key, flow.count), 0), cause)
  }

  /** Returns true if the flow is blocked. The sender then retransmits until the connection fails. */
  private stalls(flow: Flow): boolean {
    const { from, to } = flow
    const { nowUs } = this.host
    if (flow.droppedUntilUs !== undefined) {
      if (nowUs < flow.droppedUntilUs) this.wake(flow, flow.droppedUntilUs, flow.segments[0]!.cause)
      else {
        if (from.isOpen) this.fail(from, to.node, 'ECONNRESET', 0, flow.segments[0]!.cause)
        this.empty(flow)
      }
      return true
    }
    const isClogged = this.network.isClogged(from.node, to.node)
    if (!isClogged && flow.isDead !== true && !this.isCut(from.node, to.node)) {
      flow.stalledSinceUs = -1
      return false
    }
    const { cause } = flow.segments[0]!
    if (flow.stalledSinceUs < 0) {
      flow.stalledSinceUs = nowUs
      if (isClogged) this.network.onEffect('clog')
    }
    const stalledUs = nowUs - flow.stalledSinceUs
    const leftUs = (from.keepAlive?.userTimeoutMs || Infinity) * 1000 - stalledUs
    if (stalledUs < CONNECTION_TIMEOUT_US && leftUs > 0)
      this.wake(flow, nowUs + Math.min(RETRANSMIT_US + stalledUs, leftUs), cause)
    else {
      this.empty(flow)
      if (from.isOpen) this.fail(from, to.node, 'ETIMEDOUT', 0, cause)
    }
    return true
  }

  /** Returns true if a fork delays the next segment, or drops it and thereby breaks the connection. */
  private forked(flow: Flow): boolean {
    const laterByUs = this.host.forkOfSegment(flow.segments[0]!.number)?.laterByUs ?? 0
    if (laterByUs === Infinity) this.break(flow)
    else if (laterByUs > 0) this.wake(flow, this.host.nowUs + laterByUs, flow.segments[0]!.cause)
    return laterByUs > 0
  }

  private probe(socket: Socket, keepAlive: KeepAlive, cause: number): void {
    if (!socket.isOpen || socket.keepAlive !== keepAlive) return
    const { out, into } = socket.flows!
    const { nowUs } = this.host
    const peer = out.to.node
    const again = (atUs: number): void =>
      this.push(atUs, socket.node, undefined, { task: 'probe', socket, keepAlive }, cause)
    // Linux does not probe while it has data to retransmit.
    const dueUs = (out.segments.length > 0 ? nowUs : Math.max(out.lastActiveUs, into.lastActiveUs)) + keepAlive.idleUs
    const isDiscarded = out.isDead === true || nowUs < (out.droppedUntilUs ?? 0)
    if (dueUs > nowUs) {
      keepAlive.unanswered = 0
      again(dueUs)
    } else if (isDiscarded || this.isCut(socket.node, peer) || this.isCut(peer, socket.node)) {
      const { idleUs, intervalMs, count, userTimeoutMs } = keepAlive
      const sent = keepAlive.unanswered++
      const continues = userTimeoutMs ? sent === 0 || idleUs / 1000 + sent * intervalMs < userTimeoutMs : sent < count
      if (continues) again(nowUs + intervalMs * 1000)
      else this.fail(socket, peer, 'ETIMEDOUT', 0, cause)
    } else if (out.droppedUntilUs !== undefined || (!out.to.isOpen && into.segments.length === 0)) {
      this.fail(socket, peer, 'ECONNRESET', 2 * this.latencyUs(socket.node, peer, mix(out.key, -1), 0), cause)
    } else {
      keepAlive.unanswered = 0
      out.lastActiveUs = nowUs
      again(nowUs + keepAlive.idleUs)
    }
  }

  /** A middlebox forgets the idle connections between two nodes, and tells neither end. True if there were any. */
  dropIdle(from: Endpoint, to: Endpoint, idleUs: number, silentUntilUs: number, evenBusy = false): boolean {
    const isIdle = ({ droppedUntilUs, isDead, segments, lastActiveUs }: Flow): boolean =>
      droppedUntilUs === undefined &&
      isDead !== true &&
      (evenBusy || (segments.length === 0 && lastActiveUs + idleUs <= this.host.nowUs))
    const dropped = [...this.tableOf(from).sockets.values()].flatMap(({ flows }) =>
      flows?.out.to.node.index === to.index && isIdle(flows.out) && isIdle(flows.into) ? [flows.out, flows.into] : [],
    )
    for (const flow of dropped) {
      flow.droppedUntilUs = silentUntilUs
      this.recordLoss(flow.to, 'idle drop')
    }
    return dropped.length > 0
  }

  /** The path of a connection dies, and tells neither end. */
  kill({ flows }: Socket): void {
    for (const flow of [flows!.out, flows!.into]) {
      flow.isDead = true
      this.recordLoss(flow.to, 'idle drop')
    }
  }

  // ── Closing ──────────────────────────────────────────────────────────────────────────────────────────────────

  private end(flow: Flow, kind: 'end' | 'reset', cause: number): void {
    if (flow.isEnded) return
    flow.isEnded = true
    this.put(flow, kind, cause)
  }

  /** Closes a socket as Linux does: with a reset if it has unread data or was never accepted. */
  private closeSocket(socket: Socket, abruptly: boolean, cause: number): void {
    const { flows } = socket
    this.forget(socket, 'closed')
    if (flows === undefined) return
    const { out, into } = flows
    if (socket.id > 0 && out.count === 0) {
      // The client has not completed the handshake, so the server process never sees this connection.
      this.forget(out.to, 'closed')
      return
    }
    dropUnbuffered(out)
    if (abruptly || this.hasUnread(socket, into)) {
      out.isEnded = false
      this.end(out, 'reset', cause)
    } else this.end(out, 'end', cause)
    into.isPaused = false
    this.schedule(into)
  }

  private hasUnread({ id }: Socket, { count, segments }: Flow): boolean {
    const wasAccepted = id > 0 || (count > 0 && segments[0]?.kind !== 'open')
    return !wasAccepted || segments.some(({ kind, atUs }) => kind === 'data' && atUs <= this.host.nowUs)
  }

  /** Resets all connections between two nodes, as a middlebox might. Returns true if there were any. */
  reset(from: Endpoint, to: Endpoint, deliveredShare = 0): boolean {
    const broken = [...this.tableOf(from).sockets.values()].flatMap(({ flows }) =>
      flows?.out.to.node.index === to.index && !(flows.out.isEnded && flows.into.isEnded) ? [flows.out] : [],
    )
    for (const flow of broken) this.cut(flow, deliveredShare)
    return broken.length > 0
  }

  listHalfOpen(): readonly HalfOpenConnection[] {
    const open = [...this.tables.values()].flatMap(({ sockets }) => [...sockets.values()])
    return findHalfOpen(open, this.host.nowUs)
  }

  /** Resets a node's connections to hosts that have lost power since. */
  resetHalfOpen(node: Endpoint): void {
    for (const { flows } of this.tableOf(node).sockets.values()) if (flows?.out.to.lostPower) this.break(flows.out)
  }

  /** Discards what is in flight, resets the server's end, and sends the client these bytes before the end of the stream. */
  answerInstead(client: Socket, bytes: Uint8Array): void {
    this.empty(client.flows!.into)
    this.endWith(client, bytes)
  }

  /** Like `answerInstead`, but what the server has already written arrives first. */
  endWith(client: Socket, bytes: Uint8Array): void {
    const { out, into } = client.flows!
    this.empty(out)
    out.isEnded = true
    into.isEnded = false
    into.segments = into.segments.filter(({ kind }) => kind === 'data')
    if (bytes.length > 0) this.put(into, 'data', 0, bytes)
    this.end(into, 'end', 0)
    if (out.to.isOpen) this.fail(out.to, client.node, 'ECONNRESET', 0, 0)
  }

  /** Resets a connection. The receiver of `flow` first gets a share of the data in flight. */
  cut(flow: Flow, deliveredShare: number): void {
    const { from, to } = flow
    if (deliveredShare === 0 || flow.bytes < 2) return this.break(flow)
    keepShare(flow, deliveredShare)
    flow.isEnded = false
    this.end(flow, 'reset', 0)
    this.empty(from.flows!.into)
    from.flows!.into.isEnded = true
    if (from.isOpen) this.fail(from, to.node, 'ECONNRESET', 0, 0)
  }

  break({ from, to }: Flow): void {
    for (const [socket, peer] of [
      [from, to],
      [to, from],
    ] as const) {
      this.empty(socket.flows!.into)
      socket.flows!.into.isEnded = true
      if (socket.isOpen) this.fail(socket, peer.node, 'ECONNRESET', 0, 0)
    }
  }

  /** Closes the connections of a process that has died. After a power loss, its peers are not notified. */
  crash(node: Endpoint, ending: Ending): void {
    if (ending === 'without power') this.poweredOff.add(node.index)
    else this.poweredOff.delete(node.index)
    const table = this.tables.get(node.index)
    if (table === undefined) return
    table.ports.clear()
    for (const socket of table.sockets.values()) {
      this.recordLoss(socket, ending === 'without power' ? 'power loss' : 'process ended')
      if (ending !== 'without power') this.closeSocket(socket, false, 0)
      else {
        socket.isOpen = false
        socket.lostPower = true
        if (socket.flows !== undefined) this.loseUnsent(socket.flows.out)
      }
    }
    table.sockets.clear()
  }

  /** Keeps a random prefix of the segments, which stands for those that had already left the host. */
  private loseUnsent(flow: Flow): void {
    const left = draw(mix(this.network.seed, flow.key), 5) % (flow.segments.length + 1)
    for (const { bytes } of flow.segments.splice(left)) flow.bytes -= bytes.length
    flow.isEnded = true
  }

  private empty(flow: Flow): void {
    flow.segments = []
    flow.bytes = 0
    flow.awaited = 0
  }

  private recordLoss(socket: Socket, cause: ConnectionLoss['cause']): void {
    socket.loss ??= { atUs: this.host.nowUs, cause }
  }

  private forget(socket: Socket, cause: ConnectionLoss['cause']): void {
    this.recordLoss(socket, cause)
    socket.isOpen = false
    this.tables.get(socket.node.index)?.sockets.delete(socket.id)
  }

  // ── Socket events ────────────────────────────────────────────────────────────────────────────────────────────

  private fail(socket: Socket, peer: Endpoint, error: ConnectionError, delayUs: number, cause: number): void {
    this.notifyLater(socket, peer, { kind: 'failed', socket: socket.id, error }, delayUs, cause)
  }

  private notifyLater(socket: Socket, peer: Endpoint, event: KernelEvent, delayUs: number, cause: number): void {
    const task: ConnectionTask = { task: 'tell', socket, peer, event }
    this.push(this.host.nowUs + delayUs, peer, socket.node, task, cause, this.host.nextMessage())
  }

  private notify(
    { socket, peer, event }: Extract<ConnectionTask, { task: 'tell' }>,
    number: number,
    cause: number,
  ): void {
    if (event.kind === 'failed') this.forget(socket, event.error === 'ETIMEDOUT' ? 'timed out' : 'reset')
    // The final ACK of the handshake reaches the server before any data.
    if (event.kind === 'connected') this.put(socket.flows!.out, 'open', cause)
    this.host.heard(socket.node, peer, event, number, cause)
  }

  // ── Links and hosts ──────────────────────────────────────────────────────────────────────────────────────────

  /** Whether the link is blocked or the destination host has no power. */
  private isCut(from: Endpoint, to: Endpoint): boolean {
    if (this.poweredOff.has(to.index) && this.host.isUp(to.index)) this.poweredOff.delete(to.index)
    return this.poweredOff.has(to.index) || this.network.isBlocked(from, to)
  }

  private latencyUs(from: Endpoint, to: Endpoint, key: number, bytes: number): number {
    if (from.index === to.index) return LOOPBACK_US
    return this.network.streamLatencyUs(from, to, mix(this.network.seed, key), this.host.nowUs, bytes)
  }

  private tableOf(node: Endpoint): Table {
    let table = this.tables.get(node.index)
    if (table === undefined)
      this.tables.set(node.index, (table = { ports: new Map(), sockets: new Map(), lastAccepted: 0 }))
    return table
  }

  private socketOf(node: Endpoint, id: number): Socket | undefined {
    return this.tables.get(node.index)?.sockets.get(id)
  }

  /** Queues a task for the process at `to`. Without `to`, the task runs even while processes are paused. */
  private push(
    atUs: number,
    from: Endpoint,
    to: Endpoint | undefined,
    task: ConnectionTask,
    cause: number,
    number = 0,
  ): void {
    this.host.queue.push(atUs, EventKind.connection, to?.index ?? -1, 0, from.index, number, cause, task)
  }
}
