import type { NodeView } from '../../../checks/property.ts'
import type { SearchNodeState } from '../state/state.ts'

/** Returns a node's DistriSearch state, or undefined if it is down or is not a server. */
export function searchState(node: NodeView): SearchNodeState | undefined {
  return node.role === 'server' ? (node.state as SearchNodeState | undefined) : undefined
}
