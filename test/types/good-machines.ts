import { writeAtomically } from '../../nodes/storage/atomic-file.ts'
import { protocol } from '../../sim/machine/protocol.ts'
import { compose } from '../../sim/machine/compose.ts'
import type { AnyMachine, Context, Machine, PlainData } from '../../sim/machine/machine.ts'
import { request, type Requests, type RequestTimer } from '../../sim/machine/request.ts'
import { counter, unreachable } from './vocabulary.ts'
import type { Client, Message, Silent, Ticking } from './vocabulary.ts'

/** Machines that must compile. */

export const silent: Silent = {
  start: () => counter(),
  onMessage: (state, ctx, from, message) => {
    if (message.type === 'ping') ctx.send(from, { type: 'pong' })
    else state.count += 1
  },
}

export const ticking: Ticking = {
  start: (ctx) => {
    ctx.setTimer('tick', [150, 300])
    ctx.setTimer({ type: 'retry', request: 7 }, 20)
    return counter()
  },
  onMessage: (state, _ctx, _from, message) => {
    switch (message.type) {
      case 'ping':
        state.count += message.count
        return
      case 'pong':
        return
      default:
        unreachable(message)
    }
  },
  onTimer: (state, ctx, timer) => {
    if (timer === 'tick') state.count += 1
    else ctx.cancelTimer({ type: 'retry', request: timer.request })
  },
  onPeer: (state, _ctx, peer, status) => {
    state.leader = status === 'up' ? peer : undefined
  },
}

export const client: Client = {
  start: (ctx) => {
    ctx.history.info(1, 'restarted')
    return counter()
  },
  onMessage: () => undefined,
  onTimer: () => undefined,
}

/** A state that combines the allowed kinds of plain data. */
interface Plentiful {
  readonly list: readonly { readonly id: number }[]
  readonly table: ReadonlyMap<string, readonly [number, bigint]>
  readonly choice: { readonly kind: 'a' } | { readonly kind: 'b'; readonly at: number }
  readonly maybe?: string
}

export const plentiful: Machine<Plentiful, Message> = {
  start: () => ({ list: [{ id: 1 }], table: new Map([['a', [1, 2n]]]), choice: { kind: 'a' } }),
  onMessage: () => undefined,
}

export const erased: readonly AnyMachine[] = [silent, ticking, client, plentiful]

export const messages = protocol<Message>({
  ping: { transport: 'datagram', identity: (message) => message.count },
  pong: { transport: 'stream' },
})

/** State declared as an `interface` is plain data, too. */
interface Ballot {
  readonly term: number
  readonly votes: readonly { readonly from: string }[]
}

export const voter: Machine<Ballot, Message> = {
  start: (ctx) => {
    const ballot: Ballot = { term: 1, votes: [] }
    ctx.note('voted', ballot)
    ctx.note('voted', { ballot })
    writeAtomically(ctx.disk, 'ballot', ballot)
    // @ts-expect-error: a function is not plain data
    ctx.note('voted', () => ballot)
    return ballot
  },
  onMessage: () => {},
}

type Json = string | number | null | Json[] | { [field: string]: Json }

export const holdsJson: Machine<{ payloads: Json[] }, Message> = { start: () => ({ payloads: [] }), onMessage() {} }

interface Jobs {
  readonly byId: Map<string, { readonly payload: Json }>
  readonly notes: PlainData[]
}

export const holdsJobs: Machine<Jobs, Message> = { start: () => ({ byId: new Map(), notes: [] }), onMessage() {} }

type Question = { type: 'ask'; id: number; question: string } | { type: 'answer'; id: number }

export function ask(requests: Requests, ctx: Context<Question, 'tick' | RequestTimer>): void {
  request(requests, ctx, 'n1', (id) => ({ type: 'ask', id, question: '?' }), 100, undefined)
  // @ts-expect-error: the protocol has no such message
  request(requests, ctx, 'n1', (id) => ({ type: 'tell', id }), 100, undefined)
}

export const stopping: Silent = { ...silent, onStop: (state, ctx) => ctx.exit(`counted to ${state.count}`) }

export const composed: AnyMachine = compose({ stopping, ticking })
