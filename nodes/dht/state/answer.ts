import type { Answer } from '../messages/requests.ts'
import type { Asker, DhtContext } from './state.ts'

/** Sends a response to the client, or to the node that forwarded its request. */
export function answerTo(ctx: DhtContext, { node, id, isForwarded }: Asker, answer: Answer): void {
  if (isForwarded) ctx.send(node, { type: 'Forwarded', id, answer })
  else ctx.send(node, { type: 'Answer', id, answer })
}
