import type { Address, ClientContext, ClientMachine, Millis, NodeId, PlainData } from '../../../sim/machine/machine.ts'
import { type ClusterChange, isClusterChange } from '../messages/cluster-change.ts'
import type { ClientReply, RaftMessage } from '../messages/messages.ts'
import type { Command, StateMachine } from '../messages/state-machine.ts'
import { NO_SESSION, STORE_IS_FULL } from '../messages/refusal.ts'

/** One operation of a client's workload. */
export interface ClientOperation {
  /** Increases through the workload. */
  readonly id: number
  /** The earliest start time, relative to the start of the workload. */
  readonly atMs: Millis
  readonly input: Command | ClusterChange
}

export interface RaftClientConfiguration {
  readonly servers: readonly NodeId[]
  readonly operations: readonly ClientOperation[]
  readonly stateMachine: StateMachine
  /** How long to wait for one server before trying another. */
  readonly serverTimeoutMs?: Millis
  /** The timeout of the whole request, including retries. */
  readonly timeToRetryMs?: Millis
  /** The delay before a retry when no leader is known or the server is busy. */
  readonly pauseMs?: Millis
  /** Where to send reads: to the leader once it is known, or to any server, which gets a read index from the leader. */
  readonly readsFrom?: 'leader' | 'any server'
  /** Must match the servers' setting. If finite, the client opens a session first and replaces it after idling. */
  readonly sessionTtlMs?: Millis
  /** Set for long-lived clients. Named random streams are never freed, so all operations then share one stream. */
  readonly isEndless?: boolean
  /** True if requests are never duplicated. Only then can the client know that a full store has refused every copy. */
  readonly usesStreams?: boolean
}

/** `next`: the next operation is due. `retry`: resend the request. `give up`: the request has timed out. */
export type ClientTimer = 'next' | 'retry' | 'give up'

export interface RaftClientState {
  /** A unique name for this incarnation of the client. */
  readonly name: string
  /** The session for commands, or null if none is open. Equals `name` if sessions never expire. */
  session: string | null
  /** When a server last answered in the session, on this client's clock. */
  usedMs: Millis
  /** The serial number of the latest request. Derived from the operation id, so shrinking does not change it. */
  serial: number
  /** The index of the next operation in the workload. */
  next: number
  /** The offset from workload time to this incarnation's clock. */
  readonly shiftMs: Millis
  current: ClientOperation | null
  /** The server that was contacted last, and whether a redirect led to it. */
  server: NodeId | null
  redirected: boolean
  leader: NodeId | null
  /** Servers missing from the configuration that the client has since discovered. */
  readonly added: NodeId[]
  /** On streams, the attempts at the current command that no server has refused. */
  openAttempts?: number
}

export const DEFAULT_TIME_TO_RETRY_MS: Millis = 2_000

type Configuration = Required<RaftClientConfiguration>
type Ctx = ClientContext<RaftMessage, ClientTimer>

/**
 * A Raft client that runs its operations sequentially. It starts with a random server, follows redirects, and tries
 * another server after a timeout (section 8 of the paper). Retries keep their serial number, so no command runs twice.
 * A restarted client uses a new session, because it has lost its last serial number.
 */
export function raftClient(
  configuration: RaftClientConfiguration,
): ClientMachine<RaftClientState, RaftMessage, ClientTimer> {
  const client = withDefaults(configuration)
  return {
    start: (ctx) => start(client, ctx),
    onMessage: (state, ctx, from, message) => {
      if (message.type === 'ClientReply') onReply(client, state, ctx, from, message)
    },
    onTimer: (state, ctx, timer) => onTimer(client, state, ctx, timer),
    onPeer: (state, ctx, peer, status) => {
      if (status === 'down' && state.current !== null && state.server === peer) tryAnotherServer(client, state, ctx)
    },
  }
}

function withDefaults(configuration: RaftClientConfiguration): Configuration {
  return {
    serverTimeoutMs: 150,
    timeToRetryMs: DEFAULT_TIME_TO_RETRY_MS,
    pauseMs: 30,
    readsFrom: 'leader',
    sessionTtlMs: Infinity,
    isEndless: false,
    usesStreams: false,
    ...configuration,
  }
}

/** Starts an operation that is not part of the workload. The previous operation must have finished. */
export function perform(
  configuration: RaftClientConfiguration,
  state: RaftClientState,
  ctx: Ctx,
  operation: ClientOperation,
): void {
  begin(withDefaults(configuration), state, ctx, operation)
}

function start(client: Configuration, ctx: Ctx): RaftClientState {
  const { operations } = client
  const next = operations.findIndex(({ id }) => !ctx.history.begun(id))
  const remaining = operations.slice(next < 0 ? operations.length : next)
  // A restart resets the clock. Start the remaining operations now, keeping their planned spacing.
  const shiftMs = next > 0 ? -remaining[0]!.atMs : 0
  const name = `${ctx.self}.${ctx.random.integer(0, 0x7fffffff).toString(36)}${ctx.random.integer(0, 0x7fffffff).toString(36)}`
  const state: RaftClientState = {
    name,
    session: client.sessionTtlMs < Infinity ? null : name,
    usedMs: 0,
    serial: 0,
    next: operations.length - remaining.length,
    shiftMs,
    current: null,
    server: null,
    redirected: false,
    leader: null,
    added: [],
  }
  awaitNext(client, state, ctx)
  return state
}

function onTimer(client: Configuration, state: RaftClientState, ctx: Ctx, timer: ClientTimer): void {
  switch (timer) {
    case 'next':
      beginNext(client, state, ctx)
      break
    case 'retry':
      if (state.current !== null) tryAnotherServer(client, state, ctx)
      break
    case 'give up':
      giveUp(client, state, ctx)
      break
  }
}

function awaitNext(client: Configuration, state: RaftClientState, ctx: Ctx): void {
  const operation = client.operations[state.next]
  if (operation === undefined) return
  const waitMs = operation.atMs + state.shiftMs - ctx.now
  if (waitMs > 0) ctx.setTimer('next', waitMs)
  else beginNext(client, state, ctx)
}

function beginNext(client: Configuration, state: RaftClientState, ctx: Ctx): void {
  begin(client, state, ctx, client.operations[state.next++]!)
}

function begin(client: Configuration, state: RaftClientState, ctx: Ctx, operation: ClientOperation): void {
  state.current = operation
  state.serial = operation.id + 1
  if (client.usesStreams) state.openAttempts = 0
  ctx.history.invoke(operation.id, operation.input as PlainData)
  ctx.setTimer('give up', client.timeToRetryMs)
  // Drop a session that may have expired now, before a command depends on it.
  if (client.sessionTtlMs < Infinity && ctx.now - state.usedMs > client.sessionTtlMs / 2) state.session = null
  const anywhere = client.readsFrom === 'any server' && isRead(client, operation)
  state.redirected = false
  sendRequest(
    client,
    state,
    ctx,
    anywhere || state.leader === null ? pick(client, ctx, operation, client.servers) : state.leader,
  )
}

function sendRequest(client: Configuration, state: RaftClientState, ctx: Ctx, server: NodeId): void {
  const { current, serial } = state
  if (current === null) return
  const session = sessionFor(client, state)
  state.server = server
  if (isClusterChange(current.input)) {
    ctx.send(server, { type: 'ClusterRequest', session: state.name, serial, change: current.input })
  } else if (session === null) ctx.send(server, { type: 'OpenSession', session: state.name, serial })
  else {
    if (state.openAttempts !== undefined) state.openAttempts++
    ctx.send(server, { type: 'ClientRequest', session, serial, command: current.input })
  }
  ctx.setTimer('retry', client.serverTimeoutMs)
}

/**
 * Returns the session for the current request, or null if one must be opened. Idempotent requests need no session: they
 * use the client's name, only to match the reply to the request.
 */
function sessionFor(client: Configuration, { current, name, session }: RaftClientState): string | null {
  return current !== null && (isRead(client, current) || isClusterChange(current.input)) ? name : session
}

function isRead(client: Configuration, { input }: ClientOperation): boolean {
  return !isClusterChange(input) && client.stateMachine.readOnly(input)
}

/** Picks a server. Each operation has its own random stream, so removing one does not affect the others. */
function pick({ isEndless }: Configuration, ctx: Ctx, { id }: ClientOperation, servers: readonly NodeId[]): NodeId {
  return ctx.random.named(isEndless ? 'servers' : `operation ${id}`).pick(servers)
}

/** Retries on another random server, after a timeout or when no leader is known. */
function tryAnotherServer(client: Configuration, state: RaftClientState, ctx: Ctx): void {
  const others = (state.added.length === 0 ? client.servers : [...client.servers, ...state.added]).filter(
    (id) => id !== state.server,
  )
  state.leader = null
  state.redirected = false
  sendRequest(client, state, ctx, others.length === 0 ? client.servers[0]! : pick(client, ctx, state.current!, others))
}

function onReply(client: Configuration, state: RaftClientState, ctx: Ctx, from: NodeId, reply: ClientReply): void {
  const { current } = state
  if (current === null || reply.serial !== state.serial) return
  if (reply.session !== (sessionFor(client, state) ?? state.name)) return
  const isRefusal = reply.status === 'busy' || reply.status === 'not leader' || reply.status === 'full'
  if (isRefusal && state.openAttempts !== undefined && sessionFor(client, state) !== null) state.openAttempts--
  switch (reply.status) {
    case 'ok':
      if (!isRead(client, current)) state.leader = from
      if (sessionFor(client, state) === state.session) state.usedMs = ctx.now
      ctx.history.ok(current.id, reply.answer)
      finish(client, state, ctx)
      break
    case 'session opened':
      if (sessionFor(client, state) !== null) break
      state.session = reply.opened
      state.usedMs = ctx.now
      sendRequest(client, state, ctx, from)
      break
    case 'session expired':
      // An earlier attempt may have been executed before the session expired.
      state.session = null
      ctx.history.info(current.id, 'the session expired')
      finish(client, state, ctx)
      break
    case 'refused':
      ctx.history.fail(current.id, reply.reason)
      finish(client, state, ctx)
      break
    case 'full':
      onFull(client, state, ctx, from, reply.reason)
      break
    case 'busy':
      onBusy(client, state, ctx, from)
      break
    case 'not leader':
      onRedirect(client, state, ctx, from, reply)
      break
  }
}

/** An attempt that got no reply may be in a log, or may still arrive after others have made room. */
function onFull(client: Configuration, state: RaftClientState, ctx: Ctx, from: NodeId, reason: string): void {
  const { id } = state.current!
  if (state.openAttempts === 0 || sessionFor(client, state) === null)
    ctx.history.fail(id, `${STORE_IS_FULL}: ${reason}`)
  else ctx.history.info(id, `${STORE_IS_FULL}, and an earlier attempt got no answer`)
  state.leader = from
  finish(client, state, ctx)
}

function onBusy(client: Configuration, state: RaftClientState, ctx: Ctx, from: NodeId): void {
  if (from === state.server) ctx.setTimer('retry', client.pauseMs)
}

/** Follows a redirect immediately, but not twice in a row: two servers that name each other would cause a loop. */
function onRedirect(
  client: Configuration,
  state: RaftClientState,
  ctx: Ctx,
  from: NodeId,
  { leader, address }: Extract<ClientReply, { readonly status: 'not leader' }>,
): void {
  if (from !== state.server) return
  if (leader !== null) learn(client, state, ctx, leader, address)
  if (leader === null || leader === from || state.redirected) {
    ctx.setTimer('retry', client.pauseMs)
    return
  }
  state.leader = leader
  state.redirected = true
  sendRequest(client, state, ctx, leader)
}

/** Remembers a server that joined the cluster, so that retries can use it. */
export function learn(
  { servers }: Pick<RaftClientConfiguration, 'servers'>,
  { added }: RaftClientState,
  ctx: Pick<Ctx, 'introduce'>,
  server: NodeId,
  address: Address | undefined,
): void {
  if (servers.includes(server)) return
  if (address !== undefined) ctx.introduce(server, address)
  if (!added.includes(server)) added.push(server)
}

/**
 * Ends an operation that timed out. A read, or a command that never got a session, had no effect and fails. Any other
 * command may still be executed, so its outcome is unknown.
 */
function giveUp(client: Configuration, state: RaftClientState, ctx: Ctx): void {
  const { current } = state
  if (current === null) return
  if (isRead(client, current)) ctx.history.fail(current.id, 'no answer in time')
  else if (sessionFor(client, state) === null) ctx.history.fail(current.id, NO_SESSION)
  else ctx.history.info(current.id, 'no answer in time')
  state.leader = null
  finish(client, state, ctx)
}

function finish(client: Configuration, state: RaftClientState, ctx: Ctx): void {
  state.current = null
  ctx.cancelTimer('retry')
  ctx.cancelTimer('give up')
  awaitNext(client, state, ctx)
}
