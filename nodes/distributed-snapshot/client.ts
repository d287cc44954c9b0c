import type { AnyMachine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { type ClientOperation, workloadClient } from '../workload-client.ts'
import type { Message } from './messages.ts'

/** A client that requests one snapshot per operation. */
export function snapshotClient(
  servers: readonly NodeId[],
  operations: readonly ClientOperation[],
  timeoutMs: Millis,
): AnyMachine {
  return workloadClient<Message>({
    operations,
    servers,
    request: ({ id }) => ({ type: 'TakeSnapshot', snapshot: id }),
    reply: (message) =>
      message.type === 'Snapshot' ? { operation: message.snapshot, outcome: 'ok', output: message.items } : undefined,
    timeoutMs,
  })
}
