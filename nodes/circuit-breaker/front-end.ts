import type { Context, Machine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { type BreakerOptions, type Circuits, mayAsk, noteAnswer, noteFailure, noteRequest } from './circuit-breaker.ts'
import type { Message } from './messages.ts'

export interface FrontEndOptions {
  /** The back ends in order of preference. The next one is tried after a timeout. */
  readonly backEnds: readonly NodeId[]
  /** The timeout for each back end. */
  readonly timeoutMs: Millis
  /** Enables a circuit breaker. Without one, every request tries the first back end first. */
  readonly breaker?: BreakerOptions
}

interface Waiting {
  readonly id: number
  readonly client: NodeId
}

export interface FrontEndState {
  /** The request queue. Only the first request is being processed. */
  readonly line: Waiting[]
  /** The index of the back end that is handling the current request. */
  asked: number
  readonly circuits: Circuits
}

type Ctx = Context<Message, 'timeout'>

const NEVER_OPENS: BreakerOptions = { failures: Infinity, openForMs: 0 }

/**
 * A front end that forwards requests to back ends. It has a single worker, so a slow back end delays every queued
 * request, just as it would with an exhausted worker pool.
 */
export function frontEnd(options: FrontEndOptions): Machine<FrontEndState, Message, 'timeout'> {
  const { backEnds, timeoutMs, breaker = NEVER_OPENS } = options

  /** Queries the first back end from this index on whose circuit allows it. */
  const queryFrom = (state: FrontEndState, ctx: Ctx, firstIndex: number): void => {
    const { line, circuits } = state
    const next = backEnds.findIndex((to, at) => at >= firstIndex && mayAsk(circuits, to, ctx.now, breaker))
    if (next < 0) {
      finish(state, ctx, false)
      return
    }
    const to = backEnds[next]!
    state.asked = next
    noteRequest(circuits, to, ctx.now)
    ctx.send(to, { type: 'Query', id: line[0]!.id })
    ctx.setTimer('timeout', timeoutMs)
  }
  const finish = (state: FrontEndState, ctx: Ctx, isServed: boolean): void => {
    const { id, client } = state.line.shift()!
    ctx.send(client, { type: 'Response', id, isServed })
    if (state.line.length > 0) queryFrom(state, ctx, 0)
  }

  return {
    start: () => ({ line: [], asked: 0, circuits: new Map() }),
    onMessage: (state, ctx, from, message) => {
      const { line, circuits } = state
      if (message.type === 'Request') {
        line.push({ id: message.id, client: from })
        if (line.length === 1) queryFrom(state, ctx, 0)
      } else if (message.type === 'Answer') {
        // Ignore late replies. They do not show that the back end has recovered.
        if (from !== backEnds[state.asked] || message.id !== line[0]?.id) return
        ctx.cancelTimer('timeout')
        if (noteAnswer(circuits, from)) ctx.note('closes the circuit', from)
        finish(state, ctx, true)
      }
    },
    onTimer: (state, ctx) => {
      const late = backEnds[state.asked]!
      if (noteFailure(state.circuits, late, ctx.now, breaker)) ctx.note('opens the circuit', late)
      queryFrom(state, ctx, state.asked + 1)
    },
  }
}
