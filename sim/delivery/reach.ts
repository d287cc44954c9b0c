import type { Address, NodeId } from '../machine/machine.ts'
import type { NodeSpec, SimulatedNode } from '../node/node.ts'
import { type Carrier, isFromPlace } from '../sockets/acceptance.ts'
import { Acquaintances } from '../sockets/acquaintances.ts'
import type { Deployment } from '../sockets/deployment.ts'

/** Where a node believes another to be. `right` stands for an address that is configured, derived or observed. */
type Place = Address | 'right'

interface ReachHost {
  readonly nodes: readonly SimulatedNode[]
}

/** Who knows whom, and where, as the address books of real nodes would have it. */
export class Reach {
  private readonly host: ReachHost
  private readonly deployment: Deployment
  private readonly maxOutsiders: number
  /** What each process has learned since its start, by node index. */
  private readonly learned: (Acquaintances<Place> | undefined)[] = []
  /** Whether a node is configured with another, by their indexes. Each message asks this several times. */
  private readonly configured: boolean[][] = []

  constructor(host: ReachHost, deployment: Deployment, maxOutsiders: number) {
    this.host = host
    this.deployment = deployment
    this.maxOutsiders = maxOutsiders
  }

  started(node: SimulatedNode): void {
    this.learned[node.index] = undefined
  }

  introduce(node: SimulatedNode, peer: NodeId, address: Address | undefined): void {
    const derived = this.deployment.namesAreAddresses === true ? 'right' : undefined
    this.learnedBy(node).introduce(peer, address ?? derived)
  }

  /** Call when a node accepts a datagram from an outsider. */
  learn(node: SimulatedNode, outsider: SimulatedNode): void {
    this.learnedBy(node).learn(outsider.id, 'right')
  }

  hasIntroduced(node: SimulatedNode, other: SimulatedNode): boolean {
    return this.learned[node.index]?.placeOfPeer(other.id) !== undefined
  }

  isPeer(node: SimulatedNode, other: SimulatedNode): boolean {
    return this.placeOfPeer(node, other) !== undefined
  }

  /** The node that a datagram for `other` reaches. Undefined if it has no address, or nobody listens there. */
  findReceiver(node: SimulatedNode, other: SimulatedNode): SimulatedNode | undefined {
    const place = this.placeOfPeer(node, other) ?? this.learned[node.index]?.placeOf(other.id)
    if (place === undefined) return undefined
    if (isAt(other, place, 'datagram')) return other
    return this.host.nodes.find((one) => one.spec.address !== undefined && isAt(one, place, 'datagram'))
  }

  /** Whether a node believes a sender's name. With TLS a certificate proves it, and otherwise a peer's address does. */
  believes(node: SimulatedNode, sender: SimulatedNode, carrier: Carrier): boolean {
    const place = this.learned[node.index]?.placeOfPeer(sender.id)
    return place === undefined || this.deployment.tls === true || isAt(sender, place, carrier)
  }

  /** Whether a connection that this node opens would reach the other, and be accepted. */
  canDial(node: SimulatedNode, other: SimulatedNode): boolean {
    return this.isPeer(node, other) && this.findReceiver(node, other) === other && this.believes(other, node, 'stream')
  }

  private placeOfPeer(node: SimulatedNode, other: SimulatedNode): Place | undefined {
    const introduced = this.learned[node.index]?.placeOfPeer(other.id)
    return introduced ?? (this.isConfigured(node, other) ? 'right' : undefined)
  }

  private isConfigured(node: SimulatedNode, other: SimulatedNode): boolean {
    // Saved state does not say whom a process had introduced or heard from.
    if (node === other || node.spec.past !== undefined || other.spec.past !== undefined) return true
    const ofNode = (this.configured[node.index] ??= [])
    return (ofNode[other.index] ??= isConfiguredPeer(node.spec, other.spec, this.deployment))
  }

  private learnedBy(node: SimulatedNode): Acquaintances<Place> {
    return (this.learned[node.index] ??= new Acquaintances(this.maxOutsiders))
  }
}

/** Whether `other` is in the node's `peers` option. That defaults to all but the clients, as under `petrel up`. */
export function isConfiguredPeer({ peers }: NodeSpec, other: NodeSpec, { clientsArePeers }: Deployment): boolean {
  return peers?.includes(other.id) ?? (other.role !== 'client' || clientsArePeers === true)
}

/** A node without a declared address is wherever it is said to be. */
function isAt({ spec }: SimulatedNode, place: Place, carrier: Carrier): boolean {
  return place === 'right' || spec.address === undefined || isFromPlace(place, spec.address, carrier)
}
