import type { AnyMachine, Context, NodeId, PlainData } from '../../../sim/machine/machine.ts'
import type { Body } from '../messages.ts'

/** A response body without `in_reply_to`. */
export type Answer = { readonly type: string; readonly [field: string]: PlainData }

/** Creates a request-response service. As in Maelstrom, unknown requests get no response. */
export function service<State>(
  start: () => State,
  answer: (state: State, request: Body, from: NodeId, ctx: Context<Body>) => Answer | undefined,
): AnyMachine {
  return {
    start,
    onMessage: (state: State, ctx: Context<Body>, sender: NodeId, request: Body) => {
      const from = request.$src ?? sender
      const response = answer(state, request, from, ctx)
      if (response === undefined) return
      const { msg_id: requestId } = request
      ctx.send(from, { ...response, ...(requestId === undefined ? {} : { in_reply_to: requestId }) })
    },
  }
}
