import type { AnyMachine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { type ClientOperation, workloadClient } from '../workload-client.ts'
import type { Message } from './messages.ts'

/** A client that sends requests to the front end and does not retry after a timeout. */
export function impatientClient(
  frontEnd: NodeId,
  operations: readonly ClientOperation[],
  timeoutMs: Millis,
): AnyMachine {
  return workloadClient<Message>({
    operations,
    servers: [frontEnd],
    request: ({ id }) => ({ type: 'Request', id }),
    reply: (message) =>
      message.type === 'Response' ? { operation: message.id, outcome: message.isServed ? 'ok' : 'fail' } : undefined,
    timeoutMs,
  })
}
