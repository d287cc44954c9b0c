import type { NodeId } from '../machine/machine.ts'

/**
 * The nodes that one process knows, and where they are. Peers are configured or introduced. Any other sender is an
 * outsider, whose place is known only from its datagrams. Each start begins with a new object, so a restart forgets
 * introductions and outsiders.
 */
export class Acquaintances<Place> {
  private readonly peers = new Map<NodeId, Place>()
  /** Least recently heard first. */
  private readonly outsiders = new Map<NodeId, Place>()
  private readonly maxOutsiders: number

  constructor(maxOutsiders: number) {
    this.maxOutsiders = maxOutsiders
  }

  /** Adds a peer, or moves it. An introduction without a place has no effect. */
  introduce(id: NodeId, place: Place | undefined): void {
    if (place === undefined) return
    this.peers.set(id, place)
    this.outsiders.delete(id)
  }

  /** Only a peer is dialled. An outsider must open its own stream, and open it again when it breaks. */
  placeOfPeer(id: NodeId): Place | undefined {
    return this.peers.get(id)
  }

  /** Where a datagram for this node goes. */
  placeOf(id: NodeId): Place | undefined {
    return this.peers.get(id) ?? this.outsiders.get(id)
  }

  /** Remembers where an outsider's datagram came from, and forgets the least recent outsider at the limit. */
  learn(id: NodeId, place: Place): void {
    this.outsiders.delete(id)
    this.outsiders.set(id, place)
    if (this.outsiders.size <= this.maxOutsiders) return
    const [oldest] = this.outsiders.keys()
    this.outsiders.delete(oldest!)
  }
}
