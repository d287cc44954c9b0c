import type { NodeId } from '../../../sim/machine/machine.ts'
import { extended } from '../../../sim/machine/records.ts'
import { introduceUnknown } from '../state/introductions.ts'
import { startElection } from './election.ts'
import { lastIndex, lastTerm } from '../state/log.ts'
import type { PreVote, PreVoteReply } from '../messages/messages.ts'
import type { Raft } from '../state/raft.ts'
import { armElection, becomeFollower, hearsLeader } from '../state/roles.ts'

/**
 * A server asks whether it could win an election before it begins one, as each election deposes whoever leads: one
 * that was cut off for a while, or hears its leader no more while others do, would only disturb (dissertation, section
 * 9.6). Nothing is promised here, so nothing is written down.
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
 * Asks all who have not agreed; again and again while it lasts, as messages get lost. A server that was removed may
 * never hear that this is committed: it asks now and then.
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

/** Agrees where it would vote so in that term, and knows of no leader itself. Its own term stays as it is. */
export function onPreVote(raft: Raft, from: NodeId, message: PreVote): void {
  const { state, ctx } = raft
  const granted =
    message.term > state.term &&
    !hearsLeader(raft) &&
    raft.rules.isUpToDate(message.lastLogTerm, message.lastLogIndex, state.log)
  if (!granted) state.preVotesRefused++
  const { addresses, servers } = state.configuration
  const term = granted ? message.term : state.term
  let reply: PreVoteReply = { type: 'PreVoteReply', term, granted }
  if (addresses !== undefined) reply = extended(reply, { addresses })
  // A release that does not know the field drops the message. So members never get it: they need the answer.
  if (!servers.includes(from) && hearsLeader(raft)) reply = extended(reply, { leader: state.leaderId! })
  ctx.send(from, reply)
}

/** A refusal may tell of a later term, which is taken over, so that the next attempt is for one that can be won. */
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
