import type { Context, Machine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { ForwardingContext } from '../../forwarding-context.ts'
import type { Ask, Withdraw } from '../messages/asking.ts'
import type { RaftMessage } from '../messages/messages.ts'
import { type AgentState, type AgentTimer, MAX_WAITING, raftAgent, type RaftAgentConfiguration } from './agent.ts'
import { DEFAULT_TIME_TO_RETRY_MS } from './client.ts'

export interface SessionPoolConfiguration extends RaftAgentConfiguration {
  /** The maximum number of commands in flight. */
  readonly maxSessions?: number
}

interface WaitingRequest {
  readonly asker: NodeId
  readonly request: Ask
  readonly askedMs: Millis
}

export interface SessionPoolState {
  /** One agent for each session, created on demand. The first also runs the status queries. */
  readonly agents: AgentState[]
  readonly waiting: WaitingRequest[]
  /** The leader according to the session that finished last, so that an idle session need not find it again. */
  leader: NodeId | null
}

interface SessionTimer {
  readonly type: 'session'
  readonly index: number
  readonly timer: AgentTimer
}

/** `expire`: the oldest waiting request may have waited too long. */
type PoolTimer = SessionTimer | 'expire'

type Ctx = Context<RaftMessage, PoolTimer>

/** Enough to fill the leader's batches. Every server keeps each session's last answer until the session expires. */
const MAX_SESSIONS = 64
/** The share of its time that a request may wait. If it started any later, its outcome would probably be unknown. */
const MAX_WAITING_SHARE = 0.9

/**
 * Runs commands concurrently. Servers detect a duplicate by its session's latest serial number, so each command in
 * flight needs a session of its own. Further commands wait in order, and beyond `maxWaiting` they are refused.
 * The wait counts towards `timeToRetryMs`.
 */
export function raftSessionPool(
  configuration: SessionPoolConfiguration,
): Machine<SessionPoolState, RaftMessage, PoolTimer> {
  const { maxSessions = MAX_SESSIONS, maxWaiting = MAX_WAITING, ...agentConfiguration } = configuration
  const { timeToRetryMs = DEFAULT_TIME_TO_RETRY_MS } = configuration
  const maxWaitMs = MAX_WAITING_SHARE * timeToRetryMs
  const agent = raftAgent(agentConfiguration)

  const findIdleSession = ({ agents }: SessionPoolState, ctx: Ctx): number | undefined => {
    const idle = agents.findIndex(({ current }) => current === null)
    if (idle >= 0) return idle
    if (agents.length >= maxSessions) return undefined
    const started = agent.start(new SessionContext(ctx, agents.length))
    // All sessions share one list of the servers that have joined.
    return agents.push({ ...started, client: { ...started.client, added: agents[0]!.client.added } }) - 1
  }

  const dropExpired = ({ waiting }: SessionPoolState, ctx: Ctx): void => {
    while (waiting.length > 0 && ctx.now >= waiting[0]!.askedMs + maxWaitMs)
      refuse(ctx, waiting.shift()!, 'the request could not start in time; try again later')
  }

  const startWaiting = (state: SessionPoolState, ctx: Ctx): void => {
    dropExpired(state, ctx)
    while (state.waiting.length > 0) {
      const index = findIdleSession(state, ctx)
      if (index === undefined) {
        const leftMs = state.waiting[0]!.askedMs + maxWaitMs - ctx.now
        // Clocks are rounded, so a timer for a tiny remainder could fire again and again at the same time.
        return ctx.setTimer('expire', Math.ceil(leftMs))
      }
      const { asker, request, askedMs } = state.waiting.shift()!
      const ownCtx = new SessionContext(ctx, index)
      state.agents[index]!.client.leader = state.leader
      agent.onMessage(state.agents[index]!, ownCtx, asker, request)
      // This replaces the session's own timer, which would allow the whole time again.
      if (ctx.now > askedMs) ownCtx.setTimer('give up', askedMs + timeToRetryMs - ctx.now)
    }
  }

  const onCommand = (state: SessionPoolState, ctx: Ctx, asker: NodeId, request: Ask): void => {
    state.waiting.push({ asker, request, askedMs: ctx.now })
    startWaiting(state, ctx)
    if (state.waiting.length <= maxWaiting) return
    const reason = `too many requests (${maxSessions} are running and ${maxWaiting} are waiting); try again later`
    refuse(ctx, state.waiting.pop()!, reason)
  }

  const inSession = (
    state: SessionPoolState,
    ctx: Ctx,
    index: number,
    handle: (own: AgentState, ownCtx: SessionContext) => void,
  ): void => {
    const own = state.agents[index]!
    const wasBusy = own.current !== null
    handle(own, new SessionContext(ctx, index))
    if (!wasBusy || own.current !== null) return
    state.leader = own.client.leader
    startWaiting(state, ctx)
  }

  return {
    start: (ctx) => ({ agents: [agent.start(new SessionContext(ctx, 0))], waiting: [], leader: null }),
    onMessage: (state, ctx, from, message) => {
      if (message.type === 'Withdraw') return withdraw(state, ctx, from, message)
      if (message.type === 'Ask' && message.command !== null) return onCommand(state, ctx, from, message)
      const index = message.type === 'ClientReply' ? findSession(state, message.session) : 0
      if (index >= 0) inSession(state, ctx, index, (own, ownCtx) => agent.onMessage(own, ownCtx, from, message))
    },
    onTimer: (state, ctx, fired) => {
      if (fired === 'expire') startWaiting(state, ctx)
      else inSession(state, ctx, fired.index, (own, ownCtx) => agent.onTimer(own, ownCtx, fired.timer))
    },
    onPeer: (state, ctx, peer, status) => {
      for (const index of state.agents.keys())
        inSession(state, ctx, index, (own, ownCtx) => agent.onPeer!(own, ownCtx, peer, status))
    },
  }
}

function withdraw({ waiting }: SessionPoolState, ctx: Ctx, from: NodeId, { id }: Withdraw): void {
  const index = waiting.findIndex(({ asker, request }) => asker === from && request.id === id)
  if (index < 0) return
  const [withdrawn] = waiting.splice(index, 1)
  refuse(ctx, withdrawn!, 'the client hung up before the request could start')
}

function refuse(ctx: Ctx, { asker, request }: WaitingRequest, reason: string): void {
  ctx.send(asker, { type: 'Answered', id: request.id, result: { outcome: 'failed', reason } })
}

function findSession({ agents }: SessionPoolState, name: string): number {
  return agents.findIndex(({ client }) => client.session === name || client.name === name)
}

/** Gives a session timers of its own. */
class SessionContext extends ForwardingContext<RaftMessage, AgentTimer | PoolTimer> {
  private readonly index: number

  constructor(outer: Ctx, index: number) {
    super(outer)
    this.index = index
  }

  override setTimer(timer: AgentTimer, after: Millis | readonly [min: Millis, max: Millis]): void {
    this.outer.setTimer({ type: 'session', index: this.index, timer }, after)
  }

  override cancelTimer(timer: AgentTimer): void {
    this.outer.cancelTimer({ type: 'session', index: this.index, timer })
  }
}
