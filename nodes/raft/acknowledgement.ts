import type { NodeId } from '../../sim/machine/machine.ts'
import { applyCommitted } from './replication/apply.ts'
import { advanceCommitIndex } from './replication/commit.ts'
import { sendTimeoutNowIfCaughtUp } from './election/leadership-transfer.ts'
import { catchUp, retireWhenRemoved } from './membership.ts'
import type { AppendEntriesReply, InstallSnapshotReply } from './messages/messages.ts'
import type { Raft } from './state/raft.ts'
import { confirmReads } from './replication/read-index.ts'
import { backOff, sendAppendEntries } from './replication/replication.ts'
import { becomeFollower } from './state/roles.ts'
import { sendNextPiece } from './replication/snapshot-transfer.ts'
import type { Leadership, Progress } from './state/state.ts'

/** The leader's own writes are durable up to the index. */
export function onLeaderDurable(raft: Raft, leadership: Leadership, index: number): void {
  leadership.durableIndex = Math.max(leadership.durableIndex, index)
  commitAndApply(raft, leadership)
}

function commitAndApply(raft: Raft, leadership: Leadership): void {
  if (!advanceCommitIndex(raft, leadership)) return
  applyCommitted(raft)
  retireWhenRemoved(raft, leadership)
}

export function onAppendEntriesReply(raft: Raft, from: NodeId, reply: AppendEntriesReply): void {
  const { state } = raft
  if (reply.term > state.term) {
    if (raft.rules.heedsTerm(reply, state.log)) becomeFollower(raft, reply.term, null)
    return
  }
  const leadership = state.leadership
  // A reply to an earlier leadership of this server says nothing about this one.
  if (leadership === null || !raft.rules.isReplyToTerm(reply.requestTerm, state.term)) return
  const follower = progressOf(leadership, from)
  if (follower === undefined) return
  // Also who refuses the entries acknowledges the leader.
  if (reply.round > follower.ackedRound) follower.ackedRound = reply.round
  if (reply.success) onSuccess(raft, leadership, follower, reply.matchIndex)
  else onConflict(raft, leadership, follower, reply)
  if (state.leadership !== null && leadership.reads.length > 0) confirmReads(raft, leadership)
}

function progressOf({ followers, joining }: Leadership, id: NodeId): Progress | undefined {
  for (let place = 0; place < followers.length; place++) if (followers[place]!.id === id) return followers[place]
  return joining?.progress.id === id ? joining.progress : undefined
}

/**
 * Only a reply that tells of progress brings more entries at once. One that says nothing new must not: where messages
 * are doubled on both ways, each answer to an answer would be twice as many, without end. What is lost is sent again
 * with a later round.
 */
function onSuccess(raft: Raft, leadership: Leadership, follower: Progress, matchIndex: number): void {
  const { state, ctx } = raft
  const known = follower.matchIndex
  follower.matchIndex = raft.rules.matchIndexAfter(known, matchIndex, follower)
  if (follower.matchIndex <= known) return
  const { inFlight } = follower
  while (inFlight.length > 0 && inFlight[0]! <= matchIndex) inFlight.shift()
  follower.mode = 'replicate'
  follower.waitingSinceMs = ctx.now
  follower.waitingSinceRound = leadership.round
  follower.nextIndex = Math.max(follower.nextIndex, matchIndex + 1)
  commitAndApply(raft, leadership)
  const { joining } = leadership
  if (joining?.progress === follower) catchUp(raft, leadership, joining)
  if (state.leadership === null || sendTimeoutNowIfCaughtUp(raft, leadership, follower)) return
  sendAppendEntries(raft, leadership, follower)
}

/** Acknowledges a piece of a snapshot: the next one goes out, or, after the last, the entries behind it. */
export function onInstallSnapshotReply(raft: Raft, from: NodeId, reply: InstallSnapshotReply): void {
  const { state } = raft
  if (reply.term > state.term) {
    becomeFollower(raft, reply.term, null)
    return
  }
  const leadership = state.leadership
  if (leadership === null || reply.requestTerm !== state.term) return
  const follower = progressOf(leadership, from)
  if (follower === undefined) return
  if (reply.round > follower.ackedRound) follower.ackedRound = reply.round
  if (!reply.installed) sendNextPiece(raft, leadership, follower, reply)
  else {
    if (follower.transfer?.snapshot.lastIndex === reply.lastIndex) follower.transfer = null
    onSuccess(raft, leadership, follower, reply.lastIndex)
  }
  if (state.leadership !== null && leadership.reads.length > 0) confirmReads(raft, leadership)
}

/**
 * A message was refused: the guess was wrong, or one before it is lost or was overtaken. From there on it is one
 * message at a time until the logs agree. A refusal of an earlier guess, or of what the follower has by now, is late
 * and says nothing new.
 */
function onConflict(raft: Raft, leadership: Leadership, follower: Progress, reply: AppendEntriesReply): void {
  const { nextIndex, mode, matchIndex } = follower
  const isLate = mode === 'replicate' ? reply.prevLogIndex >= nextIndex : reply.prevLogIndex !== nextIndex - 1
  if (isLate || reply.prevLogIndex <= matchIndex) return
  backOff(raft, follower, reply)
  follower.mode = 'probe'
  follower.inFlight.length = 0
  if (follower.nextIndex < nextIndex) sendAppendEntries(raft, leadership, follower)
}

export function isReplyToTerm(requestTerm: number, term: number): boolean {
  return requestTerm === term
}

/** Replies overtake each other: a late one tells of less. */
export function matchIndexAfter(knownIndex: number, toldIndex: number): number {
  return Math.max(knownIndex, toldIndex)
}
