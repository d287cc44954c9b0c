import type { Machine, Millis, NodeId } from '../../sim/machine/machine.ts'
import type { Heartbeat } from './messages.ts'

interface HeartState {
  beats: number
}

/** A node that sends periodic heartbeats. */
export function heart(watcher: NodeId, everyMs: Millis): Machine<HeartState, Heartbeat, 'beat'> {
  return {
    start: (ctx) => {
      ctx.setTimer('beat', everyMs)
      return { beats: 0 }
    },
    onMessage: () => {},
    onTimer: (state, ctx) => {
      ctx.send(watcher, { type: 'Heartbeat', number: ++state.beats })
      ctx.setTimer('beat', everyMs)
    },
  }
}
