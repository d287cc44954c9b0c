import type { ClusterView, NodeView } from '../../../checks/property.ts'
import type { MonitorState, Tallies } from '../state/monitor.ts'
import type { ComputerState } from '../trial/computer.ts'

export const COMPUTER_ROLE = 'computer'

/** Returns a simulated host's state, or undefined if the node is down or has another role. */
export function computerState(node: NodeView): ComputerState | undefined {
  return node.role === COMPUTER_ROLE ? (node.state as ComputerState | undefined) : undefined
}

/** Returns a unique id for the current start of a host's process. */
export function lifeOf(node: NodeView): string {
  return `${node.incarnation}/${computerState(node)?.starts}`
}

/** Returns the state of the monitor running on a host, if any. */
export function monitorState(node: NodeView): MonitorState | undefined {
  const state = computerState(node)?.process?.state
  return state !== undefined && typeof state === 'object' && 'standing' in (state as object)
    ? (state as unknown as MonitorState)
    : undefined
}

export function leadersIn(view: ClusterView): readonly string[] {
  return view.nodes.filter((node) => monitorState(node)?.standing === 'leading').map(({ id }) => id)
}

/** Restarts of a node since it was last stable, summed here rather than by the code under test. */
export function recentRestarts(tallies: Tallies, node: string): number {
  let restarts = 0
  for (const tally of tallies.values()) if (tally.node === node) restarts += tally.revivals - tally.settled
  return restarts
}
