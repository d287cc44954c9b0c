import type { NodeId } from '../../../sim/machine/machine.ts'
import { lastIndex } from './log.ts'
import type { Raft } from './raft.ts'
import { refuseAsFollower } from './replies.ts'

/**
 * Becomes a follower, as any server does on seeing a higher term (section 5.1). The new term is persisted with the next
 * journal write, at the latest before a reply is sent.
 */
export function becomeFollower(raft: Raft, term: number, leader: NodeId | null): void {
  const { state, ctx } = raft
  const changes = state.role !== 'follower' || term > state.term
  if (term > state.term) {
    state.term = term
    state.votedFor = null
  }
  if (state.leadership !== null) {
    for (const read of state.leadership.reads) if (read.server === ctx.self) refuseAsFollower(ctx, read, leader, state)
    if (state.leadership.transfer?.waiter) refuseAsFollower(ctx, state.leadership.transfer.waiter, leader, state)
    if (state.leadership.joining !== null) refuseAsFollower(ctx, state.leadership.joining.waiter, leader, state)
    state.leadership = null
    armElection(raft)
  }
  if (state.role !== 'follower') ctx.cancelTimer('heartbeat')
  state.role = 'follower'
  state.isSuccessor = false
  state.leaderId = leader
  state.votes.length = 0
  if (changes) ctx.note('became follower', { term })
}

/** Increments the term and votes for itself (section 5.2). The vote counts once it is durable. */
export function becomeCandidate(raft: Raft, isSuccessor: boolean): void {
  const { state, ctx } = raft
  state.role = 'candidate'
  state.isSuccessor = isSuccessor
  state.term++
  state.votedFor = ctx.self
  state.leaderId = null
  state.votes.length = 0
  armElection(raft)
  ctx.note('became candidate', { term: state.term, lastIndex: lastIndex(state.log) })
}

/** Records a message from the current leader and resets the election timer. */
export function recordLeaderContact(raft: Raft, leader: NodeId): void {
  const { state, ctx } = raft
  state.leaderId = leader
  state.leaderHeardMs = ctx.now
  armElection(raft)
}

/**
 * Whether this server is the leader or has heard from it within the minimum election timeout. If so, the leader is
 * alive and another server's timeout is no reason to replace it.
 */
export function hasLiveLeader(raft: Raft): boolean {
  const { state, ctx } = raft
  if (state.leadership !== null) return true
  return state.leaderId !== null && ctx.now - state.leaderHeardMs < raft.options.electionTimeoutMs[0]
}

/** The size at which decoding a snapshot takes noticeable time. `BYTES_PER_MS` estimates the rate on a busy host. */
export const LARGE_BYTES = 1 << 20
const BYTES_PER_MS = 10_000

/** Extends the election timeout by the time needed to decode a large snapshot, when no heartbeats are handled. */
export function extendTimeoutForSnapshot(raft: Raft, bytes: number): void {
  const { ctx } = raft
  if (bytes < LARGE_BYTES) return
  const [minMs, maxMs] = raft.options.electionTimeoutMs
  const workMs = Math.ceil(bytes / BYTES_PER_MS)
  ctx.setTimer('election', [minMs + workMs, maxMs + workMs])
}

/** Resets the election timer. A new random timeout each time makes split votes rare and short-lived (section 5.2). */
export function armElection(raft: Raft): void {
  const { ctx } = raft
  ctx.setTimer('election', raft.options.electionTimeoutMs)
}

/**
 * After a split vote, waits longer than the maximum election timeout, so the best candidate runs unopposed. Randomness
 * alone resolves splits slowly if a sync takes a large part of the timeout range. A fixed timeout is left unchanged,
 * because scripted elections depend on it.
 */
export function deferElection(raft: Raft): void {
  const [minMs, maxMs] = raft.options.electionTimeoutMs
  if (minMs < maxMs) raft.ctx.setTimer('election', [maxMs, 2 * maxMs - minMs])
}
