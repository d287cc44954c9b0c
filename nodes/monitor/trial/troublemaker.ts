import type { ClientContext, ClientMachine, Millis } from '../../../sim/machine/machine.ts'
import type { TrialMessage, TroubleInput } from './messages.ts'

export interface TroubleOperation {
  readonly id: number
  readonly atMs: Millis
  readonly input: TroubleInput
}

interface State {
  /** The index of the current or next operation. */
  at: number
  /** The workload time at which this incarnation's clock started. */
  readonly offsetMs: Millis
}

type Timer = 'next' | 'timeout'

/** A client that injects and repairs process faults, one at a time. */
export function troublemaker(
  operations: readonly TroubleOperation[],
  timeoutMs: Millis,
): ClientMachine<State, TrialMessage, Timer> {
  const awaitNext = (state: State, ctx: ClientContext<TrialMessage, Timer>): void => {
    const next = operations[state.at]
    if (next !== undefined) ctx.setTimer('next', Math.max(0, next.atMs - state.offsetMs - ctx.now))
  }
  return {
    start: (ctx) => {
      const at = operations.filter(({ id }) => ctx.history.begun(id)).length
      const state = { at, offsetMs: at === 0 ? 0 : (operations[at]?.atMs ?? 0) }
      awaitNext(state, ctx)
      return state
    },
    onMessage: (state, ctx, _from, message) => {
      if (message.type !== 'Befallen' || message.id !== operations[state.at]?.id) return
      ctx.history.ok(message.id, null)
      ctx.cancelTimer('timeout')
      state.at++
      awaitNext(state, ctx)
    },
    onTimer: (state, ctx, timer) => {
      const { id, input } = operations[state.at]!
      if (timer === 'next') {
        ctx.history.invoke(id, input)
        ctx.send(input.node, { type: 'Befall', id, trouble: input.action })
        ctx.setTimer('timeout', timeoutMs)
        return
      }
      ctx.history.info(id, 'no answer in time')
      state.at++
      awaitNext(state, ctx)
    },
  }
}
