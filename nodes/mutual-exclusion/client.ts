import type { AnyMachine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { type ClientOperation, workloadClient } from '../workload-client.ts'
import type { Message } from './messages.ts'

/** A client that asks nodes to add its operation ids to the register. */
export function addingClient(
  servers: readonly NodeId[],
  operations: readonly ClientOperation[],
  timeoutMs: Millis,
): AnyMachine {
  return workloadClient<Message>({
    operations,
    servers,
    request: ({ id }) => ({ type: 'Add', id }),
    reply: (message) => (message.type === 'Added' ? { operation: message.id, outcome: 'ok' } : undefined),
    timeoutMs,
  })
}
