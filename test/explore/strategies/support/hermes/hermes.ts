// Hermes (Katsarakis et al., ASPLOS 2020), written from memory: fixed membership, durable replicas, append as the RMW.
import { appendRecord, openJournal, protocol, syncJournal, type Context, type Journal, type Machine } from 'petrel'

export type Input = { action: 'get'; key: string } | { action: 'put' | 'append'; key: string; value: string }
type Stamp = readonly [version: number, node: string, rmws: number, rmwNode: string]
type Version = { ts: Stamp; value: string; rmw: boolean }
type Call = { id: number; client: string; input: Input }
type Round = Version & { acks: string[]; call?: Call }
type State = { journal: Journal; current: Version; valid: boolean; round?: Round | undefined; waiting: Call[] }
export type Message =
  | { type: 'request'; id: number; input: Input }
  | { type: 'reply'; id: number; value: string }
  | { type: 'aborted'; id: number }
  | ({ type: 'inv' } & Version)
  | { type: 'ack' | 'val'; ts: Stamp }

export const hermesProtocol = protocol<Message>({
  request: { transport: 'stream', open: true },
  reply: { transport: 'stream' },
  aborted: { transport: 'stream' },
  inv: { transport: 'datagram' },
  ack: { transport: 'datagram' },
  val: { transport: 'datagram' },
})

const byName = (a: string, b: string) => (a < b ? -1 : a > b ? 1 : 0)
const compare = (a: Stamp, b: Stamp) => a[0] - b[0] || byName(a[1], b[1]) || a[2] - b[2] || byName(a[3], b[3])

export function hermes(servers: readonly string[], timeoutMs: number, bug?: string): Machine<State, Message, 'loss'> {
  type Ctx = Context<Message, 'loss'>
  const others = (ctx: Ctx) => servers.filter((server) => server !== ctx.self)
  const store = (state: State, ctx: Ctx, version: Version) => {
    state.current = version
    state.valid = false
    appendRecord(state.journal, ctx.disk, version)
    ctx.setTimer('loss', timeoutMs)
  }
  const invalidate = (ctx: Ctx, { ts, value, rmw, acks }: Round) => {
    for (const peer of others(ctx)) if (!acks.includes(peer)) ctx.send(peer, { type: 'inv', ts, value, rmw })
    ctx.setTimer('loss', timeoutMs)
  }
  const serve = (state: State, ctx: Ctx) => {
    while (state.valid && state.round === undefined && state.waiting.length > 0) {
      const call = state.waiting.shift()!
      const { input } = call
      if (input.action === 'get') {
        ctx.send(call.client, { type: 'reply', id: call.id, value: state.current.value })
        continue
      }
      const rmw = input.action === 'append'
      const step = rmw || bug === 'write-plus-one' ? 1 : 2 // a write must beat every concurrent RMW
      const value = rmw ? state.current.value + input.value : input.value
      const [version, writer, rmws] = state.current.ts
      // Nothing may fit between an RMW and the version that it has read (as in Gryff's carstamps).
      const isFlat = !rmw || bug === 'flat-stamps' || bug === 'write-plus-one'
      store(state, ctx, {
        ts: isFlat ? [version + step, ctx.self, 0, ''] : [version, writer, rmws + 1, ctx.self],
        value,
        rmw,
      })
      syncJournal(state.journal, ctx.disk)
      state.round = { ...state.current, acks: [], call }
      invalidate(ctx, state.round)
    }
    if (state.valid && state.round === undefined) ctx.cancelTimer('loss')
  }
  return {
    start: (ctx) => {
      const { journal, records } = openJournal(ctx.disk, 'log')
      const last = records.at(-1) as Version | undefined
      if (last) ctx.setTimer('loss', 1)
      return { journal, current: last ?? { ts: [0, '', 0, ''], value: '', rmw: false }, valid: !last, waiting: [] }
    },
    onTimer: (state, ctx) => {
      if (state.round === undefined && state.valid) return
      if (state.round === undefined) ctx.note('replays', { ts: state.current.ts })
      state.round ??= { ...state.current, acks: [] }
      invalidate(ctx, state.round)
    },
    onMessage: (state, ctx, from, message) => {
      const { round } = state
      if (message.type === 'request') state.waiting.push({ id: message.id, client: from, input: message.input })
      if (message.type === 'inv') {
        const order = compare(message.ts, state.current.ts)
        if (order > 0) {
          store(state, ctx, { ts: message.ts, value: message.value, rmw: message.rmw })
          if (bug !== 'ack-before-sync') syncJournal(state.journal, ctx.disk)
          if (round?.rmw || (round && !round.call)) {
            if (round.call) ctx.send(round.call.client, { type: 'aborted', id: round.call.id })
            state.round = undefined
          }
        }
        ctx.send(from, message.rmw && order < 0 ? { type: 'inv', ...state.current } : { type: 'ack', ts: message.ts })
        if (order > 0 && bug === 'ack-before-sync') syncJournal(state.journal, ctx.disk)
      }
      if (message.type === 'ack' && round && compare(message.ts, round.ts) === 0 && !round.acks.includes(from)) {
        round.acks.push(from)
        if (round.acks.length === servers.length - 1) {
          state.round = undefined
          if (round.call) ctx.send(round.call.client, { type: 'reply', id: round.call.id, value: round.value })
          if (compare(round.ts, state.current.ts) === 0) state.valid = true
          for (const peer of others(ctx)) ctx.send(peer, { type: 'val', ts: round.ts })
        }
      }
      if (message.type === 'val' && (bug === 'val-any-stamp' || compare(message.ts, state.current.ts) === 0))
        state.valid = true
      serve(state, ctx)
    },
  }
}
