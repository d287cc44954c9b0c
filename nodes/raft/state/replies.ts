import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Outcome } from '../messages/messages.ts'
import type { Raft } from './raft.ts'
import type { RaftContext, RaftState } from './state.ts'

/** Which request of which client a reply belongs to. */
export interface RequestName {
  readonly client: NodeId
  readonly session: string
  readonly serial: number
}

export function answer(ctx: RaftContext, { client, session, serial }: RequestName, outcome: Outcome): void {
  // Nearly all are such, and a spread takes several times as long.
  if (outcome.status === 'ok')
    ctx.send(client, { type: 'ClientReply', session, serial, status: 'ok', answer: outcome.answer })
  else ctx.send(client, { type: 'ClientReply', session, serial, ...outcome })
}

/** A server that cannot serve names the latest leader it knows (section 8), and where one is that was added. */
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

/** Sends a client on: to the leader, or where it may learn of one. */
export function refer(raft: Raft, request: RequestName): void {
  const { state, ctx } = raft
  refuseAsFollower(ctx, request, state.leaderId ?? memberToTry(raft), state)
}

/**
 * A leader that has removed itself never hears of another. Once all that a client was told of are removed, it finds the
 * cluster only if they name a server that has joined since.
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

export function refuseForGood(ctx: RaftContext, { client, session, serial }: RequestName, reason: string): void {
  ctx.send(client, { type: 'ClientReply', session, serial, status: 'refused', reason })
}
