import type { Address, NodeId } from '../../../sim/machine/machine.ts'

/**
 * What may be asked of a cluster itself, one server at a time (dissertation, chapter 4 and section 3.10). Each can be
 * asked again without harm, so that no session is needed.
 */
export type ClusterChange = {
  readonly action: 'add server' | 'remove server' | 'transfer leadership'
  readonly server: NodeId
  /** Where a server that is added is reached, if the others don't know it. */
  readonly address?: Address
}

export const CLUSTER_ACTIONS: readonly ClusterChange['action'][] = [
  'add server',
  'remove server',
  'transfer leadership',
]

/** Tells it from a command of the state machine, which must have no such action. */
export function isClusterChange(input: object): input is ClusterChange {
  const { action } = input as Partial<ClusterChange>
  return action === 'add server' || action === 'remove server' || action === 'transfer leadership'
}
