import type { AnyMachine, ClientContext, ClientSetup, Context, NodeView, SubmittedMachine, Tagged } from 'petrel'
import { driveClient, type Operation, writesIn } from '../harness.ts'

const ROLES = ['follower', 'candidate', 'leader']
const REQUEST_TIMEOUT_MS = 250
const REDIRECT_MS = 30

/** What a server's `status` method last returned, and since when. */
export interface Status {
  readonly role: string
  readonly term: number
  readonly sinceMs: number
}

export function statusOf({ state }: NodeView): Status | undefined {
  return (state as { status?: Status } | undefined)?.status
}

/** Asks a server for its status after every event, and notes each change so that faults can be aimed at it. */
export function observeServer(server: SubmittedMachine): AnyMachine {
  let state: unknown
  let status: Status | undefined
  const observe = (shown: object, ctx: ClientContext<Tagged>): object => {
    const { role, term } = (server.call('status', state) ?? {}) as Status
    if (role !== status?.role || term !== status?.term || status === undefined) {
      if (!ROLES.includes(role) || !Number.isInteger(term))
        throw new Error(`status() must return { role, term }, with an integer term and one of: ${ROLES.join(', ')}.`)
      ctx.note(status === undefined ? 'started' : `became ${role}`, status === undefined ? { role, term } : { term })
      status = { role, term, sinceMs: ctx.history.elapsedMs!() }
    }
    return Object.assign(shown, state, { status })
  }
  return {
    start: (ctx) => {
      state = server.start(ctx)
      return observe({}, ctx)
    },
    onMessage: (shown, ctx, from, message) => {
      server.onMessage(state, ctx, from, message)
      observe(shown, ctx)
    },
    onTimer: (shown, ctx, timer) => {
      server.onTimer(state, ctx, timer)
      observe(shown, ctx)
    },
  }
}

interface ClientState {
  seq: number
  server: string
  operation: Operation | undefined
}

/** The value that an append would have returned if only the first execution of each request had counted. */
function withoutRepeats(value: unknown, operation: Operation): unknown {
  if (typeof value !== 'string') return value
  const writes = [...new Set(writesIn(value))]
  const own = operation.action === 'get' ? -1 : writes.indexOf(operation.value)
  return (own < 0 ? writes : writes.slice(0, own + 1)).join('')
}

/** The grader's client. Unless `exactlyOnce` is set, it forgives requests that were executed more than once. */
export function raftClient({ operations, servers }: ClientSetup, exactlyOnce: boolean): AnyMachine {
  const state: ClientState = { seq: 0, server: servers[0]!, operation: undefined }
  let ctx: Context<Tagged & Partial<ClientState>, string>
  const send = (): void => {
    ctx.send(state.server, { type: 'request', seq: state.seq, operation: state.operation })
    ctx.setTimer('request timeout', REQUEST_TIMEOUT_MS)
  }
  return driveClient(operations, (done) => ({
    start: (context) => {
      ctx = context
      return state
    },
    call: (_submit, _state, operation) => {
      state.seq++
      state.operation = operation as Operation
      if (ctx.random.chance(0.2)) state.server = ctx.random.pick(servers)
      send()
    },
    onTimer: (_state, _ctx, timer) => {
      if (timer === 'request timeout') state.server = ctx.random.pick(servers)
      send()
    },
    onMessage: (_state, _ctx, from, { type, seq, value, leader }) => {
      const { operation } = state
      if (operation === undefined || seq !== state.seq) return
      if (type === 'reply') {
        state.operation = undefined
        ctx.cancelTimer('request timeout')
        ctx.cancelTimer('redirect')
        ctx.note(`${operation.action} completed`)
        done(exactlyOnce ? value : withoutRepeats(value, operation))
      } else if (type === 'not-leader' && from === state.server) {
        // Hints may be stale and form a cycle, so some are ignored.
        state.server = servers.includes(leader) && ctx.random.chance(0.9) ? leader : ctx.random.pick(servers)
        ctx.cancelTimer('request timeout')
        ctx.setTimer('redirect', REDIRECT_MS)
      }
    },
  }))
}
