import { atOnce } from '../sim/machine/promise.ts'
import type {
  ClientContext,
  ClientMachine,
  HistoryRecorder,
  Millis,
  NodeId,
  PlainData,
  Random,
  Tagged,
} from '../sim/machine/machine.ts'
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
  /** The operation had no effect. With `observed`, its `output` is checked, as for a compare-and-set mismatch. */
  | {
      readonly operation: number
      readonly outcome: 'fail'
      readonly reason?: string
      readonly observed?: boolean
      readonly output?: PlainData
    }
  /** The operation may take effect at any later time, or never. */
  | { readonly operation: number; readonly outcome: 'info'; readonly reason?: string }
  /** The client sends the request again, to the server `to`. Without one, it asks the next server of its list. */
  | { readonly operation: number; readonly outcome: 'redirect'; readonly to?: NodeId | null | undefined }

/** An earlier operation of the same client that succeeded, or failed with an observed result. */
interface Answered<Input> {
  readonly input: Input
  readonly output: PlainData
}

export interface WorkloadClientOptions<Message extends Tagged, Input> {
  readonly operations: readonly ClientOperation[]
  readonly servers: readonly NodeId[]
  /**
   * Returns the input that the client sends and records in place of the planned one, such as a compare-and-set on the
   * value that it last read. `answered` has the client's results since its last start, oldest first.
   */
  readonly prepare?: (planned: Input, answered: readonly Answered<Input>[]) => Input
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

/** Plain data, in a form that the compiler's check of a state need not unfold. */
type Data = string | number | boolean | bigint | object | null | undefined

interface State {
  /** The index of the current or next operation. */
  at: number
  waiting: boolean
  attempt: number
  /** The workload time at which this incarnation's clock started. */
  readonly offsetMs: Millis
  // The other fields exist only while they are needed, since each value adds states to a model check.
  /** How often the current attempt was redirected, and to which server last. */
  redirects?: { readonly count: number; readonly to: NodeId }
  /** What `prepare` returned for the current operation. */
  prepared?: Data
  answered?: { readonly input: Data; readonly output: Data }[]
}

type Timer = 'next' | 'timeout'

/**
 * Creates a client that runs its operations in order, none before its scheduled time, and records the history. If
 * every attempt times out, the outcome is unknown. After a restart it continues with the next operation.
 */
export function workloadClient<Message extends Tagged, Input extends PlainData = PlainData>(
  options: WorkloadClientOptions<Message, Input>,
): ClientMachine<State, Message, Timer> {
  return createClient(options as unknown as Options)
}

function createClient(options: Options): ClientMachine<State, Tagged, Timer> {
  const { operations, attempts = 1, untilMs = Infinity } = options
  return {
    start: (ctx) => {
      const first = operations.findIndex(({ id }) => !ctx.history.begun(id))
      const at = first < 0 ? operations.length : first
      const state = { at, waiting: false, attempt: 0, offsetMs: at === 0 ? 0 : (operations[at]?.atMs ?? 0) }
      awaitNext(options, state, ctx)
      return state
    },
    onMessage: (state, ctx, from, message) => {
      const reply = atOnce(options.reply(message), 'reply of workloadClient', 'clients')
      if (!state.waiting || reply === undefined || reply.operation !== operations[state.at]!.id) return
      if (reply.outcome === 'redirect') return followRedirect(options, state, ctx, from, reply.to ?? undefined)
      recordOutcome(ctx.history, reply)
      const hasResult = reply.outcome === 'ok' || (reply.outcome === 'fail' && reply.observed === true)
      if (hasResult && options.prepare !== undefined) {
        state.answered ??= []
        state.answered.push({ input: state.prepared, output: reply.output })
      }
      finish(options, state, ctx)
    },
    onTimer: (state, ctx, timer) => {
      const operation = operations[state.at]!
      if (timer === 'next') {
        if (operation.isFinal === true || elapsedMs(ctx) <= untilMs) return begin(options, state, ctx)
        const firstFinal = operations.findIndex(({ id, isFinal }) => isFinal === true && !ctx.history.begun(id))
        if (firstFinal < 0) return
        state.at = firstFinal
        awaitNext(options, state, ctx)
      } else if (state.attempt < attempts) {
        state.attempt++
        delete state.redirects
        sendRequest(options, state, ctx)
      } else if (ctx.history.hasDeadline !== true) {
        ctx.history.info(operation.id, 'no answer in time')
        finish(options, state, ctx)
      }
    },
  }
}

/** The options and the context, without the types of the protocol. */
type Options = WorkloadClientOptions<Tagged, PlainData>
type Context = ClientContext<Tagged, Timer>

function elapsedMs(ctx: Context): Millis {
  return ctx.history.elapsedMs?.() ?? 0
}

function awaitNext({ operations }: Options, state: State, ctx: Context): void {
  const next = operations[state.at]
  if (next === undefined) return
  const waitMs = next.isFinal === true ? next.atMs - elapsedMs(ctx) : next.atMs - state.offsetMs - ctx.now
  ctx.setTimer('next', Math.max(0, waitMs))
}

function begin(options: Options, state: State, ctx: Context): void {
  const operation = options.operations[state.at]!
  state.waiting = true
  state.attempt = 1
  if (options.prepare !== undefined) {
    const prepared = options.prepare(operation.input, (state.answered ?? []) as Answered<PlainData>[])
    state.prepared = atOnce(prepared, 'prepare of workloadClient', 'clients')
  }
  ctx.history.invoke(operation.id, recordedInput({ ...operation, input: currentInput(options, state) }))
  sendRequest(options, state, ctx)
}

function currentInput({ operations, prepare }: Options, state: State): PlainData {
  return prepare === undefined ? operations[state.at]!.input : (state.prepared as PlainData)
}

function sendRequest(options: Options, state: State, ctx: Context): void {
  const { id, server } = options.operations[state.at]!
  const request = options.request({ id, input: currentInput(options, state) })
  // Each operation has its own random stream, so removing one does not affect the others.
  const receiver = server ?? state.redirects?.to ?? chooseServer(options, ctx.random.named(`operation ${id}`))
  ctx.send(receiver, atOnce(request, 'request of workloadClient', 'clients'))
  ctx.setTimer('timeout', options.timeoutMs)
}

function chooseServer({ servers, choose }: Options, random: Random): NodeId {
  if (choose === undefined) return random.pick(servers)
  return atOnce(choose(servers, random), 'choose of workloadClient', 'clients')
}

/** A redirect that is not followed leaves the attempt to time out. */
function followRedirect(options: Options, state: State, ctx: Context, from: NodeId, to: NodeId | undefined): void {
  const { operations, servers } = options
  const { redirects } = state
  const count = redirects?.count ?? 0
  // The history says that such a read came from the server that it names.
  const isForOneServer = operations[state.at]!.server !== undefined
  const isDuplicate = redirects !== undefined && redirects.to !== from
  const isInCircle = count >= servers.length
  if (isForOneServer || isDuplicate || isInCircle) return
  state.redirects = { count: count + 1, to: to ?? servers[(servers.indexOf(from) + 1) % servers.length]! }
  sendRequest(options, state, ctx)
}

function recordOutcome(history: HistoryRecorder, reply: Exclude<Reply, { readonly outcome: 'redirect' }>): void {
  switch (reply.outcome) {
    case 'ok':
      return history.ok(reply.operation, reply.output)
    case 'fail':
      if (reply.observed !== true) return history.fail(reply.operation, reply.reason)
      return history.fail(reply.operation, reply.reason, { observed: reply.output })
    case 'info':
      return history.info(reply.operation, reply.reason)
    default:
      throw unknownOutcome(reply)
  }
}

function unknownOutcome({ outcome }: { readonly outcome: unknown }): Error {
  const outcomes = `'ok', 'fail' (no effect), 'info' (unknown) or 'redirect'`
  return new TypeError(`reply of workloadClient returned the outcome ${JSON.stringify(outcome)}. Use ${outcomes}`)
}

function finish(options: Options, state: State, ctx: Context): void {
  ctx.cancelTimer('timeout')
  state.waiting = false
  delete state.redirects
  delete state.prepared
  state.at++
  awaitNext(options, state, ctx)
}
