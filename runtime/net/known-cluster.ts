import type { NodeId } from '../../sim/machine/machine.ts'
import type { ClusterGate, ClusterLabel } from './cluster-label.ts'

/** The HTTP header in which a client names the cluster that it expects, and a node names its own. */
export const CLUSTER_HEADER = 'petrel-cluster'

/** The cluster that a client expects, and the nodes that turned out to belong to another. */
export class KnownCluster implements ClusterGate {
  /** Nodes answer a `new` label with their own and never adopt it, so the client decides and changes no node. */
  readonly label: ClusterLabel
  /** The cluster id of each refused node. Null if the node could not prove that it has the cluster's key. */
  readonly foreign = new Map<NodeId, string | null>()
  /** False as long as no request can have reached a node. */
  hasAdmitted = false
  private readonly listeners: (() => void)[] = []

  constructor(id: string) {
    this.label = { id, status: 'new' }
  }

  admits(from: NodeId, theirs: ClusterLabel | undefined): boolean {
    return this.admitsId(from, theirs?.status === 'new' ? undefined : theirs?.id)
  }

  /** A node without an id is admitted: it has yet to learn the id from its peers. */
  admitsId(from: NodeId, id: string | null | undefined): boolean {
    if (id === undefined || id === this.label.id) {
      this.foreign.delete(from)
      this.hasAdmitted = true
      return true
    }
    this.foreign.set(from, id)
    for (const listener of this.listeners) listener()
    return false
  }

  /** Resolves if all these nodes belong to another cluster, and no other node has been reached. */
  refusesAll(nodes: readonly NodeId[]): Promise<void> {
    return new Promise((resolve) => {
      this.listeners.push(() => {
        if (!this.hasAdmitted && nodes.every((node) => this.foreign.has(node))) resolve()
      })
    })
  }
}
