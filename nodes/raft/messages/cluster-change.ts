import type { Address, NodeId } from '../../../sim/machine/machine.ts'

/**
 * An administrative request that affects one server (dissertation, chapter 4 and section 3.10). All are idempotent, so
 * they need no session.
 */
export type ClusterChange = {
  readonly action: 'add server' | 'remove server' | 'transfer leadership'
  readonly server: NodeId
  /** The address of the server to add, if the others do not know it. */
  readonly address?: Address
}

export const CLUSTER_ACTIONS: readonly ClusterChange['action'][] = [
  'add server',
  'remove server',
  'transfer leadership',
]

/** Distinguishes cluster changes from state machine commands, which must not use these `action` values. */
export function isClusterChange(input: object): input is ClusterChange {
  const { action } = input as Partial<ClusterChange>
  return action === 'add server' || action === 'remove server' || action === 'transfer leadership'
}
