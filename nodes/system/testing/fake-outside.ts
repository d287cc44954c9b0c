import type { ClusterView } from '../../../checks/property.ts'
import type { AnyMachine, Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { HttpMessage, HttpRequest, HttpResponse } from '../http/messages.ts'
import { askOf, isImmediate, type Route } from '../http/route.ts'
import { Router } from '../http/router.ts'

export interface FakeOutsideDefinition<State, Question> {
  readonly routes: readonly Route<Question>[]
  /** Creates the fake's memory, which must be plain data. No fault erases it. */
  readonly start: () => State
  readonly handle: (state: State, question: Question, ctx: Pick<Context<never>, 'buggify' | 'random'>) => HttpResponse
}

/** Stands in for an outside service. List it in a scenario's `services`, under that service's name. */
export interface FakeOutside<State> {
  readonly machine: (name: string, callerTimeoutMs?: Millis) => AnyMachine
  /** The fake's memory, for properties. */
  readonly stateIn: (view: ClusterView, name: string) => State
}

interface Call {
  readonly from: NodeId
  readonly id: number
}

type Timer =
  | (Call & { readonly type: 'late request'; readonly request: HttpRequest })
  | (Call & { readonly type: 'late response'; readonly response: HttpResponse })
type Ctx = Context<HttpMessage, Timer>

/** A run has few calls, so a fault must strike more often than one `buggify` does. */
const DRAWS_PER_FAULT = 4

function strikes(ctx: Ctx, fault: string): boolean {
  for (let draw = 0; draw < DRAWS_PER_FAULT; draw++) {
    if (!ctx.buggify(fault)) continue
    ctx.note(fault)
    return true
  }
  return false
}

/**
 * Creates the fake of an outside service. While a run has faults, Petrel refuses some of its connections, resets some
 * before or after their effect, loses some requests, and delays some requests and responses until about the caller's timeout.
 */
export function fakeOutside<State, Question>({
  routes,
  start,
  handle,
}: FakeOutsideDefinition<State, Question>): FakeOutside<State> {
  const router = new Router(routes)
  const machine = (_name: string, callerTimeoutMs: Millis = 1_000): AnyMachine => {
    const lateMs = [callerTimeoutMs / 2, 2 * callerTimeoutMs] as const
    const serve = (state: State, ctx: Ctx, { from, id }: Call, request: HttpRequest): void => {
      const question = askOf(router, request)
      const response = isImmediate(question) ? question.$response : handle(state, question, ctx)
      if (strikes(ctx, 'connection reset after the effect'))
        ctx.send(from, { type: 'http/error', id, code: 'ECONNRESET' })
      else if (strikes(ctx, 'late response')) ctx.setTimer({ type: 'late response', from, id, response }, lateMs)
      else ctx.send(from, { type: 'http/response', id, response })
    }
    return {
      start,
      onMessage: (state: State, ctx: Ctx, from, { id, request }) => {
        if (strikes(ctx, 'request lost')) return
        if (strikes(ctx, 'connection refused')) ctx.send(from, { type: 'http/error', id, code: 'ECONNREFUSED' })
        else if (strikes(ctx, 'connection reset')) ctx.send(from, { type: 'http/error', id, code: 'ECONNRESET' })
        else if (strikes(ctx, 'late request')) ctx.setTimer({ type: 'late request', from, id, request }, lateMs)
        else serve(state, ctx, { from, id }, request)
      },
      onTimer: (state: State, ctx: Ctx, timer: Timer) => {
        if (timer.type === 'late request') serve(state, ctx, timer, timer.request)
        else ctx.send(timer.from, { type: 'http/response', id: timer.id, response: timer.response })
      },
    }
  }
  return { machine, stateIn: (view, name) => (view.node(name)?.state as State | undefined) ?? start() }
}
