import type { Fault } from '../../sim/faults/faults.ts'
import { effectOnPage, isTabFault } from '../../sim/faults/tab-faults.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { TrafficObserver } from '../../sim/traffic/traffic.ts'
import type { World } from '../../sim/world.ts'
import { seconds } from '../../explore/run/recovery.ts'
import type { RunState } from '../run/process.ts'
import type { ClientObserver, ConnectionLog, Outgoing } from '../run/connection-log.ts'
import type { Finding } from './finding.ts'
import { FINAL_CLOSE_FRAME } from '../../sim/traffic/frames.ts'

/** A connection that has died without a reset. */
interface DeadConnection {
  readonly node: SimulatedNode
  readonly incarnation: number
  readonly socket: Outgoing
  /** Where the client opened it, or made its request. */
  readonly site: () => string | undefined
  /** From when the client expects something of it. Undefined while it lies unused in a pool. */
  waitsFromMs: Millis | undefined
  noticedAtMs: Millis | undefined
}

/** Checks that clients notice a dead connection within `maxSilenceMs`: they close it, or open it or its request again. */
export class SilenceWatch implements TrafficObserver, ClientObserver {
  private readonly world: World
  private readonly state: RunState
  private readonly log: ConnectionLog
  private readonly maxSilenceMs: Millis
  private readonly dead = new Map<Outgoing, DeadConnection>()
  /** The faults during which a node cannot notice anything. */
  private readonly pauses: Extract<Fault, { readonly node: string; readonly forMs: Millis }>[] = []

  constructor(world: World, state: RunState, maxSilenceMs: Millis) {
    this.world = world
    this.state = state
    this.log = state.log
    this.maxSilenceMs = maxSilenceMs
    world.traffic!.observers.push(this)
    this.log.observer = this
  }

  /** Whether a client is waiting on a dead connection, so that the run must continue. */
  get isWaiting(): boolean {
    return this.listAwaited().some(({ noticedAtMs }) => noticedAtMs === undefined)
  }

  findOverdue(): Finding | undefined {
    const overdue = this.listAwaited().find((one) => this.waitedMs(one) > this.maxSilenceMs)
    if (overdue === undefined) return undefined
    const { node, socket, site, waitsFromMs, noticedAtMs } = overdue
    const what = socket.stage === 'other protocol' ? 'a reply' : socket.request
    const waits = noticedAtMs === undefined ? 'still waits' : `waited until ${seconds(noticedAtMs)}`
    const place = site() === undefined ? '' : `, at ${site()}`
    return {
      shape: `${node.role} waits on a dead connection`,
      summary: `${node.id} ${waits} on a dead connection to ${socket.to} (${what}${place}), silent since ${seconds(waitsFromMs!)}`,
      nodes: [node.id],
      because: [
        `A client must notice within ${this.maxSilenceMs} ms (maxSilenceMs). Give it a heartbeat or a timeout.`,
      ],
    }
  }

  faultBegan(fault: Fault): void {
    const suspends = fault.kind === 'pause' || (isTabFault(fault) && effectOnPage(fault) === 'suspends')
    if (suspends && 'forMs' in fault) this.pauses.push(fault)
    if (fault.kind !== 'dead-connection') return
    const { world } = this
    const node = world.node(fault.node)
    for (const conversation of world.traffic!.listKillable(node)) {
      const socket = this.log.socketsOf(node).get(conversation.client.id)
      if (socket === undefined) continue
      const isAwaited = socket.stage === 'subscribed' || socket.stage === 'requested' || conversation.isInResponse
      this.dead.set(socket, {
        node,
        incarnation: node.incarnation,
        socket,
        site: () => conversation.site?.label,
        waitsFromMs: isAwaited ? world.nowMs : undefined,
        noticedAtMs: undefined,
      })
    }
  }

  wrote(node: SimulatedNode, socket: Outgoing, bytes: Uint8Array): void {
    const own = this.dead.get(socket)
    if (own !== undefined) {
      own.waitsFromMs ??= this.world.nowMs
      if (socket.stage === 'subscribed' && bytes[0] === FINAL_CLOSE_FRAME) this.ended(socket)
    } else if (socket.stage === 'requested' || socket.stage === 'other protocol')
      for (const other of this.dead.values())
        if (other.node === node && this.replaces(socket, other)) this.ended(other.socket)
  }

  ended(socket: Outgoing): void {
    const dead = this.dead.get(socket)
    if (dead !== undefined) dead.noticedAtMs ??= this.world.nowMs
  }

  /** A later action may send the same request, while the action that sent the first one still waits. */
  private replaces({ to, request }: Outgoing, { node, socket, waitsFromMs }: DeadConnection): boolean {
    if (waitsFromMs === undefined || to !== socket.to || request !== socket.request) return false
    const running = this.state.processes.get(node.id)?.runningAction
    return socket.stage !== 'requested' || running === undefined || running.startMs > socket.sinceMs
  }

  private listAwaited(): readonly DeadConnection[] {
    // A process that has ended waits for nothing.
    const isCurrent = ({ node, incarnation }: DeadConnection): boolean => node.up && node.incarnation === incarnation
    return [...this.dead.values()].filter((one) => one.waitsFromMs !== undefined && isCurrent(one))
  }

  private waitedMs({ node, waitsFromMs, noticedAtMs = this.world.nowMs }: DeadConnection): Millis {
    const pauses = this.pauses.filter((pause) => pause.node === node.id && pause.atMs < noticedAtMs)
    const resumedAtMs = pauses.map(({ atMs, forMs }) => Math.min(noticedAtMs, atMs + forMs))
    return noticedAtMs - Math.max(waitsFromMs!, ...resumedAtMs)
  }
}
