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
import { sendNextChunk } from './replication/snapshot-transfer.ts'
import type { Leadership, Progress } from './state/state.ts'

/** Records that the leader's own log is durable up to `index`, which may commit entries. */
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
  // Ignore replies to requests that this server sent in an earlier term.
  if (leadership === null || !raft.rules.isReplyToTerm(reply.requestTerm, state.term)) return
  const follower = progressOf(leadership, from)
  if (follower === undefined) return
  // A follower that rejects the entries still confirms that this server is the leader.
  if (reply.round > follower.ackedRound) follower.ackedRound = reply.round
  if (reply.success) onSuccess(raft, leadership, follower, reply.matchIndex)
  else onConflict(raft, leadership, follower, reply)
  if (state.leadership !== null && leadership.reads.length > 0) confirmReads(raft, leadership)
}

function progressOf({ followers, joining }: Leadership, id: NodeId): Progress | undefined {
  for (let i = 0; i < followers.length; i++) if (followers[i]!.id === id) return followers[i]
  return joining?.progress.id === id ? joining.progress : undefined
}

/**
 * Handles a successful reply. Only a reply that advances `matchIndex` triggers more entries: otherwise duplicated
 * requests and replies would multiply without bound. Lost entries are resent in a later round.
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

/** Handles the acknowledgement of a snapshot chunk by sending the next chunk, or the entries after the snapshot. */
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
  if (!reply.installed) sendNextChunk(raft, leadership, follower, reply)
  else {
    if (follower.transfer?.snapshot.lastIndex === reply.lastIndex) follower.transfer = null
    onSuccess(raft, leadership, follower, reply.lastIndex)
  }
  if (state.leadership !== null && leadership.reads.length > 0) confirmReads(raft, leadership)
}

/**
 * Handles a rejection: `nextIndex` was too high, or an earlier message was lost or reordered. The leader probes with
 * one message at a time until the logs agree. Rejections of an earlier probe, or of entries that the follower has since
 * acknowledged, are stale and ignored.
 */
function onConflict(raft: Raft, leadership: Leadership, follower: Progress, reply: AppendEntriesReply): void {
  const { nextIndex, mode, matchIndex } = follower
  const isStale = mode === 'replicate' ? reply.prevLogIndex >= nextIndex : reply.prevLogIndex !== nextIndex - 1
  if (isStale || reply.prevLogIndex <= matchIndex) return
  backOff(raft, follower, reply)
  follower.mode = 'probe'
  follower.inFlight.length = 0
  if (follower.nextIndex < nextIndex) sendAppendEntries(raft, leadership, follower)
}

export function isReplyToTerm(requestTerm: number, term: number): boolean {
  return requestTerm === term
}

/** `matchIndex` never decreases: replies can be reordered, so a lower value is stale. */
export function matchIndexAfter(knownIndex: number, reportedIndex: number): number {
  return Math.max(knownIndex, reportedIndex)
}
