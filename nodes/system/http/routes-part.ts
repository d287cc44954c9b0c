/** Serves a role's routes inside its machine, so that simulation runs them too. */
import type { Context, Millis, NodeId, Tagged } from '../../../sim/machine/machine.ts'
import type { Protocol } from '../../../sim/machine/protocol.ts'
import { schemaWords } from '../../../sim/validation/schema-words.ts'
import { drawFirstId, MACHINE, type Part, partStateIn } from '../parts.ts'
import { findBadHeader, normalizeHeaders } from './headers.ts'
import { type HttpMessage, type HttpResponse, isHttpResponse, problem, RETRY_AFTER_SECONDS } from './messages.ts'
import { askOf, isImmediate, type Route } from './route.ts'
import { Router } from './router.ts'
import type { Erased } from '../erased.ts'

/** A static resource, such as a page or a style sheet. */
export interface HttpPage {
  readonly contentType: string
  readonly content: string | Uint8Array
  readonly headers?: Readonly<Record<string, string>>
}

/** The HTTP API of a role. */
export interface Http<Question = Erased, Reply extends Tagged & { readonly id: number } = Erased> {
  readonly routes: readonly Route<Question>[]
  /** Builds the message that the machine gets. The machine answers its sender with a message that has the same `id`. */
  readonly request: (call: { readonly id: number; readonly question: Question }) => Tagged
  readonly response: (reply: Reply, question: Question) => HttpResponse
  /** Builds the message that tells the machine that a client has hung up. The machine should still answer. */
  readonly withdraw?: (id: number) => Tagged
  /** How long the machine has to answer, before the client gets 504. Default: 10 s. */
  readonly timeoutMs?: Millis
  /** Static pages by path. The host serves them, so simulation does not. */
  readonly pages?: Readonly<Record<string, HttpPage>>
}

/** The sender of a machine's requests. */
export const ROUTES = '.routes'
export const DEFAULT_ANSWER_MS = 10_000
/** How long requests that have begun may take after a graceful stop. It leaves the machine most of its five seconds. */
const DRAIN_MS = 2_000
const MAX_WAITING = 1_024
const WITHOUT_BODY: ReadonlySet<number> = new Set([204, 205, 304])

interface Caller {
  readonly from: NodeId
  readonly id: number
  readonly isHead: boolean
}

interface State {
  nextId: number
  readonly waiting: Map<number, Caller & { readonly question: unknown }>
  phase: 'serving' | 'draining' | 'drained'
}

type Timer = { readonly type: 'timeout'; readonly id: number } | 'drain'
type Ctx = Context<HttpMessage | Tagged, Timer>
type Of<Type> = Extract<HttpMessage, { readonly type: Type }>

/** @param receiver the machine, or the part that gets the questions in its place */
export function routesPart(http: Http, protocol: Protocol, receiver: string = MACHINE): Part {
  const router = new Router(http.routes)
  const { timeoutMs = DEFAULT_ANSWER_MS } = http

  const onRequest = (state: State, ctx: Ctx, from: NodeId, { id: callerId, request }: Of<'http/request'>): void => {
    const caller = { from, id: callerId, isHead: request.method === 'HEAD' }
    const question: unknown = askOf(router, request)
    if (isImmediate(question)) return respond(ctx, caller, question.$response)
    if (state.phase !== 'serving') return respond(ctx, caller, problem(503, 'the node is shutting down'))
    if (state.waiting.size >= MAX_WAITING) return respond(ctx, caller, problem(503, 'too many requests at once'))
    const id = state.nextId++
    const message = http.request({ id, question })
    // The machine may pass the message on, so it must fit its schema like one from a peer.
    const parsed = receiver === MACHINE ? protocol[message.type]?.schema?.safeParse(message) : undefined
    if (parsed?.success === false) return respond(ctx, caller, problem(400, schemaWords(parsed.error)))
    state.waiting.set(id, { ...caller, question })
    if (timeoutMs < Infinity) ctx.setTimer({ type: 'timeout', id }, timeoutMs)
    ctx.send(receiver, parsed?.data ?? message)
  }

  const settle = (state: State, ctx: Ctx, id: number, response: HttpResponse): void => {
    respond(ctx, state.waiting.get(id)!, response)
    state.waiting.delete(id)
    if (timeoutMs < Infinity) ctx.cancelTimer({ type: 'timeout', id })
    endIfDrained(state, ctx)
  }

  const withdraw = (ctx: Ctx, id: number): void => {
    if (http.withdraw !== undefined) ctx.send(receiver, http.withdraw(id))
  }

  return {
    takes: (_from, { type }) => type === 'http/request' || type === 'http/withdraw',
    start: (ctx: Ctx): State => ({ nextId: drawFirstId(ctx), waiting: new Map(), phase: 'serving' }),
    onMessage: (state: State, ctx: Ctx, from, message) => {
      if (message.type === 'http/request') return onRequest(state, ctx, from, message)
      if (message.type === 'http/withdraw') {
        for (const [id, caller] of state.waiting)
          if (caller.from === from && caller.id === message.id) withdraw(ctx, id)
        return
      }
      if (typeof message.id !== 'number') throw new TypeError(`the answer "${message.type}" lacks its request's id`)
      const asked = state.waiting.get(message.id)
      if (asked !== undefined) settle(state, ctx, message.id, http.response(message, asked.question))
    },
    onTimer: (state: State, ctx: Ctx, timer: Timer) => {
      if (timer === 'drain') {
        for (const id of state.waiting.keys())
          settle(state, ctx, id, problem(504, 'the node stopped before it had answered'))
        return
      }
      withdraw(ctx, timer.id)
      settle(state, ctx, timer.id, problem(504, 'the request timed out'))
    },
    onStop: (state: State, ctx: Ctx) => {
      state.phase = 'draining'
      ctx.setTimer('drain', DRAIN_MS)
      endIfDrained(state, ctx)
    },
  }
}

/** Whether the node with this state has begun to stop, so that no further request reaches its machine. */
export function refusesRequests(nodeState: object): boolean {
  const state = partStateIn(nodeState, ROUTES) as State | undefined
  return state !== undefined && state.phase !== 'serving'
}

/** The number of requests that the machine with this state has yet to answer. */
export function countUnanswered(nodeState: object): number {
  const state = partStateIn(nodeState, ROUTES) as State | undefined
  return state?.waiting.size ?? 0
}

function endIfDrained(state: State, ctx: Ctx): void {
  if (state.phase !== 'draining' || state.waiting.size > 0) return
  state.phase = 'drained'
  ctx.cancelTimer('drain')
  ctx.exit('drained')
}

/** Throws for a response that a real server could not send, and drops a body that it would not send. */
function respond(ctx: Ctx, { from, id, isHead }: Caller, response: HttpResponse): void {
  if (!isHttpResponse(response))
    throw new TypeError('a response needs a status from 200 to 599, and its headers and body must be text')
  const { status, headers = {}, body = '' } = response
  const badHeader = findBadHeader(headers)
  if (badHeader !== undefined) throw new TypeError(`the response cannot be sent: ${badHeader}`)
  const hasBody = !isHead && !WITHOUT_BODY.has(status)
  const usual = {
    'content-type': 'text/plain; charset=utf-8',
    ...(status === 503 && { 'retry-after': RETRY_AFTER_SECONDS }),
  }
  const sent = { status, headers: { ...usual, ...normalizeHeaders(headers) }, body: hasBody ? body.toWellFormed() : '' }
  ctx.send(from, { type: 'http/response', id, response: sent })
}
