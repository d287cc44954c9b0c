import type { Fault } from '../../sim/faults/faults.ts'
import { effectOnPage, isTabFault } from '../../sim/faults/tab-faults.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { Step } from '../../sim/traffic/step.ts'
import type { TrafficObserver } from '../../sim/traffic/traffic.ts'
import type { World } from '../../sim/world.ts'
import type { RunState } from '../run/process.ts'
import { AFTER_ACTION_MS, type ClientObserver, type ConnectionLog, type Outgoing } from '../run/connection-log.ts'
import { type DeadConnection, describeSilence, isRequest } from './dead-connection.ts'
import type { Finding } from './finding.ts'
import { Reaction } from './reactions.ts'

/** A client that reconnects within this time of a close event was waiting for it. It is a common cap on that delay. */
const RECONNECT_MS = 30_000
/** After this time, Node's `fetch` gives up by itself, whether or not any code waits for it. */
const FETCH_TIMEOUT_MS = 300_000

/**
 * Checks that clients notice a dead connection within `maxSilenceMs`: they close it, or open it or its request again.
 * A request may also be abandoned, so one that hangs is a violation only once its node shows that it was waiting.
 */
export class SilenceWatch implements TrafficObserver, ClientObserver {
  private readonly world: World
  private readonly state: RunState
  private readonly log: ConnectionLog
  private readonly maxSilenceMs: Millis
  private readonly dead = new Map<Outgoing, DeadConnection>()
  /** The faults during which a node cannot notice anything. */
  private readonly pauses: Extract<Fault, { readonly node: string; readonly forMs: Millis }>[] = []
  /** Until then, a node may still repeat a request that `failUnanswered` has ended. */
  private watchesUntilMs = -Infinity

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
    return nowMs < this.watchesUntilMs || this.listAwaited().some((one) => isOpen(one) || mayWaitForClose(one))
  }

  listOverdue(): readonly Finding[] {
    return this.describe(this.listAwaited().filter((one) => this.isLate(one) && this.hasWaited(one)))
  }

  /** Like `listOverdue`, but also has the requests that still hang, although nothing shows that their nodes wait. */
  listCauses(): readonly Finding[] {
    return [...this.listOverdue(), ...this.describe(this.listUnanswered())]
  }

  private describe(connections: readonly DeadConnection[]): readonly Finding[] {
    return connections.map((one) => describeSilence(one, this.maxSilenceMs, this.state.actions.values()))
  }

  /**
   * Ends the requests that still hang, as TCP would in the end, to see whether their nodes react. That may repair a
   * node, so call it after all other checks. Returns whether there was one.
   */
  failUnanswered(): boolean {
    const { world } = this
    const unanswered = this.listUnanswered()
    for (const { node, peer, socket, socketId } of unanswered) {
      // The failure of an earlier request may have ended the process.
      if (!node.up || this.log.socketsOf(node).get(socketId) !== socket) continue
      const event = { kind: 'failed', socket: socketId, error: 'ETIMEDOUT' } as const
      world.kernels.heard(node, peer, event, world.kernels.nextMessage(), 0)
      this.watchesUntilMs = world.nowMs + this.maxSilenceMs
    }
    return this.watchesUntilMs > world.nowMs
  }

  handled(node: NodeId): void {
    for (const { reaction } of this.dead.values()) reaction?.handled(node)
  }

  stepped(step: Step): void {
    for (const { reaction } of this.dead.values()) reaction?.stepped(step)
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
        showsWaiting: false,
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

  ended(node: SimulatedNode, socket: Outgoing, isByClient: boolean): void {
    const dead = this.dead.get(socket)
    if (dead === undefined) return this.noteFailedAttempt(node, socket)
    const { nowMs } = this.world
    if (dead.closing !== undefined) dead.closing.closedAtMs = nowMs
    if (dead.noticedAtMs !== undefined) return
    const hasWaited = dead.waitsFromMs !== undefined && this.hasWaited(dead)
    dead.noticedAtMs = nowMs
    if (dead.waitsFromMs === undefined || !this.isLate(dead)) return
    dead.showsWaiting = hasWaited || (isByClient && nowMs - socket.sinceMs < FETCH_TIMEOUT_MS - AFTER_ACTION_MS)
    if (!dead.showsWaiting) dead.reaction = new Reaction(node, this.state)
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
    // A request that is repeated although no user has asked for it was still needed.
    dead.showsWaiting ||= !this.hasActed(node, atMs - AFTER_ACTION_MS)
    if (closing?.closedAtMs === undefined || this.hasActed(node, closing.closedAtMs)) return
    closing.wasAwaited = atMs >= closing.closedAtMs && atMs <= closing.closedAtMs + RECONNECT_MS
    if (closing.wasAwaited) dead.noticedAtMs = closing.closedAtMs
  }

  private hasWaited(dead: DeadConnection): boolean {
    const { node, socket, noticedAtMs, showsWaiting, reaction } = dead
    if (!isRequest(dead) || showsWaiting || reaction?.hasOccurred === true) return true
    if (noticedAtMs !== undefined) return false
    const process = this.state.processes.get(node.id)
    // A service has no actions or page by which it could show that it waits.
    if (process === undefined || !process.hasStarted) return true
    return (process.runningAction?.startMs ?? Infinity) <= socket.sinceMs
  }

  private hasActed({ id }: SimulatedNode, sinceMs: Millis): boolean {
    return (this.state.processes.get(id)?.begun.at(-1)?.startMs ?? -Infinity) >= sinceMs
  }

  private listUnanswered(): readonly DeadConnection[] {
    return this.listAwaited().filter((one) => one.noticedAtMs === undefined && this.isLate(one))
  }

  private listAwaited(): readonly DeadConnection[] {
    // A process that has ended waits for nothing, unless it has already shown that it did.
    const isCurrent = ({ node, incarnation, reaction }: DeadConnection): boolean =>
      (node.up && node.incarnation === incarnation) || reaction?.hasOccurred === true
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
