import type { NodeId } from '../../../sim/machine/machine.ts'
import { extended } from '../../../sim/machine/records.ts'
import { introduceUnknown } from '../state/introductions.ts'
import { startElection } from './election.ts'
import { lastIndex, lastTerm } from '../state/log.ts'
import type { PreVote, PreVoteReply } from '../messages/messages.ts'
import type { Raft } from '../state/raft.ts'
import { armElection, becomeFollower, hasLiveLeader } from '../state/roles.ts'

/**
 * Checks whether this server could win an election before starting one. Every election deposes the current leader, so a
 * server that was partitioned from it would otherwise disrupt a healthy cluster (dissertation, section 9.6). Pre-votes
 * are not binding, so they are not persisted.
 */
export function startPreVote(raft: Raft): void {
  const { state, ctx } = raft
  if (state.role !== 'pre-candidate') ctx.note('became pre-candidate', { term: state.term })
  state.role = 'pre-candidate'
  state.leaderId = null
  state.votes.length = 0
  armElection(raft)
  requestPreVotes(raft)
  countPreVote(raft, ctx.self)
}

/**
 * Requests a pre-vote from each server that has not granted one. Members repeat this every heartbeat, since messages
 * can be lost. A removed server may never learn that its removal is committed, so it retries only once per election
 * timeout.
 */
export function requestPreVotes(raft: Raft): void {
  const { state, ctx } = raft
  const message: PreVote = {
    type: 'PreVote',
    term: state.term + 1,
    lastLogIndex: lastIndex(state.log),
    lastLogTerm: lastTerm(state.log),
  }
  const { servers } = state.configuration
  for (const id of servers) if (id !== ctx.self && !state.votes.includes(id)) ctx.send(id, message)
  if (servers.includes(ctx.self)) ctx.setTimer('heartbeat', raft.options.heartbeatMs)
}

/** Grants a pre-vote if this server would vote for the sender and has no live leader. Its term does not change. */
export function onPreVote(raft: Raft, from: NodeId, message: PreVote): void {
  const { state, ctx } = raft
  const granted =
    message.term > state.term &&
    !hasLiveLeader(raft) &&
    raft.rules.isUpToDate(message.lastLogTerm, message.lastLogIndex, state.log)
  if (!granted) state.preVotesRefused++
  const { addresses, servers } = state.configuration
  const term = granted ? message.term : state.term
  let reply: PreVoteReply = { type: 'PreVoteReply', term, granted }
  if (addresses !== undefined) reply = extended(reply, { addresses })
  // A member hears from the leader itself, so only other servers are told who leads.
  if (!servers.includes(from) && hasLiveLeader(raft)) reply = extended(reply, { leader: state.leaderId! })
  ctx.send(from, reply)
}

/** Counts a pre-vote. Adopts a higher term from a rejection, so that the next attempt uses a term that can be won. */
export function onPreVoteReply(raft: Raft, from: NodeId, reply: PreVoteReply): void {
  const { state } = raft
  introduceUnknown(raft, reply.addresses)
  if (!reply.granted && reply.term > state.term) becomeFollower(raft, reply.term, null)
  else if (reply.granted && reply.term === state.term + 1 && state.role === 'pre-candidate') {
    countPreVote(raft, from)
  } else if (reply.leader !== undefined && state.role === 'pre-candidate') state.leaderId = reply.leader
}

function countPreVote(raft: Raft, voter: NodeId): void {
  const { state } = raft
  state.votes.push(voter)
  const { servers } = state.configuration
  if (raft.rules.tally(state.votes, servers) >= raft.rules.majority(servers.length)) {
    startElection(raft, false)
  }
}
