import type { NodeId } from '../../../sim/machine/machine.ts'
import { syncJournal } from '../../storage/journal.ts'
import { becomeLeader } from './leader.ts'
import { lastIndex, lastTerm } from '../state/log.ts'
import type { RequestVote, RequestVoteReply } from '../messages/messages.ts'
import { persistThenSend, recordTerm } from '../storage/persistence.ts'
import type { Raft } from '../state/raft.ts'
import { armElection, becomeCandidate, becomeFollower, hasLiveLeader, deferElection } from '../state/roles.ts'
import { castVote } from '../state/safety.ts'

/** Starts an election in a new term (section 5.2). `isSuccessor` is set during a leadership transfer. */
export function startElection(raft: Raft, isSuccessor: boolean): void {
  becomeCandidate(raft, isSuccessor)
  raft.rules.campaign(raft)
}

/** Persists the candidate's own vote before requesting others, so it cannot vote again in this term after a crash. */
export function campaign(raft: Raft): void {
  makeOwnVoteDurable(raft)
  requestVotes(raft)
}

export function makeOwnVoteDurable({ state, ctx }: Raft): void {
  recordTerm(state, ctx.disk)
  syncJournal(state.journal, ctx.disk)
  ctx.send(ctx.self, { type: 'Durable', term: state.term, index: lastIndex(state.log) })
}

/** Requests a vote from each server that has not granted one. Repeats on a timer, since messages can be lost. */
export function requestVotes(raft: Raft): void {
  const { state, ctx } = raft
  const message: RequestVote = {
    type: 'RequestVote',
    term: state.term,
    lastLogIndex: lastIndex(state.log),
    lastLogTerm: lastTerm(state.log),
    leadershipTransfer: state.isSuccessor,
  }
  for (const id of state.configuration.servers) if (id !== ctx.self && !state.votes.includes(id)) ctx.send(id, message)
  ctx.setTimer('heartbeat', raft.options.heartbeatMs)
}

/**
 * Grants at most one vote per term, first come first served, and only to a candidate whose log is at least as up to
 * date as this server's (sections 5.2 and 5.4.1). A repeated request gets the same reply.
 *
 * The election timer is reset for a granted vote, not for every request, so a candidate that cannot win does not block
 * the others. With `checkQuorum`, a server that has a live leader ignores the request and its term (dissertation,
 * sections 4.2.3 and 6.2).
 */
export function onRequestVote(raft: Raft, from: NodeId, message: RequestVote): void {
  const { state, ctx } = raft
  if (message.term > state.term) {
    if (raft.options.checkQuorum && !message.leadershipTransfer && hasLiveLeader(raft)) return
    becomeFollower(raft, message.term, null)
  }
  const granted =
    message.term === state.term &&
    (state.votedFor === null || state.votedFor === from) &&
    raft.rules.isUpToDate(message.lastLogTerm, message.lastLogIndex, state.log)
  const reply: RequestVoteReply = { type: 'RequestVoteReply', term: state.term, granted }
  if (!granted) {
    if (isSplit(raft, message) && !outranks(raft, from, message)) deferElection(raft)
    persistThenSend(raft, from, reply)
    return
  }
  if (state.votedFor === null) ctx.note('voted', { term: state.term, for: from })
  raft.rules.answerVote(raft, from, reply)
  armElection(raft)
}

/** Whether the vote may be split: this server has already voted in the request's term and knows of no leader. */
function isSplit({ state }: Raft, { term }: RequestVote): boolean {
  return term === state.term && state.votedFor !== null && state.leaderId === null
}

/** Breaks a tie between candidates: the more up-to-date log wins, then the smaller server id. */
function outranks({ state, ctx }: Raft, rival: NodeId, { lastLogTerm, lastLogIndex }: RequestVote): boolean {
  if (state.role !== 'candidate') return false
  const lead = lastTerm(state.log) - lastLogTerm || lastIndex(state.log) - lastLogIndex
  return lead === 0 ? ctx.self < rival : lead > 0
}

/** Persists the vote before replying. A server that forgot its vote in a crash could vote twice in one term. */
export function answerVote(raft: Raft, to: NodeId, reply: RequestVoteReply): void {
  castVote(raft, to)
  persistThenSend(raft, to, reply)
}

export function onRequestVoteReply(raft: Raft, from: NodeId, reply: RequestVoteReply): void {
  const { state } = raft
  if (reply.term > state.term) becomeFollower(raft, reply.term, null)
  else if (reply.granted && reply.term === state.term && state.role === 'candidate') countVote(raft, from)
}

export function countVote(raft: Raft, voter: NodeId): void {
  const { state } = raft
  state.votes.push(voter)
  const { servers } = state.configuration
  if (raft.rules.tally(state.votes, servers) >= raft.rules.majority(servers.length)) {
    becomeLeader(raft)
  }
}

/** Counts votes, ignoring duplicates and votes from non-members. */
export function tally(votes: readonly NodeId[], servers: readonly NodeId[]): number {
  let count = 0
  for (const id of servers) if (votes.includes(id)) count++
  return count
}
