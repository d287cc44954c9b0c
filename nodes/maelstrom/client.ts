import {
  type AnyMachine,
  type ClientContext,
  InvariantError,
  type Millis,
  type NodeId,
  type PlainData,
} from '../../sim/machine/machine.ts'
import type { ClientOperation } from '../workload-client.ts'
import { COORDINATOR } from './coordinator.ts'
import { type Body, type Refusal, refusalIn } from './messages.ts'
import { type ResponseFields, schemaError } from './schema.ts'

/** What a client does with a response: end the operation, or send another request. */
export type Next = { readonly output: PlainData } | { readonly request: Body; readonly afterMs?: Millis }

/** How a workload talks to a node. `memory` is the state that a client keeps between operations. */
// oxlint-disable-next-line typescript/no-explicit-any
export interface Dialogue<Input = any, Memory = any> {
  readonly memory: () => Memory
  readonly request: (input: Input, memory: Memory) => Body
  /** The fields of the response to each type of request. They are checked before `answer` is called. */
  readonly responses?: Readonly<Record<string, ResponseFields>>
  /** Returns undefined if the response is malformed. */
  readonly answer: (input: Input, body: Body, memory: Memory) => Next | undefined
  /** Turns an expected error, such as a failed compare-and-set, into an output. */
  readonly refused?: (input: Input, refusal: Refusal) => PlainData | undefined
  /** Reads cannot take effect later, so they fail if they get no response. */
  readonly isRead: (input: Input) => boolean
  /** What the final reads need to know from this client. `prepare` receives the summaries of all clients. */
  readonly summary?: (memory: Memory) => PlainData
  readonly prepare?: (memory: Memory, summaries: readonly PlainData[]) => void
}

/** A client's settings in a test run by a coordinator. */
export interface Coordination {
  /** The operations of all clients, by time. As in Jepsen, a free client takes over those of a busy one. */
  readonly queue: readonly ClientOperation[]
  /** No operation starts after this time. */
  readonly stopAtMs: Millis
  readonly finalRead: Pending | undefined
}

export interface MaelstromClientOptions {
  readonly operations: readonly ClientOperation[]
  /** The only node that this client talks to. */
  readonly node: NodeId
  readonly dialogue: Dialogue
  readonly timeoutMs: Millis
  /** Connects the client to a coordinator. Without one, it starts at once and runs only its own operations. */
  readonly coordination?: Coordination
}

type Pending = Pick<ClientOperation, 'id' | 'input'>

interface State {
  /** The first operation that has not begun, among the client's own and in the shared queue. */
  at: number
  queueAt: number
  operation: Pending | null
  request: Body | null
  lastNumber: number
  /** The workload's time minus this client's. */
  offsetMs: Millis
  /** During the final read: until when a request that fails is sent again. */
  retryUntilMs: Millis | null
  readonly memory: PlainData
}

type Timer = 'next' | 'send' | 'timeout'
type Context = ClientContext<Body, Timer>

const FINAL_READ_RETRY_MS = 10_000
const RETRY_DELAY_MS = [200, 1000] as const

/** One of Maelstrom's clients: it runs one operation at a time against its node, and records the history. */
export function maelstromClient(options: MaelstromClientOptions): AnyMachine {
  const client = new Client(options)
  return {
    start: (ctx: Context) => client.start(ctx),
    onTimer: (state: State, ctx: Context, timer: Timer) => client.onTimer(state, ctx, timer),
    onMessage: (state: State, ctx: Context, from: NodeId, body: Body) =>
      from === COORDINATOR ? client.onPhase(state, ctx, body) : client.onResponse(state, ctx, from, body),
  }
}

class Client {
  private readonly options: MaelstromClientOptions

  constructor(options: MaelstromClientOptions) {
    this.options = options
  }

  start(ctx: Context): State {
    const { operations, dialogue, coordination } = this.options
    const at = firstNotBegun(operations, 0, ctx)
    const state: State = {
      at,
      queueAt: 0,
      operation: null,
      request: null,
      lastNumber: 0,
      offsetMs: at === 0 ? 0 : (operations[at]?.atMs ?? 0),
      retryUntilMs: null,
      memory: dialogue.memory() as PlainData,
    }
    if (coordination === undefined) this.next(state, ctx)
    return state
  }

  onPhase(state: State, ctx: Context, body: Body): void {
    const { dialogue, coordination } = this.options
    if (body.type === 'start') {
      state.offsetMs = -(body['delayMs'] as Millis)
      return this.next(state, ctx)
    }
    dialogue.prepare?.(state.memory, body['summaries'] as readonly PlainData[])
    state.retryUntilMs = ctx.now + FINAL_READ_RETRY_MS
    this.invoke(state, ctx, coordination!.finalRead!)
  }

  onTimer(state: State, ctx: Context, timer: Timer): void {
    if (timer === 'next') this.next(state, ctx)
    else if (timer === 'send') this.send(state, ctx)
    else this.failed(state, ctx, `no response within ${this.options.timeoutMs} ms`, false)
  }

  onResponse(state: State, ctx: Context, from: NodeId, body: Body): void {
    const { dialogue } = this.options
    const { request } = state
    if (request === null || body.in_reply_to !== request.msg_id) return
    const { id, input } = state.operation!
    ctx.cancelTimer('timeout')
    const refusal = refusalIn(body)
    if (refusal !== undefined) {
      const output = dialogue.refused?.(input, refusal)
      if (output === undefined) return this.failed(state, ctx, refusal.reason, refusal.isDefinite)
      ctx.history.ok(id, output)
      return this.next(state, ctx)
    }
    const fields = dialogue.responses?.[request.type]
    const error = fields && schemaError(request.type, body, fields)
    const next = error === undefined ? dialogue.answer(input, body, state.memory) : undefined
    if (next === undefined) {
      ctx.note(`${from} answered ${JSON.stringify(request)} with ${JSON.stringify(body)}`)
      const message = `${from} sent a malformed response to "${request.type}": ${error ?? 'it does not match the request'}`
      // Clear the stack, which would point at this file although the mistake is in the node's response.
      throw Object.assign(new InvariantError(message), { stack: '' })
    }
    if (state.retryUntilMs !== null) state.retryUntilMs = ctx.now + FINAL_READ_RETRY_MS
    if ('request' in next) return this.request(state, ctx, next.request, next.afterMs)
    ctx.history.ok(id, next.output)
    this.next(state, ctx)
  }

  private next(state: State, ctx: Context): void {
    const { operations, dialogue, coordination } = this.options
    const { queue = [], stopAtMs = Infinity } = coordination ?? {}
    state.operation = null
    state.request = null
    if (state.retryUntilMs !== null) return ctx.send(COORDINATOR, { type: 'done' })
    state.at = firstNotBegun(operations, state.at, ctx)
    state.queueAt = firstNotBegun(queue, state.queueAt, ctx)
    const nowMs = ctx.now + state.offsetMs
    const waitMs = ({ atMs }: ClientOperation): Millis => Math.round((atMs - nowMs) * 1000) / 1000
    const oldest = queue[state.queueAt]
    const next = oldest !== undefined && waitMs(oldest) < 0 ? oldest : operations[state.at]
    if (next === undefined || Math.max(nowMs, next.atMs) > stopAtMs) {
      if (coordination === undefined) return
      ctx.send(COORDINATOR, { type: 'done', ...(dialogue.summary && { summary: dialogue.summary(state.memory) }) })
    } else if (waitMs(next) > 0) ctx.setTimer('next', waitMs(next))
    else this.invoke(state, ctx, next)
  }

  private invoke(state: State, ctx: Context, { id, input }: Pending): void {
    state.operation = { id, input }
    ctx.history.invoke(id, input)
    this.request(state, ctx, this.options.dialogue.request(input, state.memory))
  }

  private request(state: State, ctx: Context, request: Body, afterMs: Millis | typeof RETRY_DELAY_MS = 0): void {
    state.request = { ...request, msg_id: ++state.lastNumber }
    if (afterMs === 0) this.send(state, ctx)
    else ctx.setTimer('send', afterMs)
  }

  private send(state: State, ctx: Context): void {
    if (state.request === null) return
    ctx.send(this.options.node, state.request)
    ctx.setTimer('timeout', this.options.timeoutMs)
  }

  private failed(state: State, ctx: Context, reason: string, isDefinite: boolean): void {
    if (ctx.now < (state.retryUntilMs ?? 0)) return this.request(state, ctx, state.request!, RETRY_DELAY_MS)
    const { id, input } = state.operation!
    if (isDefinite || this.options.dialogue.isRead(input)) ctx.history.fail(id, reason)
    else ctx.history.info(id, reason)
    this.next(state, ctx)
  }
}

function firstNotBegun(operations: readonly ClientOperation[], from: number, { history }: Context): number {
  let at = from
  while (at < operations.length && history.begun(operations[at]!.id)) at++
  return at
}
