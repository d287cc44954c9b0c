/** Decides whether a fault explains an error, from what has happened to the node that threw it. */
import type { Fault } from '../../sim/faults/faults.ts'
import { namedIn } from '../../sim/faults/unknown-nodes.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { Step } from '../../sim/traffic/step.ts'
import type { TrafficObserver } from '../../sim/traffic/traffic.ts'
import type { World } from '../../sim/world.ts'
import { bugBehind, isConnectionFailure, isQueryFailure } from '../../nodejs/client-errors.ts'
import type { ConnectionLog } from './connection-log.ts'

export class FaultReach implements TrafficObserver {
  private readonly world: World
  private readonly log: ConnectionLog
  /** The nodes that each node has sent to or heard from. */
  private readonly contacts = new Map<NodeId, Set<NodeId>>()
  /** The nodes that a fault has hit, or that have found a server not listening. */
  private readonly disturbed = new Set<NodeId>()

  constructor(world: World, log: ConnectionLog) {
    this.world = world
    this.log = log
    world.traffic!.observers.push(this)
  }

  stepped({ type, node, peer }: Step): void {
    if (peer === undefined) return
    this.contactsOf(node.id).add(peer.id)
    this.contactsOf(peer.id).add(node.id)
    if (type === 'connect' && !this.world.kernels.connections.isListening(peer)) this.disturbed.add(node.id)
  }

  faultBegan(fault: Fault): void {
    const named = namedIn(fault)
    // A fault of links that omits a side affects all nodes on that side.
    const isGeneral = !('node' in fault) && fault.kind !== 'partition' && !('from' in fault && 'to' in fault)
    for (const id of isGeneral ? this.world.nodes.map((node) => node.id) : named) this.disturbed.add(id)
  }

  /**
   * Whether a fault explains an error of work that began at `sinceMs`. One must have reached the node. The error must
   * then be a connection's own, or else follow directly on a request or a connection that has failed.
   */
  explains(error: unknown, id: NodeId, sinceMs: Millis): boolean {
    // Messages and responses arrive whole or fail, so invalid JSON is never the network's doing.
    if (bugBehind(error) !== undefined || (error as Error | undefined)?.name === 'SyntaxError') return false
    return this.hasReached(id) && (isConnectionFailure(error) || this.log.hasFailedSince(id, sinceMs))
  }

  /** Libraries wrap the errors of storage, so what counts is that the storage has failed during the work. */
  explainsByStorage(error: unknown, failedAtMs: Millis, sinceMs: Millis): boolean {
    return failedAtMs >= sinceMs && bugBehind(error) === undefined
  }

  /**
   * After a fault, a page may show something late or not at all. The user has then waited in vain, which Testing Library
   * reports with an error of its own. An element that stays missing fails the check that actions succeed again.
   */
  explainsMissingElement(error: unknown, id: NodeId): boolean {
    return isQueryFailure(error) && this.hasReached(id)
  }

  /** A fault spreads along connections and within a browser. Its effects may last, as an open circuit breaker does. */
  hasReached(id: NodeId): boolean {
    const { world } = this
    // The network loses and duplicates datagrams without a planned fault.
    if (world.effects.has('loss') || world.effects.has('duplication')) return true
    const connected = new Set([id])
    for (const member of connected) {
      if (this.disturbed.has(member) || this.log.hasLostRaceWithClose(member)) return true
      const { browser } = world.node(member).spec
      for (const other of this.contactsOf(member)) connected.add(other)
      for (const { spec } of browser === undefined ? [] : world.nodes)
        if (spec.browser === browser) connected.add(spec.id)
    }
    return false
  }

  private contactsOf(id: NodeId): Set<NodeId> {
    let contacts = this.contacts.get(id)
    if (contacts === undefined) this.contacts.set(id, (contacts = new Set()))
    return contacts
  }
}
