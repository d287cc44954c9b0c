import type { NodeView } from '../../../checks/property.ts'
import type { RaftState } from '../state/state.ts'

/** Returns a node's Raft state, or undefined if it is down or is not a server. */
export function serverState(node: NodeView): RaftState | undefined {
  return node.role === 'server' ? (node.state as RaftState | undefined) : undefined
}
