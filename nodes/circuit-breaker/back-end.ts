import type { Machine, Millis, NodeId } from '../../sim/machine/machine.ts'
import type { Message } from './messages.ts'

interface Work {
  readonly type: 'work'
  readonly id: number
  readonly askedBy: NodeId
}

export interface BackEndState {
  /** The number of queries received since startup. */
  asked: number
}

/** A back end that replies to each query after `workMs`, with unlimited concurrency. */
export function backEnd(workMs: Millis): Machine<BackEndState, Message, Work> {
  return {
    start: () => ({ asked: 0 }),
    onMessage: (state, ctx, from, message) => {
      if (message.type !== 'Query') return
      state.asked++
      ctx.setTimer({ type: 'work', id: message.id, askedBy: from }, workMs)
    },
    onTimer: (_state, ctx, { id, askedBy }) => ctx.send(askedBy, { type: 'Answer', id }),
  }
}
