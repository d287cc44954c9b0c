import type { NodeView } from '../../../checks/property.ts'
import type { BrokerState } from '../state/state.ts'
import type { ProducerState } from '../trial/producer.ts'
import type { WorkerState } from '../trial/worker.ts'

export const BROKER_ROLE = 'broker'
export const WORKER_ROLE = 'worker'

/** Returns a node's broker state, or undefined if it is down or has another role. */
export function brokerState(node: NodeView): BrokerState | undefined {
  return node.role === BROKER_ROLE ? (node.state as BrokerState | undefined) : undefined
}

export function workerState(node: NodeView): WorkerState | undefined {
  return node.role === WORKER_ROLE ? (node.state as WorkerState | undefined) : undefined
}

export function producerState(node: NodeView): ProducerState | undefined {
  return node.role === 'client' ? (node.state as ProducerState | undefined) : undefined
}
