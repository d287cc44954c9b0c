import type { KernelEvent } from '../../../sim/machine/kernel.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../../sim/node/node.ts'
import type { KernelObserver } from '../../../sim/process/kernel.ts'
import type { KernelCall } from '../../../sim/process/process-kernel.ts'
import type { World } from '../../../sim/world.ts'
import { MESH_PORT } from '../io/mesh.ts'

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
}

interface Outgoing {
  readonly to: NodeId
  stage: 'connecting' | 'connected' | 'requested' | 'answered' | 'subscribed' | 'other protocol'
  path: string
  /** As much of the head of the response as has arrived. */
  head: string
}

interface Client {
  readonly incarnation: number
  readonly sockets: Map<number, Outgoing>
  readonly attemptsMs: Millis[]
  lastConnectedMs: Millis
}

/** Enough for a request line with a token in its query, or for the head of a response. */
const HEAD_BYTES = 16_384
const REQUEST_LINE = /^[A-Z]+ ([^\s?]+)\S* HTTP\/1\./
const SUBSCRIPTION = /^HTTP\/1\.1 101|\r\ncontent-type: *text\/event-stream/i

/** Follows outgoing connections in the kernel, so that it does not matter which library opens them. */
export class ConnectionLog implements KernelObserver {
  private readonly world: World
  private readonly clients = new Map<SimulatedNode, Client>()

  constructor(world: World) {
    this.world = world
    world.kernels.observer = this
  }

  measure(id: NodeId, periodMs: Millis): Usage {
    const { sockets, attemptsMs } = this.clientOf(this.world.node(id))
    const open = [...sockets.values()].filter(({ stage }) => stage !== 'connecting')
    const subscribed = open.filter(({ stage }) => stage === 'subscribed')
    const countAlike = ({ to, path }: Outgoing): number =>
      subscribed.filter((one) => one.to === to && one.path === path).length
    const sinceMs = this.world.nowMs - periodMs
    let attempts = 0
    while (attempts < attemptsMs.length && attemptsMs.at(-1 - attempts)! > sinceMs) attempts++
    return {
      standing: subscribed.length + open.filter(({ stage }) => stage === 'other protocol').length,
      parallel: Math.max(0, ...subscribed.map(countAlike)),
      open: open.length,
      attempts,
    }
  }

  /** When the node last opened a standing connection. */
  lastConnectedMs(id: NodeId): Millis {
    return this.clientOf(this.world.node(id)).lastConnectedMs
  }

  called(node: SimulatedNode, call: KernelCall): void {
    if (!('socket' in call)) return
    const client = this.clientOf(node)
    if (call.call === 'connect' && call.port !== MESH_PORT) {
      client.sockets.set(call.socket, { to: call.to, stage: 'connecting', path: '', head: '' })
      client.attemptsMs.push(this.world.nowMs)
    } else if (call.call === 'close') client.sockets.delete(call.socket)
    else if (call.call === 'write') this.wrote(client, client.sockets.get(call.socket), call.bytes)
  }

  heard(node: SimulatedNode, _peer: SimulatedNode, event: KernelEvent): void {
    if (event.kind === 'synced') return
    const client = this.clientOf(node)
    const socket = client.sockets.get(event.socket)
    if (socket === undefined) return
    if (event.kind === 'connected') socket.stage = 'connected'
    else if (event.kind === 'failed' || event.kind === 'ended') client.sockets.delete(event.socket)
    else if (event.kind === 'data' && socket.stage === 'requested') {
      socket.head += startOf(event.bytes)
      const end = socket.head.indexOf('\r\n\r\n')
      if (end < 0) return
      socket.stage = SUBSCRIPTION.test(socket.head.slice(0, end)) ? 'subscribed' : 'answered'
      if (socket.stage === 'subscribed') client.lastConnectedMs = this.world.nowMs
    }
  }

  private wrote(client: Client, socket: Outgoing | undefined, bytes: Uint8Array): void {
    if (socket === undefined || socket.stage === 'other protocol') return
    const isFirstWrite = socket.stage === 'connected'
    const path = REQUEST_LINE.exec(startOf(bytes))?.[1]
    if (path !== undefined) {
      // The first request was counted with its connection.
      if (!isFirstWrite) client.attemptsMs.push(this.world.nowMs)
      Object.assign(socket, { stage: 'requested', path, head: '' })
    } else if (isFirstWrite) {
      socket.stage = 'other protocol'
      client.lastConnectedMs = this.world.nowMs
    }
  }

  private clientOf(node: SimulatedNode): Client {
    const { incarnation } = node
    if (this.clients.get(node)?.incarnation !== incarnation)
      this.clients.set(node, { incarnation, sockets: new Map(), attemptsMs: [], lastConnectedMs: -Infinity })
    return this.clients.get(node)!
  }
}

function startOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.subarray(0, HEAD_BYTES)).toString('latin1')
}
