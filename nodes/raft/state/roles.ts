import type { NodeId } from '../../../sim/machine/machine.ts'
import { lastIndex } from './log.ts'
import type { Raft } from './raft.ts'
import { refuseAsFollower } from './replies.ts'

/**
 * Whoever sees a later term takes it over and becomes a follower, whatever it was (section 5.1). The term is written
 * down with the next thing that is, at the latest before an answer.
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
    if (state.leadership.transfer !== null) refuseAsFollower(ctx, state.leadership.transfer.waiter, leader, state)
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

/** Votes for itself in a term of its own (section 5.2). Its vote counts once it is durable. */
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

/** The leader of this term has said something, whatever it was: no election for now. */
export function heardLeader(raft: Raft, leader: NodeId): void {
  const { state, ctx } = raft
  state.leaderId = leader
  state.leaderHeardMs = ctx.now
  armElection(raft)
}

/**
 * True where this server leads, or has heard of a leader within the shortest election timeout, so that nobody who
 * waited his time out can have missed that leader for the leader's own fault.
 */
export function hearsLeader(raft: Raft): boolean {
  const { state, ctx } = raft
  if (state.leadership !== null) return true
  return state.leaderId !== null && ctx.now - state.leaderHeardMs < raft.options.electionTimeoutMs[0]
}

/** From this size on it takes a server noticeable time to read a snapshot, and about so much of it a millisecond, on a busy one. */
export const LARGE_BYTES = 1 << 20
const BYTES_PER_MS = 10_000

/** A server that installs a large snapshot hears nobody meanwhile: what it has not heard says nothing of its leader. */
export function allowForReading(raft: Raft, bytes: number): void {
  const { ctx } = raft
  if (bytes < LARGE_BYTES) return
  const [minMs, maxMs] = raft.options.electionTimeoutMs
  const workMs = Math.ceil(bytes / BYTES_PER_MS)
  ctx.setTimer('election', [minMs + workMs, maxMs + workMs])
}

/** The timeout is drawn anew each time, so that votes are split rarely, and heal (section 5.2). */
export function armElection(raft: Raft): void {
  const { ctx } = raft
  ctx.setTimer('election', raft.options.electionTimeoutMs)
}

/**
 * After a split vote: waits out the longest timeout of the first candidate, who so has the next election to itself.
 * Chance alone heals splits slowly where a candidate's sync takes a good part of the range of timeouts.
 * A timeout without a range is left alone: who sets one stages elections, and wants them when they said.
 */
export function standBack(raft: Raft): void {
  const [minMs, maxMs] = raft.options.electionTimeoutMs
  if (minMs < maxMs) raft.ctx.setTimer('election', [maxMs, 2 * maxMs - minMs])
}
