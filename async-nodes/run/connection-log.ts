import { findFinalHead, SWITCHING_PROTOCOLS } from '../../sim/protocols/http-lines.ts'
import { type KernelEvent, MESH_PORT } from '../../sim/machine/kernel.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { KernelObserver } from '../../sim/process/kernel.ts'
import type { KernelCall } from '../../sim/process/process-kernel.ts'
import { readRequestTarget } from '../../sim/traffic/conversation.ts'
import type { World } from '../../sim/world.ts'
import { FINAL_CLOSE_FRAME } from '../../sim/traffic/frames.ts'
import { type Address, AddressLog, type Attempt, countAfter } from './address-log.ts'

/** How a node is using the network as a client. */
export interface Usage {
  /** Its open WebSockets, event streams and connections of protocols other than HTTP. */
  readonly standing: number
  /** The largest number of its WebSockets or event streams that have the same host and path. */
  readonly parallel: number
  /** All its established connections, including those of pending requests. */
  readonly open: number
  /** The connections and requests that it has started in the given period. */
  readonly attempts: number
  /** How many of those requests have succeeded, and began well after the last action. */
  readonly polls: number
}

/** How a node is using each address at one time. */
export interface Habits {
  readonly nowMs: Millis
  readonly addresses: AddressLog
  /** The number of standing connections, by route. A pool of connections with another protocol counts as one. */
  readonly standing: ReadonlyMap<string, number>
  /** The routes and exact addresses of the requests that have no response yet. */
  readonly pending: ReadonlySet<Address>
}

/** A connection as its client sees it. */
export interface Outgoing {
  readonly to: NodeId
  readonly port: number
  /** That of its latest request. Undefined until it has written something. */
  address: Address | undefined
  stage: 'connecting' | 'connected' | 'requested' | 'answered' | 'subscribed' | 'other protocol'
  /** The method and the path of its latest request. */
  request: string
  /** As much of the head of the response as has arrived. */
  head: string
  isReused: boolean
  /** Whether a browser keeps it for later requests. Node's `fetch` closes its own within seconds. */
  isIdle: boolean
  /** Whether its latest request is a beacon or has `keepalive`, which says that nothing waits for it. */
  isBeacon: boolean
  /** Whether the client has sent a close frame. */
  isClosing: boolean
  /** Whether the server has sent one first. */
  isClosedByServer: boolean
  /** When it began to connect, or sent its latest request. */
  sinceMs: Millis
}

/** Hears what clients do with their connections. */
export interface ClientObserver {
  /** Called when a client writes to a connection, after its stage has been updated. */
  wrote(node: SimulatedNode, socket: Outgoing): void
  /** Called when a client closes a connection, or is told that it has ended. */
  ended(node: SimulatedNode, socket: Outgoing): void
}

/** A standing connection that has ended, and that no action had opened. */
export interface EndedConnection {
  readonly node: NodeId
  readonly role: string
  /** The request and its server, for example `GET /socket of api`. */
  readonly route: string
  readonly atMs: Millis
}

interface Client {
  readonly incarnation: number
  readonly sockets: Map<number, Outgoing>
  readonly addresses: AddressLog
  readonly attemptsMs: Millis[]
  /** When each successful request began. */
  readonly successesMs: Millis[]
  lastConnectedMs: Millis
  /** The latest outcome of a request or a connection. */
  outcome: { readonly isFailure: boolean; readonly atMs: Millis } | undefined
  hasLostRaceWithClose: boolean
  /** Whether the latest call of Node's `fetch` had `keepalive`, by method and path. Empty in a browser. */
  readonly keepalives: Map<string, boolean>
}

interface Ending {
  readonly isFailure: boolean
  readonly isByClient: boolean
}

/** Enough for the head of a response. */
const HEAD_BYTES = 16_384
const EVENT_STREAM = /\r\ncontent-type: *text\/event-stream/i
const TOO_MANY_REQUESTS = 429
/** The requests of an action follow it within this time, unless a fault holds them up. */
export const AFTER_ACTION_MS = 1000

/** Follows outgoing connections in the kernel, so that it does not matter which library opens them. */
export class ConnectionLog implements KernelObserver {
  observer: ClientObserver | undefined
  readonly endedConnections: EndedConnection[] = []
  private readonly world: World
  private readonly clients = new Map<SimulatedNode, Client>()

  constructor(world: World) {
    this.world = world
    world.kernels.observer = this
  }

  measure(id: NodeId, periodMs: Millis): Usage {
    const { sockets, attemptsMs, successesMs } = this.clientOf(this.world.node(id))
    const open = [...sockets.values()].filter(({ stage, isIdle }) => stage !== 'connecting' && !isIdle)
    const subscribed = open.filter(({ stage }) => stage === 'subscribed')
    const countAlike = ({ to, request }: Outgoing): number =>
      subscribed.filter((one) => one.to === to && one.request === request).length
    const sinceMs = this.world.nowMs - periodMs
    return {
      standing: subscribed.length + open.filter(({ stage }) => stage === 'other protocol').length,
      parallel: Math.max(0, ...subscribed.map(countAlike)),
      open: open.length,
      attempts: countAfter(attemptsMs, sinceMs),
      polls: countAfter(successesMs, Math.max(sinceMs, this.lastActionMs + AFTER_ACTION_MS)),
    }
  }

  describeHabits(id: NodeId): Habits {
    const { sockets, addresses } = this.clientOf(this.world.node(id))
    const standing = new Map<string, number>()
    const pending = new Set<Address>()
    for (const { stage, address } of sockets.values()) {
      if (address === undefined) continue
      const route = address.route ?? address
      if (stage === 'subscribed') standing.set(route.name, (standing.get(route.name) ?? 0) + 1)
      else if (stage === 'other protocol') standing.set(route.name, 1)
      else if (stage === 'requested') pending.add(address).add(route)
    }
    return { nowMs: this.world.nowMs, addresses, standing, pending }
  }

  /** When the node last opened a standing connection. */
  lastConnectedMs(id: NodeId): Millis {
    return this.clientOf(this.world.node(id)).lastConnectedMs
  }

  markIdle(id: NodeId, socket: number): void {
    this.clientOf(this.world.node(id)).sockets.get(socket)!.isIdle = true
  }

  /** Call this before each request that a browser writes. */
  markRequest(id: NodeId, socket: number, isBeacon: boolean): void {
    this.clientOf(this.world.node(id)).sockets.get(socket)!.isBeacon = isBeacon
  }

  /** Call this for each call of Node's `fetch`, which chooses its socket later. */
  markFetch(id: NodeId, request: string, hasKeepalive: boolean): void {
    this.clientOf(this.world.node(id)).keepalives.set(request, hasKeepalive)
  }

  socketsOf(node: SimulatedNode): ReadonlyMap<number, Outgoing> {
    return this.clientOf(node).sockets
  }

  /** Whether the last thing that the node got from the network since then was a failure, or it still waits in vain. */
  hasFailedSince(id: NodeId, sinceMs: Millis): boolean {
    const { nowMs } = this.world
    const { outcome, sockets } = this.clientOf(this.world.node(id))
    if (outcome !== undefined && outcome.atMs >= sinceMs && (outcome.isFailure || outcome.atMs === nowMs))
      return outcome.isFailure
    return [...sockets.values()].some((one) => isPending(one) && one.sinceMs >= sinceMs && one.sinceMs < nowMs)
  }

  /** Whether the last thing that the node got from the network was a failure. */
  hasJustFailed(node: SimulatedNode): boolean {
    return this.clientOf(node).outcome?.isFailure === true
  }

  /** Whether a server has closed an idle connection just as the node reused it, which needs no fault. */
  hasLostRaceWithClose(id: NodeId): boolean {
    return this.clientOf(this.world.node(id)).hasLostRaceWithClose
  }

  called(node: SimulatedNode, call: KernelCall): void {
    if (!('socket' in call)) return
    const client = this.clientOf(node)
    const { nowMs } = this.world
    const socket = client.sockets.get(call.socket)
    if (call.call === 'connect' && call.port !== MESH_PORT) {
      const flags = { isReused: false, isIdle: false, isBeacon: false, isClosing: false, isClosedByServer: false }
      const fields = { request: '', address: undefined, head: '', sinceMs: nowMs, ...flags }
      client.sockets.set(call.socket, { to: call.to, port: call.port, stage: 'connecting', ...fields })
      client.attemptsMs.push(nowMs)
    } else if (call.call === 'close' && socket !== undefined)
      this.end(node, call.socket, { isFailure: socket.stage !== 'answered', isByClient: true })
    else if (call.call === 'write' && socket !== undefined) {
      this.wrote(client, socket, call.bytes)
      this.observer?.wrote(node, socket)
    }
  }

  heard(node: SimulatedNode, _peer: SimulatedNode, event: KernelEvent): void {
    if (event.kind === 'synced') return
    const client = this.clientOf(node)
    const socket = client.sockets.get(event.socket)
    if (socket === undefined) return
    if (event.kind === 'connected') socket.stage = 'connected'
    else if (event.kind === 'data') this.received(client, socket, event.bytes)
    else if (event.kind === 'failed' || event.kind === 'ended') {
      client.hasLostRaceWithClose ||= socket.isReused && socket.stage === 'requested'
      this.end(node, event.socket, {
        isFailure: event.kind === 'failed' || socket.stage !== 'answered',
        isByClient: false,
      })
    }
  }

  private received(client: Client, socket: Outgoing, bytes: Uint8Array): void {
    const atMs = this.world.nowMs
    if (socket.stage === 'subscribed' || socket.stage === 'other protocol')
      client.outcome = { isFailure: socket.stage === 'subscribed' && bytes[0] === FINAL_CLOSE_FRAME, atMs }
    socket.isClosedByServer ||= socket.stage === 'subscribed' && bytes[0] === FINAL_CLOSE_FRAME && !socket.isClosing
    if (socket.stage !== 'requested') return
    socket.head += Buffer.from(bytes.subarray(0, HEAD_BYTES)).toString('latin1')
    const head = findFinalHead(socket.head)
    if (head?.isComplete !== true) return
    const { status = Number.NaN } = head
    socket.stage = status === SWITCHING_PROTOCOLS || EVENT_STREAM.test(head.text) ? 'subscribed' : 'answered'
    client.outcome = { isFailure: status >= 500 || status === TOO_MANY_REQUESTS, atMs }
    if (socket.stage === 'subscribed') client.lastConnectedMs = atMs
    else if (status < 400) client.successesMs.push(socket.sinceMs)
    for (const address of listAddresses(socket)) {
      address.hasFailed = client.outcome.isFailure
      if (socket.stage === 'answered' && status < 400) address.successesMs.push(socket.sinceMs)
    }
  }

  private wrote(client: Client, socket: Outgoing, bytes: Uint8Array): void {
    if (socket.stage === 'other protocol') return
    const { nowMs } = this.world
    const isFirstWrite = socket.stage === 'connected'
    const line = readRequestTarget(bytes)
    if (line === undefined && !isFirstWrite) {
      socket.isClosing ||= socket.stage === 'subscribed' && bytes[0] === FINAL_CLOSE_FRAME
      return
    }
    const sinceMs = isFirstWrite ? socket.sinceMs : nowMs
    const attempt: Attempt = { atMs: sinceMs, isPrompted: this.isPrompted(sinceMs) }
    // The name of a role behind a gateway is no node.
    const server = { id: socket.to, role: this.world.find(socket.to)?.role ?? socket.to }
    if (line === undefined) {
      socket.stage = 'other protocol'
      socket.address = client.addresses.connected(socket.port, server, attempt)
      client.lastConnectedMs = nowMs
      return
    }
    // The first request was counted with its connection.
    if (!isFirstWrite) client.attemptsMs.push(nowMs)
    const request = `${line.method} ${line.path}`
    Object.assign(socket, { stage: 'requested', request, head: '', isReused: !isFirstWrite, isIdle: false, sinceMs })
    socket.isBeacon = client.keepalives.get(request) ?? socket.isBeacon
    socket.address = client.addresses.requested(line.method, line.path + line.query, server, attempt)
  }

  private get lastActionMs(): Millis {
    return this.world.history.operations.at(-1)?.invokedAtMs ?? -Infinity
  }

  /** Whether an action began shortly before this time, so that it may be the reason for a request. */
  private isPrompted(atMs: Millis): boolean {
    const { operations } = this.world.history
    let index = operations.length - 1
    while (index >= 0 && operations[index]!.invokedAtMs > atMs) index--
    return index >= 0 && atMs - operations[index]!.invokedAtMs < AFTER_ACTION_MS
  }

  private end(node: SimulatedNode, id: number, { isFailure, isByClient }: Ending): void {
    const client = this.clientOf(node)
    const socket = client.sockets.get(id)!
    const atMs = this.world.nowMs
    this.observer?.ended(node, socket)
    client.sockets.delete(id)
    const route = listAddresses(socket).at(-1)
    const wasStanding = socket.stage === 'subscribed' || socket.stage === 'other protocol'
    if (wasStanding && route?.isOpenedByAction === false)
      this.endedConnections.push({ node: node.id, role: node.role, route: route.name, atMs })
    if (isFailure) client.outcome = { isFailure, atMs }
    for (const address of listAddresses(socket))
      if (socket.stage === 'requested') address.hasFailed = true
      else if (socket.stage !== 'answered')
        address.ended = { atMs, isByClient: (isByClient || socket.isClosing) && !socket.isClosedByServer }
  }

  private clientOf(node: SimulatedNode): Client {
    const { incarnation } = node
    if (this.clients.get(node)?.incarnation !== incarnation)
      this.clients.set(node, {
        incarnation,
        sockets: new Map(),
        addresses: new AddressLog(this.world.nowMs),
        attemptsMs: [],
        successesMs: [],
        lastConnectedMs: -Infinity,
        outcome: undefined,
        hasLostRaceWithClose: false,
        keepalives: new Map(),
      })
    return this.clients.get(node)!
  }
}

function isPending({ stage }: Outgoing): boolean {
  return stage === 'connecting' || stage === 'requested'
}

function listAddresses({ address }: Outgoing): readonly Address[] {
  return [address, address?.route].filter((one) => one !== undefined)
}
