import type { Context, Machine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { type AgentState, type AgentTimer, raftAgent } from '../../raft/clients/agent.ts'
import type { RaftMessage } from '../../raft/messages/messages.ts'
import { raftServer } from '../../raft/server.ts'
import type { RaftOptions } from '../../raft/state/raft.ts'
import type { RaftState, RaftTimer } from '../../raft/state/state.ts'
import { type Registry, registry } from './registry.ts'

export interface ControlConfiguration extends Partial<RaftOptions> {
  /** The nodes that replicate the registry with Raft. Use at most five to seven, whatever the cluster's size. */
  readonly voters: readonly NodeId[]
  readonly serverTimeoutMs?: Millis
  readonly timeToRetryMs?: Millis
}

export interface ControlState {
  /** Null if this node is not a voter, or has lost its disk and so must not vote again. */
  readonly server: RaftState<Registry> | null
  readonly agent: AgentState
}

/** The message types for the Raft client. All others go to the Raft server. */
const FOR_AGENT: ReadonlySet<string> = new Set(['Ask', 'ClientReply', 'StatusReply'])

/** The control plane of a node: a registry client and, on voters, a Raft server. */
export function controlNode(
  configuration: ControlConfiguration,
): Machine<ControlState, RaftMessage, RaftTimer | AgentTimer> {
  const { voters, serverTimeoutMs = 150, timeToRetryMs = 2_000, ...options } = configuration
  const agent = raftAgent({ servers: voters, stateMachine: registry, serverTimeoutMs, timeToRetryMs })
  const server = raftServer({ ...options, servers: voters, stateMachine: registry })
  const isVoter = (ctx: Context<RaftMessage, RaftTimer>): boolean =>
    voters.includes(ctx.self) && ctx.disk.list().length > 0
  return {
    start: (ctx) => ({ server: isVoter(ctx) ? server.start(ctx) : null, agent: agent.start(ctx) }),
    onMessage: (state, ctx, from, message) => {
      if (FOR_AGENT.has(message.type)) agent.onMessage(state.agent, ctx, from, message)
      else if (state.server !== null) server.onMessage(state.server, ctx, from, message)
    },
    onTimer: (state, ctx, timer) => {
      if (timer !== 'election' && timer !== 'heartbeat') agent.onTimer(state.agent, ctx, timer)
      else if (state.server !== null) server.onTimer(state.server, ctx, timer)
    },
    onPeer: (state, ctx, peer, status) => agent.onPeer!(state.agent, ctx, peer, status),
  }
}
