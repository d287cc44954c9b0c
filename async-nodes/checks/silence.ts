import type { Fault } from '../../sim/faults/faults.ts'
import { effectOnPage, isTabFault } from '../../sim/faults/tab-faults.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { TrafficObserver } from '../../sim/traffic/traffic.ts'
import type { World } from '../../sim/world.ts'
import type { RunState } from '../run/process.ts'
import { AFTER_ACTION_MS, type ClientObserver, type ConnectionLog, type Outgoing } from '../run/connection-log.ts'
import { type DeadConnection, describeSilence } from './dead-connection.ts'
import type { Finding } from './finding.ts'

/** A client that reconnects within this time of a close event was waiting for it. It is a common cap on that delay. */
const RECONNECT_MS = 30_000

/**
 * Checks that clients notice a dead connection within `maxSilenceMs`: they close it, or open it or its request again.
 * Nothing shows whether code still waits for a request, so only a beacon may hang.
 */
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

  /** Whether a client may be waiting on a dead connection, so that the run must continue. */
  get isWaiting(): boolean {
    const { nowMs } = this.world
    const mayWaitForClose = ({ closing, isReplaced }: DeadConnection): boolean =>
      closing !== undefined && !isReplaced && nowMs <= (closing.closedAtMs ?? Infinity) + RECONNECT_MS
    const isOpen = (one: DeadConnection): boolean => one.noticedAtMs === undefined && !this.isLate(one)
    return this.listAwaited().some((one) => isOpen(one) || mayWaitForClose(one))
  }

  listOverdue(): readonly Finding[] {
    const overdue = this.listAwaited().filter((one) => this.isLate(one))
    return overdue.map((one) => describeSilence(one, this.maxSilenceMs, this.state.actions.values()))
  }

  faultBegan(fault: Fault): void {
    const suspends = fault.kind === 'pause' || (isTabFault(fault) && effectOnPage(fault) === 'suspends')
    if (suspends && 'forMs' in fault) this.pauses.push(fault)
    if (fault.kind !== 'dead-connection') return
    const { world } = this
    const node = world.node(fault.node)
    for (const conversation of world.traffic!.listKillable(node)) {
      const { id: socketId, flows } = conversation.client
      const socket = this.log.socketsOf(node).get(socketId)
      if (socket === undefined) continue
      const isAwaited = socket.stage === 'subscribed' || socket.stage === 'requested' || conversation.isInResponse
      this.dead.set(socket, {
        node,
        incarnation: node.incarnation,
        peer: world.nodes[flows!.out.to.node.index]!,
        socket,
        socketId,
        site: () => conversation.site?.label,
        waitsFromMs: isAwaited ? world.nowMs : undefined,
        isReplaced: false,
      })
    }
  }

  wrote(node: SimulatedNode, socket: Outgoing): void {
    const { nowMs } = this.world
    const own = this.dead.get(socket)
    if (own !== undefined) {
      own.waitsFromMs ??= nowMs
      if (!socket.isClosing || own.noticedAtMs !== undefined) return
      own.noticedAtMs = nowMs
      // A user who closes a connection waits for nothing.
      if (!this.hasActed(node, nowMs - AFTER_ACTION_MS)) own.closing = { atMs: nowMs }
    } else if (socket.stage === 'requested' || socket.stage === 'other protocol')
      for (const other of this.dead.values())
        if (other.node === node && this.replaces(socket, other)) this.replace(other)
  }

  ended(node: SimulatedNode, socket: Outgoing): void {
    const dead = this.dead.get(socket)
    if (dead === undefined) return this.noteFailedAttempt(node, socket)
    const { nowMs } = this.world
    if (dead.closing !== undefined) dead.closing.closedAtMs = nowMs
    dead.noticedAtMs ??= nowMs
  }

  /** A client that tries to reach the server again has moved on, even if a fault keeps it from getting there. */
  private noteFailedAttempt(node: SimulatedNode, { stage, to, sinceMs }: Outgoing): void {
    if (stage !== 'connecting') return
    for (const dead of this.dead.values())
      if (dead.node === node && dead.socket.to === to && sinceMs >= (dead.closing?.atMs ?? Infinity))
        this.replace(dead, sinceMs)
  }

  /** A later action may send the same request, while the action that sent the first one still waits. */
  private replaces(next: Outgoing, { node, socket, waitsFromMs, closing }: DeadConnection): boolean {
    if (waitsFromMs === undefined) return false
    if (closing !== undefined) return next.address?.route === socket.address?.route
    if (next.to !== socket.to || next.request !== socket.request) return false
    const running = this.state.processes.get(node.id)?.runningAction
    return socket.stage !== 'requested' || running === undefined || running.startMs > socket.sinceMs
  }

  private replace(dead: DeadConnection, atMs = this.world.nowMs): void {
    if (dead.isReplaced) return
    const { node, closing } = dead
    dead.isReplaced = true
    dead.noticedAtMs ??= atMs
    if (closing?.closedAtMs === undefined || this.hasActed(node, closing.closedAtMs)) return
    closing.wasAwaited = atMs >= closing.closedAtMs && atMs <= closing.closedAtMs + RECONNECT_MS
    if (closing.wasAwaited) dead.noticedAtMs = closing.closedAtMs
  }

  private hasActed({ id }: SimulatedNode, sinceMs: Millis): boolean {
    return (this.state.processes.get(id)?.begun.at(-1)?.startMs ?? -Infinity) >= sinceMs
  }

  private listAwaited(): readonly DeadConnection[] {
    // A process that has ended waits for nothing.
    const isCurrent = ({ node, incarnation }: DeadConnection): boolean => node.up && node.incarnation === incarnation
    return [...this.dead.values()].filter(
      (one) => one.waitsFromMs !== undefined && !one.socket.isBeacon && isCurrent(one),
    )
  }

  private isLate({ node, waitsFromMs, noticedAtMs = this.world.nowMs }: DeadConnection): boolean {
    const pauses = this.pauses.filter((pause) => pause.node === node.id && pause.atMs < noticedAtMs)
    const resumedAtMs = pauses.map(({ atMs, forMs }) => Math.min(noticedAtMs, atMs + forMs))
    return noticedAtMs - Math.max(waitsFromMs!, ...resumedAtMs) > this.maxSilenceMs
  }
}
