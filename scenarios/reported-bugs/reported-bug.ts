import type { BugDescription } from '../../nodes/planted-bug.ts'
import type { Context, Machine, NodeId, Tagged } from '../../sim/machine/machine.ts'

/** One event of a machine, which a bug may handle in its place. */
export interface InterceptedEvent<State, Message extends Tagged> {
  readonly state: State
  readonly ctx: Context<Message, never>
  readonly from?: NodeId
  readonly message?: Message
  readonly timer?: unknown
  readonly status?: 'up' | 'down'
  /** Runs the correct handler, optionally with another context or message. */
  readonly handle: (changed?: { readonly ctx?: Context<Message, never>; readonly message?: Message }) => void
}

/** A bug from another project's public report. It wraps a machine, so the deployed code needs no hook for it. */
export interface ReportedBug<State, Message extends Tagged> extends BugDescription {
  /** The address of the report. */
  readonly source: string
  readonly intercept?: (event: InterceptedEvent<State, Message>) => void
  /** Replaces the context in which the machine starts. */
  readonly startContext?: (ctx: Context<Message, never>) => Context<Message, never>
  readonly afterStart?: (state: State) => void
}

/** Wraps a machine in the bug with this id, if it is one of `bugs`. */
export function plantReportedBug<State extends object, Message extends Tagged, Timer extends string | Tagged>(
  machine: Machine<State, Message, Timer>,
  bugs: readonly ReportedBug<State, Message>[],
  id: string | undefined,
): Machine<State, Message, Timer> {
  const bug = bugs.find((one) => one.id === id)
  if (bug === undefined) return machine
  const { startContext, afterStart, intercept = ({ handle }) => handle() } = bug
  return {
    ...machine,
    start: (ctx) => {
      const state = machine.start(startContext?.(ctx) ?? ctx)
      afterStart?.(state)
      return state
    },
    onMessage: (state, ctx, from, message) =>
      intercept({
        state,
        ctx,
        from,
        message,
        handle: (changed) => machine.onMessage(state, changed?.ctx ?? ctx, from, changed?.message ?? message),
      }),
    onTimer: (state, ctx, timer) =>
      intercept({ state, ctx, timer, handle: (changed) => machine.onTimer?.(state, changed?.ctx ?? ctx, timer) }),
    onPeer: (state, ctx, from, status) =>
      intercept({
        state,
        ctx,
        from,
        status,
        handle: (changed) => machine.onPeer?.(state, changed?.ctx ?? ctx, from, status),
      }),
  }
}
