import type { NodeView } from '../../../checks/property.ts'
import type { ClientState } from '../client/state.ts'
import type { GatewayState } from '../gateway/state.ts'
import type { WorkerState } from '../worker/state.ts'

/** Returns a node's state if it is a live worker. Node types are recognized by their fields. */
export function workerState({ state }: NodeView): WorkerState | undefined {
  return hasField(state, 'giving') ? (state as WorkerState) : undefined
}

export function gatewayState({ state }: NodeView): GatewayState | undefined {
  return hasField(state, 'served') ? (state as GatewayState) : undefined
}

export function clientState({ state }: NodeView): ClientState | undefined {
  return hasField(state, 'results') ? (state as ClientState) : undefined
}

function hasField(state: unknown, field: string): boolean {
  return typeof state === 'object' && state !== null && field in state
}
