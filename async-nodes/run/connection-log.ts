import { type KernelEvent, MESH_PORT } from '../../sim/machine/kernel.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { KernelObserver } from '../../sim/process/kernel.ts'
import type { KernelCall } from '../../sim/process/process-kernel.ts'
import { readRequestLine } from '../../sim/traffic/conversation.ts'
import type { World } from '../../sim/world.ts'
import { FINAL_CLOSE_FRAME } from '../../sim/traffic/frames.ts'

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

/** A connection as its client sees it. */
export interface Outgoing {
  readonly to: NodeId
  stage: 'connecting' | 'connected' | 'requested' | 'answered' | 'subscribed' | 'other protocol'
  /** The method and the path of its latest request. */
  request: string
  /** As much of the head of the response as has arrived. */
  head: string
  isReused: boolean
  /** Whether a browser keeps it for later requests. Node's `fetch` closes its own within seconds. */
  isIdle: boolean
  /** When it began to connect, or sent its latest request. */
  sinceMs: Millis
}

/** Hears what clients do with their connections. */
export interface ClientObserver {
  /** Called when a client writes to a connection, after its stage has been updated. */
  wrote(node: SimulatedNode, socket: Outgoing, bytes: Uint8Array): void
  /** Called when a client closes a connection, or is told that it has ended. */
  ended(socket: Outgoing): void
}

interface Client {
  readonly incarnation: number
  readonly sockets: Map<number, Outgoing>
  readonly attemptsMs: Millis[]
  /** When each successful request began. */
  readonly successesMs: Millis[]
  lastConnectedMs: Millis
  /** The latest outcome of a request or a connection. */
  outcome: { readonly isFailure: boolean; readonly atMs: Millis } | undefined
  hasLostRaceWithClose: boolean
}

/** Enough for the head of a response. */
const HEAD_BYTES = 16_384
const SUBSCRIPTION = /^HTTP\/1\.1 101|\r\ncontent-type: *text\/event-stream/i
const STATUS = /^HTTP\/1\.[01] (\d{3})/
const TOO_MANY_REQUESTS = 429
/** The requests of an action follow it within this time, unless a fault holds them up. */
const AFTER_ACTION_MS = 1000

/** Follows outgoing connections in the kernel, so that it does not matter which library opens them. */
export class ConnectionLog implements KernelObserver {
  observer: ClientObserver | undefined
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
    const lastActionMs = this.world.history.operations.at(-1)?.invokedAtMs ?? -Infinity
    return {
      standing: subscribed.length + open.filter(({ stage }) => stage === 'other protocol').length,
      parallel: Math.max(0, ...subscribed.map(countAlike)),
      open: open.length,
      attempts: countAfter(attemptsMs, sinceMs),
      polls: countAfter(successesMs, Math.max(sinceMs, lastActionMs + AFTER_ACTION_MS)),
    }
  }

  /** When the node last opened a standing connection. */
  lastConnectedMs(id: NodeId): Millis {
    return this.clientOf(this.world.node(id)).lastConnectedMs
  }

  markIdle(id: NodeId, socket: number): void {
    this.clientOf(this.world.node(id)).sockets.get(socket)!.isIdle = true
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
      const fields = { request: '', head: '', isReused: false, isIdle: false, sinceMs: nowMs }
      client.sockets.set(call.socket, { to: call.to, stage: 'connecting', ...fields })
      client.attemptsMs.push(nowMs)
    } else if (call.call === 'close' && socket !== undefined) this.end(client, call.socket, socket.stage !== 'answered')
    else if (call.call === 'write' && socket !== undefined) {
      this.wrote(client, socket, call.bytes)
      this.observer?.wrote(node, socket, call.bytes)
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
      this.end(client, event.socket, event.kind === 'failed' || socket.stage !== 'answered')
    }
  }

  private received(client: Client, socket: Outgoing, bytes: Uint8Array): void {
    const atMs = this.world.nowMs
    if (socket.stage === 'subscribed' || socket.stage === 'other protocol')
      client.outcome = { isFailure: socket.stage === 'subscribed' && bytes[0] === FINAL_CLOSE_FRAME, atMs }
    if (socket.stage !== 'requested') return
    socket.head += Buffer.from(bytes.subarray(0, HEAD_BYTES)).toString('latin1')
    const end = socket.head.indexOf('\r\n\r\n')
    if (end < 0) return
    const status = Number(STATUS.exec(socket.head)?.[1])
    socket.stage = SUBSCRIPTION.test(socket.head.slice(0, end)) ? 'subscribed' : 'answered'
    client.outcome = { isFailure: status >= 500 || status === TOO_MANY_REQUESTS, atMs }
    if (socket.stage === 'subscribed') client.lastConnectedMs = atMs
    else if (status < 400) client.successesMs.push(socket.sinceMs)
  }

  private wrote(client: Client, socket: Outgoing, bytes: Uint8Array): void {
    if (socket.stage === 'other protocol') return
    const { nowMs } = this.world
    const isFirstWrite = socket.stage === 'connected'
    const request = readRequestLine(bytes)?.join(' ')
    if (request !== undefined) {
      // The first request was counted with its connection.
      if (!isFirstWrite) client.attemptsMs.push(nowMs)
      const sinceMs = isFirstWrite ? socket.sinceMs : nowMs
      Object.assign(socket, { stage: 'requested', request, head: '', isReused: !isFirstWrite, isIdle: false, sinceMs })
    } else if (isFirstWrite) {
      socket.stage = 'other protocol'
      client.lastConnectedMs = nowMs
    }
  }

  private end(client: Client, id: number, isFailure: boolean): void {
    this.observer?.ended(client.sockets.get(id)!)
    client.sockets.delete(id)
    if (isFailure) client.outcome = { isFailure, atMs: this.world.nowMs }
  }

  private clientOf(node: SimulatedNode): Client {
    const { incarnation } = node
    if (this.clients.get(node)?.incarnation !== incarnation)
      this.clients.set(node, {
        incarnation,
        sockets: new Map(),
        attemptsMs: [],
        successesMs: [],
        lastConnectedMs: -Infinity,
        outcome: undefined,
        hasLostRaceWithClose: false,
      })
    return this.clients.get(node)!
  }
}

function isPending({ stage }: Outgoing): boolean {
  return stage === 'connecting' || stage === 'requested'
}

/** `timesMs` is nearly in order, and may be long. */
function countAfter(timesMs: readonly Millis[], sinceMs: Millis): number {
  let count = 0
  while (count < timesMs.length && timesMs.at(-1 - count)! > sinceMs) count++
  return count
}
