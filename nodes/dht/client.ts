import type { ClientContext, ClientMachine, Millis, NodeId, PlainData } from '../../sim/machine/machine.ts'
import type { HttpRequest } from '../system/http/messages.ts'
import { type ClientMessage, httpRequestOf, type Reply, replyIn } from './client-api.ts'
import type { Member } from './messages/member.ts'
import type { Context, DhtRequest, ShownEvent } from './messages/requests.ts'

/** A workload operation. Unless it is blind, a write carries the context of the client's last read of the key. */
export type Wish =
  | { readonly action: 'get'; readonly key: string }
  | { readonly action: 'put'; readonly key: string; readonly value: string; readonly isBlind: boolean }
  | { readonly action: 'delete'; readonly key: string; readonly isBlind: boolean }
  /** `join` and `leave` are sent to `node` itself. `remove` and `add` are sent to any other node. */
  | { readonly action: 'join' | 'leave' | 'remove' | 'add'; readonly node: NodeId }
  | Probe

/** An HTTP request that changes nothing, and may be invalid. Its output is the status. */
type Probe = { readonly action: 'probe'; readonly request: HttpRequest }

/** An operation as recorded in the history. `saw` lists the values that a write replaces, or is null if it is blind. */
export type DhtInput =
  | { readonly action: 'get'; readonly key: string }
  | { readonly action: 'put'; readonly key: string; readonly value: string; readonly saw: readonly string[] | null }
  | { readonly action: 'delete'; readonly key: string; readonly saw: readonly string[] | null }
  | { readonly action: 'join' | 'leave' | 'remove' | 'add'; readonly node: NodeId }
  | Probe

/** An operation in a few words, such as `get apple`. */
export function describeInput(input: Wish | DhtInput): string {
  if (input.action === 'probe') return `${input.request.method} ${input.request.path}`
  return `${input.action} ${'key' in input ? input.key : input.node}`
}

export interface DhtOperation {
  readonly id: number
  /** The earliest start time, relative to the start of the workload. */
  readonly atMs: Millis
  /** `via` sends the first attempt to this node instead of a random one. */
  readonly input: Wish & { readonly via?: NodeId }
}

export interface DhtClientConfiguration {
  readonly servers: readonly NodeId[]
  readonly operations: readonly DhtOperation[]
  /** How long to wait for one server before trying another. */
  readonly serverTimeoutMs: Millis
  /** The timeout of the whole request, including retries. */
  readonly timeToRetryMs: Millis
  readonly pauseMs?: Millis
  /** Send HTTP requests to the routes of `dht-kv`, instead of the messages that those routes make. */
  readonly usesHttp?: boolean
  /** Run overdue reads and writes instead of skipping them, for slow clients on real processes. */
  readonly catchesUp?: boolean
  /** When the last operation is due, measured from the start of the run. None starts more than `LATE_MS` later. */
  readonly endsAtMs?: Millis
}

type ClientTimer = 'next' | 'retry' | 'give up'

interface ClientState {
  /** The index of the next operation in the workload. */
  next: number
  /** The offset from workload time to this incarnation's clock. */
  readonly shiftMs: Millis
  current: DhtOperation | null
  attempts: number
  /** How many of the attempts were answered with a status that means that they had no effect. */
  refusals: number
  /** During an `add`, the member to add, once it has been found in the membership events. */
  added: Member | null
  server: NodeId
  /** The result of the last read of each key. */
  readonly read: Map<string, { readonly values: readonly string[]; readonly context: Context }>
}

type Ctx = ClientContext<ClientMessage, ClientTimer>

/** Each attempt has its own request id: operation id × ATTEMPTS + attempt number. */
const ATTEMPTS = 64

/** A client that runs its operations sequentially on random nodes, and tries another node after a 503, a 504 or a timeout. */
export function dhtClient(client: DhtClientConfiguration): ClientMachine<ClientState, ClientMessage, ClientTimer> {
  return {
    start: (ctx) => start(client, ctx),
    onMessage: (state, ctx, _from, message) => {
      const reply = replyIn(message)
      if (reply === undefined || state.current === null) return
      if (Math.floor(reply.id / ATTEMPTS) === state.current.id) onReply(client, state, ctx, reply)
    },
    onTimer: (state, ctx, timer) => {
      if (timer === 'next') begin(client, state, ctx)
      else if (state.current === null) return
      else if (timer === 'retry') sendRequest(client, state, ctx, state.current)
      else giveUp(client, state, ctx, state.current)
    },
    onPeer: (state, ctx, peer, status) => {
      if (status === 'down' && state.current !== null && state.server === peer) {
        ctx.setTimer('retry', client.pauseMs ?? PAUSE_MS)
      }
    },
  }
}

const PAUSE_MS = 50

function start(client: DhtClientConfiguration, ctx: Ctx): ClientState {
  const { operations } = client
  // Resume after the last operation that was started, so that skipped operations stay skipped.
  let next = operations.length
  while (next > 0 && !ctx.history.begun(operations[next - 1]!.id)) next--
  // A restart resets the clock. Start the remaining operations now, keeping their planned spacing.
  const shiftMs = next > 0 && next < operations.length ? -operations[next]!.atMs : 0
  const state: ClientState = {
    next,
    shiftMs,
    current: null,
    attempts: 0,
    refusals: 0,
    added: null,
    server: '',
    read: new Map(),
  }
  awaitNext(client, state, ctx)
  return state
}

function awaitNext(client: DhtClientConfiguration, state: ClientState, ctx: Ctx): void {
  const operation = client.operations[state.next]
  if (operation !== undefined) ctx.setTimer('next', Math.max(0, operation.atMs + state.shiftMs - ctx.now))
}

/** Operations that are later than this are skipped, so that the system can settle before the run ends. */
const LATE_MS = 2_500

function shouldSkip(
  { catchesUp = false }: DhtClientConfiguration,
  { atMs, input }: DhtOperation,
  nowMs: Millis,
): boolean {
  return atMs < nowMs - LATE_MS && !(catchesUp && 'key' in input)
}

/** Uses the run's elapsed time, because a restart resets the client's own clock and schedule. */
function isOver({ endsAtMs = Infinity }: DhtClientConfiguration, ctx: Ctx): boolean {
  return (ctx.history.elapsedMs?.() ?? 0) > endsAtMs + LATE_MS
}

function begin(client: DhtClientConfiguration, state: ClientState, ctx: Ctx): void {
  const { operations } = client
  if (isOver(client, ctx)) return
  while (state.next < operations.length && shouldSkip(client, operations[state.next]!, ctx.now - state.shiftMs))
    state.next++
  const operation = operations[state.next++]
  if (operation === undefined) return
  state.current = operation
  state.attempts = 0
  state.refusals = 0
  state.added = null
  ctx.history.invoke(operation.id, inputOf(state, operation.input) as PlainData)
  ctx.setTimer('give up', client.timeToRetryMs)
  sendRequest(client, state, ctx, operation)
}

function inputOf({ read }: ClientState, planned: Wish): DhtInput {
  if (planned.action !== 'put' && planned.action !== 'delete') return planned
  const { isBlind, ...rest } = planned
  return { ...rest, saw: isBlind ? null : (read.get(planned.key)?.values ?? []) }
}

function sendRequest(client: DhtClientConfiguration, state: ClientState, ctx: Ctx, operation: DhtOperation): void {
  state.server = serverFor(client, state, ctx, operation)
  const id = operation.id * ATTEMPTS + Math.min(state.attempts, ATTEMPTS - 1)
  state.attempts++
  ctx.send(state.server, messageOf(client, state, id, operation.input))
  ctx.setTimer('retry', client.serverTimeoutMs)
}

/** Picks a server. Each operation has its own random stream, so removing one does not affect the others. */
function serverFor({ servers }: DhtClientConfiguration, state: ClientState, ctx: Ctx, operation: DhtOperation): NodeId {
  const { id, input } = operation
  if (input.action === 'join' || input.action === 'leave') return input.node
  if (input.via !== undefined && state.attempts === 0) return input.via
  const avoided =
    input.action === 'remove' || input.action === 'add' ? input.node : state.attempts > 0 ? state.server : ''
  const others = servers.filter((server) => server !== avoided)
  return ctx.random.named(`operation ${id}`).pick(others.length === 0 ? servers : others)
}

function messageOf(client: DhtClientConfiguration, state: ClientState, id: number, planned: Wish): ClientMessage {
  if (planned.action === 'probe') return { type: 'http/request', id, request: planned.request }
  const request = requestOf(state, planned)
  if (client.usesHttp === true) return { type: 'http/request', id, request: httpRequestOf(request) }
  return { type: 'Request', id, request }
}

function requestOf({ read, added }: ClientState, planned: Exclude<Wish, Probe>): DhtRequest {
  switch (planned.action) {
    case 'get':
      return { type: 'GET', key: planned.key }
    case 'put':
      return { type: 'PUT', key: planned.key, value: planned.value, ...contextOf(read, planned) }
    case 'delete':
      return { type: 'DELETE', key: planned.key, ...contextOf(read, planned) }
    case 'join':
      return { type: 'JOIN' }
    case 'leave':
      return { type: 'SHUTDOWN' }
    case 'remove':
      return { type: 'REMOVE', nodeId: planned.node, force: true }
    case 'add':
      return added === null ? { type: 'EVENTS' } : { type: 'ADD', member: added }
  }
}

function contextOf(read: ClientState['read'], { key, isBlind }: Wish & { isBlind: boolean; key: string }): object {
  return isBlind ? {} : { context: read.get(key)?.context ?? [] }
}

function onReply(client: DhtClientConfiguration, state: ClientState, ctx: Ctx, reply: Reply): void {
  const { id, input } = state.current!
  const { status, body, events } = reply
  if (status !== 200 && status !== 504) state.refusals++
  if (status === 503 || status === 504) {
    ctx.setTimer('retry', client.pauseMs ?? PAUSE_MS)
    return
  }
  if (input.action === 'add' && state.added === null && events !== undefined) {
    onEvents(client, state, ctx, state.current!, events)
    return
  }
  const attempts = state.attempts - state.refusals
  if (input.action === 'get' && (status === 200 || status === 404)) {
    const { values = [], context = [] } = body
    state.read.set(input.key, { values, context })
    ctx.history.ok(id, { values })
  } else if (input.action === 'probe') ctx.history.ok(id, { status })
  else if (status === 200) ctx.history.ok(id, { attempts })
  else if ((status === 413 || status === 507) && attempts > 0) {
    // The key or its node had no room for this attempt, but an earlier one may have been stored.
    ctx.history.info(id, body.error)
  } else ctx.history.fail(id, body.error)
  finish(client, state, ctx)
}

/** The second step of an `add`: finds the last member at that address in the events, and requests its addition. */
function onEvents(
  client: DhtClientConfiguration,
  state: ClientState,
  ctx: Ctx,
  operation: DhtOperation,
  events: readonly ShownEvent[],
): void {
  const { id, input } = operation
  const last = [...events].reverse().find(({ uri }) => input.action === 'add' && uri === input.node)
  if (last === undefined) {
    ctx.history.fail(id, 'nobody knows that node')
    finish(client, state, ctx)
    return
  }
  const { nodeId, name, uri, tokens } = last
  state.added = { id: nodeId, name, uri, tokens: tokens.map(({ value }) => value) }
  sendRequest(client, state, ctx, operation)
}

/** The reason of an unknown outcome if only one request can still take effect, so that the write runs at most once. */
export const ONE_OPEN_REQUEST = 'no answer in time, with one request open'

/** Ends an operation that timed out. A read fails, and so does an operation whose every attempt was refused. */
function giveUp(client: DhtClientConfiguration, state: ClientState, ctx: Ctx, { id, input }: DhtOperation): void {
  const openRequests = state.attempts - state.refusals
  if (input.action === 'get' || openRequests === 0) ctx.history.fail(id, 'no answer in time')
  else ctx.history.info(id, openRequests === 1 ? ONE_OPEN_REQUEST : 'no answer in time')
  finish(client, state, ctx)
}

function finish(client: DhtClientConfiguration, state: ClientState, ctx: Ctx): void {
  state.current = null
  ctx.cancelTimer('retry')
  ctx.cancelTimer('give up')
  awaitNext(client, state, ctx)
}
