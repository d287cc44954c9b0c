import type { NodeView } from '../../../checks/property.ts'
import type { DhtState } from '../state/state.ts'

/** Returns a node's DHT state, or undefined if it is down or is not a server. */
export function dhtState(node: NodeView): DhtState | undefined {
  return node.role === 'server' ? (node.state as DhtState | undefined) : undefined
}
