import type { AnyMachine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { type ClientOperation, workloadClient } from '../workload-client.ts'
import type { Message, Posting } from './messages.ts'

/** The input of an operation, as plain data. */
export type Transfer = { readonly postings: readonly (Posting & Readonly<Record<string, string | number>>)[] }

/** A client that sends transfers to a coordinator. */
export function transferringClient(
  coordinator: NodeId,
  operations: readonly ClientOperation[],
  timeoutMs: Millis,
  untilMs: Millis = Infinity,
): AnyMachine {
  return workloadClient<Message, Transfer>({
    operations,
    servers: [coordinator],
    request: ({ id, input }) => ({ type: 'Transfer', id, postings: input.postings }),
    reply: (message) =>
      message.type === 'Transferred'
        ? { operation: message.id, outcome: message.committed ? 'ok' : 'fail' }
        : undefined,
    timeoutMs,
    untilMs,
  })
}
