import type { ClusterView } from '../../../checks/property.ts'
import { isFullyHealed } from '../../failure-detection/ground-truth.ts'
import { LEFT_RING } from '../membership/join-and-leave.ts'

/** Whether no lasting damage excuses the ring. A node that has left is no damage, because it has handed over its keys. */
export function isRingHealed({ truth, nodes }: Pick<ClusterView, 'nodes' | 'truth'>): boolean {
  return isFullyHealed({ truth, nodes: nodes.filter(({ exitReason }) => exitReason !== LEFT_RING) })
}
