import { always, type AnyMachine, type Context, type Property, type Tagged } from 'petrel'
import type { Status } from './nodes.ts'

/** Two rules of the handout whose violation only slows elections down, so that no other property would notice it. */

const MAX_EQUAL_TIMEOUTS = 15

interface Observed {
  readonly status: Status
  brokenRule?: string
}

/** Responses whose `term` field is their sender's term. Requests are exempt, since a live leader may ignore candidates. */
const responses = new WeakSet<object>()

/** Wraps a server from `observeServer`. */
export function watchElectionRules(server: AnyMachine): AnyMachine {
  let handling: { readonly from: string; readonly term: number } | undefined
  let ctx: Parameters<AnyMachine['start']>[0]
  let last = { atMs: 0, timeoutMs: 0, repeats: 0 }
  return {
    start: (outer) => {
      const send: Context<Tagged & { term?: unknown }>['send'] = (to, message) => {
        if (to === handling?.from && message.term === handling.term) responses.add(message)
        outer.send(to, message)
      }
      ctx = new Proxy(outer, { get: (target, name) => (name === 'send' ? send : Reflect.get(target, name)) })
      return server.start(ctx)
    },
    onMessage: (state: Observed, _ctx, from, message) => {
      handling = { from, term: state.status.term }
      server.onMessage(state, ctx, from, message)
      handling = undefined
      const { role, term } = state.status
      if (role === 'leader' && message.term > term && responses.has(message))
        state.brokenRule = `stayed leader of term ${term} after a response from term ${message.term}`
    },
    onTimer: (state: Observed, _ctx, timer) => {
      const before = state.status.term
      server.onTimer!(state, ctx, timer)
      const timeoutMs = Math.round(ctx.now - last.atMs)
      // Any other timer resets the count, because a design that polls its deadline rounds its timeouts.
      const isRepeat = state.status.term > before && timeoutMs === last.timeoutMs
      last = { atMs: ctx.now, timeoutMs, repeats: isRepeat ? last.repeats + 1 : 0 }
      if (last.repeats >= MAX_EQUAL_TIMEOUTS)
        state.brokenRule = `used a timeout of ${timeoutMs} ms for ${last.repeats} elections in a row`
    },
  }
}

export const electionRules: Property = always('election rules', (_view, _memory, { id, state }) => {
  const broken = (state as Observed | undefined)?.brokenRule
  return broken && `${id} ${broken}`
})
