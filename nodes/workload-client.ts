import { atOnce } from '../sim/machine/promise.ts'
import type { ClientContext, ClientMachine, Millis, NodeId, PlainData, Random, Tagged } from '../sim/machine/machine.ts'
import { recordedInput } from '../checks/follow-up.ts'

/** An operation of the workload: `PlannedOperation` has these fields. */
export interface ClientOperation {
  readonly id: number
  readonly atMs: Millis
  readonly input: PlainData
  readonly isFinal?: boolean
  readonly server?: NodeId
}

/** The outcome of an operation, read from a reply. */
export type Reply =
  | { readonly operation: number; readonly outcome: 'ok'; readonly output?: PlainData }
  | { readonly operation: number; readonly outcome: 'fail'; readonly reason?: string }

export interface WorkloadClientOptions<Message extends Tagged, Input> {
  readonly operations: readonly ClientOperation[]
  readonly servers: readonly NodeId[]
  /** Builds the request for an operation. Include the id so that the reply can return it. */
  readonly request: (operation: { readonly id: number; readonly input: Input }) => Message
  /** Reads the outcome of an operation from a message. Return undefined for unrelated messages. */
  readonly reply: (message: Message) => Reply | undefined
  /** How long to wait for an answer. */
  readonly timeoutMs: Millis
  /** The number of attempts before the outcome is recorded as unknown. Each picks a server again. Default: 1. */
  readonly attempts?: number
  /**
   * No operation starts after this simulated time, even if the client is behind schedule. Use it for properties that
   * need writes to stop, such as convergence.
   */
  readonly untilMs?: Millis
  /** Picks the server for an attempt. Default: a random server. */
  readonly choose?: (servers: readonly NodeId[], random: Random) => NodeId
}

interface State {
  /** The index of the current or next operation. */
  at: number
  waiting: boolean
  attempt: number
  /** The workload time at which this incarnation's clock started. */
  readonly offsetMs: Millis
}

type Timer = 'next' | 'timeout'

/**
 * Creates a client that runs its operations in order, none before its scheduled time, and records the history. If
 * every attempt times out, the outcome is unknown. After a restart it continues with the next operation.
 */
export function workloadClient<Message extends Tagged, Input extends PlainData = PlainData>(
  options: WorkloadClientOptions<Message, Input>,
): ClientMachine<State, Message, Timer> {
  const { operations, servers, timeoutMs, attempts = 1, untilMs = Infinity } = options
  const choose = (random: Random): NodeId =>
    options.choose === undefined
      ? random.pick(servers)
      : atOnce(options.choose(servers, random), 'choose of workloadClient', 'clients')

  const elapsedMs = (ctx: ClientContext<Message, Timer>): Millis => ctx.history.elapsedMs?.() ?? 0
  const awaitNext = (state: State, ctx: ClientContext<Message, Timer>): void => {
    const next = operations[state.at]
    if (next === undefined) return
    const waitMs = next.isFinal === true ? next.atMs - elapsedMs(ctx) : next.atMs - state.offsetMs - ctx.now
    ctx.setTimer('next', Math.max(0, waitMs))
  }
  const sendRequest = (state: State, ctx: ClientContext<Message, Timer>): void => {
    const { id, input, server } = operations[state.at]!
    // Each operation has its own random stream, so removing one does not affect the others.
    const request = options.request({ id, input: input as Input })
    const receiver = server ?? choose(ctx.random.named(`operation ${id}`))
    ctx.send(receiver, atOnce(request, 'request of workloadClient', 'clients'))
    ctx.setTimer('timeout', timeoutMs)
  }
  const finish = (state: State, ctx: ClientContext<Message, Timer>): void => {
    ctx.cancelTimer('timeout')
    state.waiting = false
    state.at++
    awaitNext(state, ctx)
  }

  return {
    start: (ctx) => {
      const first = operations.findIndex(({ id }) => !ctx.history.begun(id))
      const at = first < 0 ? operations.length : first
      const state = { at, waiting: false, attempt: 0, offsetMs: at === 0 ? 0 : (operations[at]?.atMs ?? 0) }
      awaitNext(state, ctx)
      return state
    },
    onMessage: (state, ctx, _from, message) => {
      const reply = atOnce(options.reply(message), 'reply of workloadClient', 'clients')
      if (!state.waiting || reply === undefined || reply.operation !== operations[state.at]!.id) return
      if (reply.outcome === 'ok') ctx.history.ok(reply.operation, reply.output)
      else ctx.history.fail(reply.operation, reply.reason)
      finish(state, ctx)
    },
    onTimer: (state, ctx, timer) => {
      const operation = operations[state.at]!
      if (timer === 'next') {
        if (operation.isFinal !== true && elapsedMs(ctx) > untilMs) {
          const firstFinal = operations.findIndex(({ id, isFinal }) => isFinal === true && !ctx.history.begun(id))
          if (firstFinal < 0) return
          state.at = firstFinal
          return awaitNext(state, ctx)
        }
        state.waiting = true
        state.attempt = 1
        ctx.history.invoke(operation.id, recordedInput(operation))
        sendRequest(state, ctx)
      } else if (state.attempt < attempts) {
        state.attempt++
        sendRequest(state, ctx)
      } else if (ctx.history.hasDeadline !== true) {
        ctx.history.info(operation.id, 'no answer in time')
        finish(state, ctx)
      }
    },
  }
}
