import type { NodeId } from '../../sim/machine/machine.ts'
import { addressesWith, addressesWithout, withAddresses } from './messages/addresses.ts'
import { appendConfiguration } from './replication/append.ts'
import type { ClusterChange } from './messages/cluster-change.ts'
import { newProgress } from './state/configuration.ts'
import { lastIndex } from './state/log.ts'
import type { Raft } from './state/raft.ts'
import { answer, refuseAsBusy, refusePermanently } from './state/replies.ts'
import { resendUnacknowledged } from './replication/replication.ts'
import { becomeFollower } from './state/roles.ts'
import type { Joining, Leadership, Progress, RaftContext, RaftState, Waiter } from './state/state.ts'
import { sendTimeoutNow } from './election/leadership-transfer.ts'

/**
 * Servers are added and removed one at a time. Every majority of the old configuration then overlaps every majority of
 * the new one, so servers can safely switch at different times (dissertation, chapter 4).
 */

/** A server that needs more catch-up rounds than this cannot keep up with the log (dissertation, section 4.2.1). */
const MAX_CATCH_UP_ROUNDS = 10

/**
 * A change must wait until the previous change and an entry of the leader's own term are committed. Until then, an
 * unknown change by an earlier leader could still take effect, and two concurrent changes can produce disjoint
 * majorities (D. Ongaro, "bug in single-server membership changes", raft-dev, 2015).
 */
export function mayChangeConfiguration({ commitIndex, configuration }: RaftState, { noOpIndex }: Leadership): boolean {
  return commitIndex >= noOpIndex && commitIndex >= configuration.index
}

/** Adds a server. It first catches up as a non-voter, because a lagging voter could stall commits. */
export function addServer(
  raft: Raft,
  leadership: Leadership,
  { server, address }: ClusterChange,
  waiter: Waiter,
): void {
  const { state, ctx } = raft
  const { joining } = leadership
  if (state.configuration.servers.includes(server)) awaitConfiguration(raft, waiter)
  else if (joining?.progress.id === server) joining.waiter = waiter
  else if (joining !== null || leadership.transfer !== null || !raft.rules.mayChangeConfiguration(state, leadership)) {
    refuseAsBusy(ctx, waiter)
  } else {
    ctx.note('server joins', { server })
    const last = lastIndex(state.log)
    const progress = newProgress(server, last)
    if (address !== undefined) ctx.introduce(server, address)
    const rounds = { round: 1, targetIndex: last, roundBeganMs: ctx.now, checkedRound: -1 }
    leadership.joining = { progress, address, waiter, ...rounds }
    if (ctx.buggify('raft: add a server that has not caught up')) admit(raft, leadership, leadership.joining)
    else resendUnacknowledged(raft, leadership, progress)
  }
}

export function removeServer(raft: Raft, leadership: Leadership, server: NodeId, waiter: Waiter): void {
  const { state, ctx } = raft
  const { servers, addresses } = state.configuration
  const { joining, transfer } = leadership
  if (!servers.includes(server)) awaitConfiguration(raft, waiter)
  else if (servers.length <= raft.options.minServers) {
    refusePermanently(ctx, waiter, `the cluster keeps at least ${raft.options.minServers} servers`)
  } else if (joining !== null || transfer !== null || !raft.rules.mayChangeConfiguration(state, leadership)) {
    refuseAsBusy(ctx, waiter)
  } else {
    const others = servers.filter((id) => id !== server)
    const remaining = { servers: others, ...withAddresses(addressesWithout(addresses, server)) }
    appendConfiguration(raft, leadership, remaining, waiter)
  }
}

/** Replies once the current configuration, which already satisfies the request, is committed. */
function awaitConfiguration({ state, ctx }: Raft, waiter: Waiter): void {
  const { configuration, commitIndex, waiting } = state
  if (configuration.index <= commitIndex) answer(ctx, waiter, { status: 'ok', answer: null })
  else waiting.set(configuration.index, waiter)
}

/**
 * Each catch-up round replicates the entries that existed when it began. The server is admitted once a round takes less
 * than an election timeout, so the remaining entries cannot stall the cluster for longer than an election would
 * (dissertation, section 4.2.1).
 */
export function catchUp(raft: Raft, leadership: Leadership, joining: Joining): void {
  const { state, ctx } = raft
  while (joining.progress.matchIndex >= joining.targetIndex) {
    if (ctx.now - joining.roundBeganMs < raft.options.electionTimeoutMs[0]) {
      ctx.note('server caught up', { server: joining.progress.id, rounds: joining.round })
      admit(raft, leadership, joining)
      return
    }
    if (joining.round === MAX_CATCH_UP_ROUNDS) {
      abandon(ctx, leadership, joining, 'is slower than the log grows')
      return
    }
    joining.round++
    joining.targetIndex = lastIndex(state.log)
    joining.roundBeganMs = ctx.now
  }
}

function admit(raft: Raft, leadership: Leadership, joining: Joining): void {
  const { state } = raft
  const { id } = joining.progress
  const servers = [...state.configuration.servers, id]
  const addresses = addressesWith(state.configuration.addresses, id, joining.address)
  appendConfiguration(raft, leadership, { servers, ...withAddresses(addresses) }, joining.waiter)
}

/** Runs once per election timeout. Gives up on a joining server that has not replied since the last check. */
export function checkJoining(ctx: RaftContext, leadership: Leadership): void {
  const { joining } = leadership
  if (joining === null) return
  if (joining.progress.ackedRound === joining.checkedRound) abandon(ctx, leadership, joining, 'does not answer')
  else joining.checkedRound = joining.progress.ackedRound
}

function abandon(ctx: RaftContext, leadership: Leadership, joining: Joining, reason: string): void {
  const { progress, waiter } = joining
  ctx.note('server does not join', { server: progress.id })
  leadership.joining = null
  refusePermanently(ctx, waiter, `${progress.id} ${reason}`)
}

/** A leader that removes itself steps down as soon as the removal is committed (dissertation, section 4.2.2). */
export function retireWhenRemoved(raft: Raft, leadership: Leadership): void {
  const { state, ctx } = raft
  if (leadership.isMember || state.configuration.index > state.commitIndex) return
  ctx.note('stepped down when removed', { term: state.term })
  sendTimeoutNow(raft, mostUpToDate(leadership.followers))
  becomeFollower(raft, state.term, null)
}

function mostUpToDate(followers: readonly Progress[]): Progress {
  return followers.reduce((best, follower) => (follower.matchIndex > best.matchIndex ? follower : best))
}
