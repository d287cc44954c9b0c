import type { ClusterView, NodeView } from '../../../checks/property.ts'
import { mix } from '../../../sim/encoding/hash.ts'
import { serverState } from './server-state.ts'
import { lastIndex, lastTerm } from '../state/log.ts'
import type { RaftState } from '../state/state.ts'

/** Two indices count as near if they differ by at most this much. */
const NEAR = 3

/**
 * Hashes the cluster state for coverage-guided search: how one server compares with each other server in role, term,
 * log and commit index, and how many servers have each role. Names and absolute numbers are omitted, so equivalent
 * situations hash equally across runs.
 */
export function raftAbstraction(view: ClusterView, node: NodeView): readonly number[] {
  const own = serverState(node)
  if (own === undefined) return []
  const hashes: number[] = []
  let [leaders, candidates, down] = [0, 0, 0]
  for (const other of view.nodes) {
    if (other.role !== 'server') continue
    const state = serverState(other)
    if (state === undefined) down++
    else {
      if (state.role === 'leader') leaders++
      else if (state.role !== 'follower') candidates++
      if (other !== node) hashes.push(relation(own, state))
    }
  }
  hashes.push(mix(mix(mix(1, leaders), candidates), down))
  return hashes
}

function relation(one: RaftState, other: RaftState): number {
  let hash = mix(2, one.role.length * 16 + other.role.length)
  hash = mix(hash, Math.sign(one.term - other.term))
  hash = mix(hash, Math.sign(lastTerm(one.log) - lastTerm(other.log)))
  hash = mix(hash, distance(lastIndex(one.log), lastIndex(other.log)))
  hash = mix(hash, Math.sign(one.commitIndex - other.commitIndex))
  return mix(hash, distance(one.commitIndex, lastIndex(other.log)))
}

/** Returns −2, −1, 0, 1 or 2 for far behind, behind, equal, ahead or far ahead. */
function distance(one: number, other: number): number {
  const gap = one - other
  return Math.sign(gap) * (Math.abs(gap) > NEAR ? 2 : 1)
}
