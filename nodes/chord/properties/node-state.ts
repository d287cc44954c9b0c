import type { NodeView } from '../../../checks/property.ts'
import type { ChordState } from '../state/state.ts'

/** The role of Chord nodes in a scenario. */
export const NODE_ROLE = 'node'

/** Returns a node's Chord state, or undefined if it is down or has another role. */
export function nodeState(node: NodeView): ChordState | undefined {
  return node.role === NODE_ROLE ? (node.state as ChordState | undefined) : undefined
}
