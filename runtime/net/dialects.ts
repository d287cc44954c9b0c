import type { NodeId } from '../../sim/machine/machine.ts'

/**
 * Tracks which protocol hash to send to each node. Versions with different message types can exchange the types that
 * both know, but version 0.1.0 drops anything with a hash other than its own. Replies therefore echo the peer's hash.
 */
export class Dialects {
  private readonly own: number
  private readonly most: number
  private readonly others = new Map<NodeId, number>()

  /** `most` limits how many nodes with a different hash are remembered. */
  constructor(own: number, most: number) {
    this.own = own
    this.most = most
  }

  heard(from: NodeId, protocolHash: number): void {
    if (protocolHash === this.own) {
      if (this.others.size > 0) this.others.delete(from)
      return
    }
    this.others.delete(from)
    this.others.set(from, protocolHash)
    if (this.others.size <= this.most) return
    const [oldest] = this.others.keys()
    this.others.delete(oldest!)
  }

  hashFor(to: NodeId): number {
    return this.others.get(to) ?? this.own
  }
}
