import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Outcome } from '../messages/messages.ts'
import type { Raft } from './raft.ts'
import type { RaftContext, RaftState } from './state.ts'

/** Identifies a client request. */
export interface RequestName {
  readonly client: NodeId
  readonly session: string
  readonly serial: number
}

export function answer(ctx: RaftContext, { client, session, serial }: RequestName, outcome: Outcome): void {
  // Fast path for the common case. A spread is several times slower.
  if (outcome.status === 'ok')
    ctx.send(client, { type: 'ClientReply', session, serial, status: 'ok', answer: outcome.answer })
  else ctx.send(client, { type: 'ClientReply', session, serial, ...outcome })
}

/** Replies `not leader` with the last known leader (section 8), and its address if it was added at runtime. */
export function refuseAsFollower(
  ctx: RaftContext,
  { client, session, serial }: RequestName,
  leader: NodeId | null,
  { configuration }: Pick<RaftState, 'configuration'>,
): void {
  const address = leader === null ? undefined : configuration.addresses?.[leader]
  const reply = { type: 'ClientReply', session, serial, status: 'not leader', leader } as const
  ctx.send(client, address === undefined || address === null ? reply : { ...reply, address })
}

/** Redirects a client to the leader, or to a server that may know the leader. */
export function refer(raft: Raft, request: RequestName): void {
  const { state, ctx } = raft
  refuseAsFollower(ctx, request, state.leaderId ?? memberToTry(raft), state)
}

/**
 * Picks a redirect target on a removed server, which may never learn of the next leader. If all the servers that a
 * client knows have been removed, this is its only way to find the cluster.
 */
function memberToTry({ state, ctx, known }: Raft): NodeId | null {
  const { servers } = state.configuration
  if (servers.includes(ctx.self)) return null
  const joined = servers.filter((id) => !known.includes(id))
  return joined.length === 0 ? null : ctx.random.pick(joined)
}

export function refuseAsBusy(ctx: RaftContext, { client, session, serial }: RequestName): void {
  ctx.send(client, { type: 'ClientReply', session, serial, status: 'busy' })
}

export function refusePermanently(ctx: RaftContext, { client, session, serial }: RequestName, reason: string): void {
  ctx.send(client, { type: 'ClientReply', session, serial, status: 'refused', reason })
}

export function refuseAsFull(ctx: RaftContext, { client, session, serial }: RequestName, reason: string): void {
  ctx.send(client, { type: 'ClientReply', session, serial, status: 'full', reason })
}
