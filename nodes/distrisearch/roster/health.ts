import { replicaCount, stretchesOf } from '../../dht/state/item-index.ts'
import { sumOf } from '../../merkle/tree.ts'
import { ownersFrom } from '../../ring/ring.ts'
import { FILE_KEY_PREFIX } from '../files/version.ts'
import type { NodeHealth } from '../messages/requests.ts'
import { isIndexed } from '../state/indexing.ts'
import type { SearchNode } from '../state/search-node.ts'
import { ownHolding } from './holdings.ts'
import { statusOf } from './status.ts'

export function healthOf(node: SearchNode): NodeHealth {
  const { files, bytes } = ownHolding(node)
  return { problem: problemOf(node), files, bytes, filesLackingCopies: filesLackingCopies(node) }
}

function problemOf(node: SearchNode): string | null {
  const { standing, inForce } = node.state.storage
  if (standing === 'leaving' || standing === 'removed') return 'the node is leaving the ring'
  if (standing !== 'member') return 'the node has not joined a ring yet'
  // Until the ring settles, this node cannot serve requests, and stopping another member would block it.
  if (inForce.length === 0) return 'the ring membership has not reached all nodes yet'
  // Without a quorum the node cannot catch up. It serves what it has, and its searches are marked incomplete.
  const { catchUp } = node.state
  if (!catchUp.isDone && catchUp.hasQuorum) return 'the node is fetching the writes it missed'
  return isIndexed(node) ? null : 'the node is still indexing its files'
}

/** Counts under-replicated files. Each is counted only by its first live replica. */
function filesLackingCopies(node: SearchNode): number {
  const { catalog, storage } = node.state
  const { history, identity } = storage
  const replicas = replicaCount(storage, FILE_KEY_PREFIX)
  const members = Array.from(history.members.values())
  const up = new Set(members.filter(({ uri }) => statusOf(node, uri) !== 'DOWN').map(({ id }) => id))
  if (up.size === members.length && members.length >= replicas) return 0
  let lacking = 0
  for (const { token, span } of stretchesOf(history.ring)) {
    const keepers = ownersFrom(history.ring, token, replicas).filter((owner) => up.has(owner))
    if (keepers.length < replicas && keepers[0] === identity.id) lacking += sumOf(catalog.tree, [span]).count
  }
  return lacking
}
