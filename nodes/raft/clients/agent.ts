import type { ClientContext, Context, Machine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Answered, Ask, AskedOutcome, ServerStatus, StatusReply } from '../messages/asking.ts'
import type { ClusterChange } from '../messages/cluster-change.ts'
import {
  type ClientTimer,
  learn,
  perform,
  raftClient,
  type RaftClientConfiguration,
  type RaftClientState,
} from './client.ts'
import type { RaftMessage } from '../messages/messages.ts'
import type { Command } from '../messages/state-machine.ts'
import { ToldContext } from './told-context.ts'

export interface RaftAgentConfiguration extends Omit<RaftClientConfiguration, 'operations'> {
  /** The maximum number of queued requests. Further requests are rejected. */
  readonly maxWaiting?: number
}

/** A pending status query to all servers, with the replies received so far. */
interface Poll {
  readonly serial: number
  readonly asker: NodeId
  readonly id: number
  readonly asked: NodeId[]
  readonly heard: Map<NodeId, ServerStatus>
}

interface QueuedRequest {
  readonly asker: NodeId
  readonly id: number
  readonly command: Command | ClusterChange
}

interface PollTimer {
  readonly type: 'poll'
  readonly serial: number
}

export type AgentTimer = ClientTimer | PollTimer

export interface AgentState {
  readonly client: RaftClientState
  /** Counters that assign ids to operations and to polls. */
  operations: number
  polls: number
  current: QueuedRequest | null
  readonly waiting: QueuedRequest[]
  readonly polling: Map<number, Poll>
}

type Ctx = Context<RaftMessage, AgentTimer>

export const MAX_WAITING = 256

/**
 * A Raft client that runs requests on behalf of the CLI, a script or a web page. Like `raftClient`, it has its own
 * session, runs one command at a time, and retries on another server with the same serial number. Status queries bypass
 * the queue and go to all servers at once.
 */
export function raftAgent(configuration: RaftAgentConfiguration): Machine<AgentState, RaftMessage, AgentTimer> {
  const { maxWaiting = MAX_WAITING, ...rest } = configuration
  const rules: RaftClientConfiguration = { ...rest, operations: [] }
  const client = raftClient(rules)
  const clientContext = (state: AgentState, ctx: Ctx): ToldContext =>
    new ToldContext(ctx, (result) => finishCurrent(state, ctx, result))
  const startNext = (state: AgentState, ctx: Ctx): void => {
    if (state.current !== null) return
    const next = state.waiting.shift()
    if (next === undefined) return
    state.current = next
    perform(rules, state.client, clientContext(state, ctx), { id: state.operations++, atMs: 0, input: next.command })
  }
  return {
    start: (ctx) => ({
      // The cast is safe: a client without a workload does not use `ctx.history` at startup.
      client: client.start(ctx as unknown as ClientContext<RaftMessage, ClientTimer>),
      operations: 0,
      polls: 0,
      current: null,
      waiting: [],
      polling: new Map(),
    }),
    onMessage: (state, ctx, from, message) => {
      if (message.type === 'Ask') onAsk(rules, maxWaiting, state, ctx, from, message)
      else if (message.type === 'StatusReply') onStatusReply(rules, state, ctx, from, message)
      else client.onMessage(state.client, clientContext(state, ctx), from, message)
      startNext(state, ctx)
    },
    onTimer: (state, ctx, timer) => {
      if (typeof timer === 'string') client.onTimer(state.client, clientContext(state, ctx), timer)
      else endPoll(state, ctx, timer.serial)
      startNext(state, ctx)
    },
    onPeer: (state, ctx, peer, status) => {
      client.onPeer!(state.client, clientContext(state, ctx), peer, status)
      startNext(state, ctx)
    },
  }
}

function onAsk(
  rules: RaftClientConfiguration,
  maxWaiting: number,
  state: AgentState,
  ctx: Ctx,
  asker: NodeId,
  { id, command }: Ask,
): void {
  if (command === null) poll(rules, state, ctx, asker, id)
  else if (state.waiting.length < maxWaiting) state.waiting.push({ asker, id, command })
  else answer(ctx, asker, id, { outcome: 'failed', reason: 'too much is asked at once' })
}

/** Sends the result of the current request to its caller. */
function finishCurrent(state: AgentState, ctx: Ctx, result: AskedOutcome): void {
  const { current } = state
  if (current === null) return
  state.current = null
  answer(ctx, current.asker, current.id, result)
}

function answer(ctx: Ctx, asker: NodeId, id: number, result: AskedOutcome): void {
  const answered: Answered = { type: 'Answered', id, result }
  ctx.send(asker, answered)
}

const DEFAULT_SERVER_TIMEOUT_MS: Millis = 150

function poll(rules: RaftClientConfiguration, state: AgentState, ctx: Ctx, asker: NodeId, id: number): void {
  const serial = state.polls++
  const asked = [...rules.servers, ...state.client.added]
  state.polling.set(serial, { serial, asker, id, asked, heard: new Map() })
  for (const server of asked) ctx.send(server, { type: 'Status', serial })
  ctx.setTimer({ type: 'poll', serial }, rules.serverTimeoutMs ?? DEFAULT_SERVER_TIMEOUT_MS)
}

function onStatusReply(
  rules: RaftClientConfiguration,
  state: AgentState,
  ctx: Ctx,
  server: NodeId,
  { type: _type, serial, ...status }: StatusReply,
): void {
  const polled = state.polling.get(serial)
  if (polled === undefined || !polled.asked.includes(server)) return
  polled.heard.set(server, { server, status })
  for (const added of status.servers) {
    const address = status.addresses?.[added]
    if (polled.asked.includes(added) || address === undefined || address === null) continue
    learn(rules, state.client, ctx, added, address)
    polled.asked.push(added)
    ctx.send(added, { type: 'Status', serial })
  }
  if (polled.heard.size < polled.asked.length) return
  ctx.cancelTimer({ type: 'poll', serial })
  endPoll(state, ctx, serial)
}

function endPoll(state: AgentState, ctx: Ctx, serial: number): void {
  const polled = state.polling.get(serial)
  if (polled === undefined) return
  state.polling.delete(serial)
  const servers = membersOf(polled).map((server) => polled.heard.get(server) ?? { server, status: null })
  answer(ctx, polled.asker, polled.id, { outcome: 'status', servers })
}

/** Returns the members according to the leader with the highest term, or all queried servers if none leads. */
function membersOf({ asked, heard }: Poll): readonly NodeId[] {
  let latest: ServerStatus['status'] = null
  for (const { status } of heard.values()) {
    if (status?.role === 'leader' && status.term > (latest?.term ?? 0)) latest = status
  }
  return latest?.servers ?? asked
}
