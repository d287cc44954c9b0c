/** Each slot of a worker claims a job, calls the provider, extends the lease meanwhile, and reports the result. */
import type { Context, Fetching, Machine, NodeSetup } from 'petrel'
import type { Proposing } from 'petrel/systems'
import { type Answer, type Command, type Lease, MAX_TEXT_LENGTH } from './queue.ts'

/** A hint from the queue that a job is due. Workers also poll, so it may be lost. */
export type Wake = { readonly type: 'wake' }

type Message = Proposing<Command, Answer> | Fetching<Lease> | Wake
type Timer = 'poll' | { readonly type: 'extend'; readonly lease: Lease }
type State = { busySlots: number; isStopping: boolean }
type Ctx = Context<Message, Timer>
type Setup = NodeSetup<{ readonly slots: number; readonly leaseMs: number; readonly pollMs: number }>

export function worker({ parameters: { slots, leaseMs, pollMs }, bug }: Setup): Machine<State, Message, Timer> {
  function claim(state: State, ctx: Ctx): void {
    if (state.isStopping || state.busySlots === slots) return
    state.busySlots++
    propose(ctx, { action: 'claim', leaseMs })
  }

  function charge(ctx: Ctx, lease: Lease, payload: string): void {
    // An attempt can take effect and still fail, so every attempt of a job has the same key.
    const key = bug === 'key-per-attempt' ? `${lease.job}/${lease.token}` : lease.job
    const headers = { 'idempotency-key': encodeURIComponent(key) }
    const body = JSON.stringify({ job: lease.job, payload })
    ctx.send('provider', { type: 'fetch', request: { method: 'POST', path: '/charges', headers, body }, tag: lease })
    ctx.setTimer({ type: 'extend', lease }, leaseMs / 3)
  }

  function report(ctx: Ctx, fetched: Extract<Message, { type: 'fetched' }>): void {
    const lease = fetched.tag
    ctx.cancelTimer({ type: 'extend', lease })
    const isCharged = fetched.outcome === 'ok' && fetched.answer.status === 200
    const isDone = isCharged || (bug === 'unknown-is-done' && fetched.outcome === 'unknown')
    const words = fetched.outcome === 'ok' ? `${fetched.answer.status} ${fetched.answer.body}` : fetched.reason
    const result = `lease ${lease.token}: ${words.trim()}`.slice(0, MAX_TEXT_LENGTH)
    propose(ctx, { action: isDone ? 'complete' : 'fail', lease, result })
  }

  return {
    start: (ctx) => {
      ctx.setTimer('poll', [0, pollMs])
      return { busySlots: 0, isStopping: false }
    },
    onTimer: (state, ctx, timer) => {
      if (timer === 'poll') claim(state, ctx)
      else propose(ctx, { action: 'extend', lease: timer.lease, leaseMs })
      ctx.setTimer(timer, timer === 'poll' ? pollMs : leaseMs / 3)
    },
    onMessage: (state, ctx, _from, message) => {
      if (message.type === 'wake') return claim(state, ctx)
      if (message.type === 'fetched') return report(ctx, message)
      if (message.type !== 'proposed' || message.command.action === 'extend') return
      if (message.outcome === 'ok' && message.answer.status === 'claimed') {
        charge(ctx, message.answer.lease, message.answer.payload)
        return claim(state, ctx)
      }
      const isReport = message.command.action !== 'claim'
      const mayBeLost = message.outcome === 'failed' || message.outcome === 'unknown'
      if (isReport && mayBeLost) return propose(ctx, message.command)
      state.busySlots--
      if (isReport) claim(state, ctx)
      exitIfDrained(state, ctx)
    },
    onStop: (state, ctx) => {
      state.isStopping = true
      exitIfDrained(state, ctx)
    },
  }
}

function propose(ctx: Ctx, command: Command): void {
  ctx.send('queue', { type: 'propose', command })
}

function exitIfDrained(state: State, ctx: Ctx): void {
  if (state.isStopping && state.busySlots === 0) ctx.exit('drained')
}
