import type { NodeId } from '../../../sim/machine/machine.ts'
import { applyCommitted } from './apply.ts'
import { appendAndAdopt, truncateAndRollBack } from '../state/configuration.ts'
import { firstIndexOfTermAt, holds, lastIndex, termAt } from '../state/log.ts'
import type { AppendEntries, AppendEntriesReply } from '../messages/messages.ts'
import { recordEntries, recordTruncation } from '../storage/persistence.ts'
import { entryBytes, type Raft } from '../state/raft.ts'
import { becomeFollower, recordLeaderContact } from '../state/roles.ts'
import type { RaftState } from '../state/state.ts'
import { setCommitIndex } from '../state/safety.ts'
import { hasLogRoom, reportQuota } from '../quota/quota.ts'
import { takeSnapshotWhenDue } from '../storage/compaction.ts'

/** Handles AppendEntries. The step numbers are those of the receiver implementation in figure 2. */
export function onAppendEntries(raft: Raft, from: NodeId, message: AppendEntries): void {
  const { state } = raft
  // 1. Reject a leader from an earlier term. The term in the reply makes it step down.
  if (message.term < state.term) {
    raft.rules.acknowledge(raft, from, reply(state, message, false, 0))
    return
  }
  // A candidate recognises the leader of its own term (section 5.2).
  if (message.term > state.term || state.role !== 'follower') becomeFollower(raft, message.term, from)
  recordLeaderContact(raft, from)
  reportQuota(raft, from)
  // 2. Reject if the log has no entry that matches prevLogIndex and prevLogTerm.
  if (!holds(state.log, message.prevLogIndex, message.prevLogTerm)) {
    raft.rules.acknowledge(raft, from, conflict(state, message))
    return
  }
  const taken = state.usage === undefined ? message : withinRoom(raft, message)
  appendNew(raft, taken)
  // 5. Commit no further than this message reaches. Later entries in this log may be from another leader.
  const matchIndex = taken.prevLogIndex + taken.entries.length
  setCommitIndex(raft, Math.max(state.commitIndex, Math.min(message.leaderCommit, matchIndex)))
  applyCommitted(raft)
  raft.rules.acknowledge(raft, from, reply(state, message, true, raft.rules.acknowledgedIndex(state.log, matchIndex)))
}

/**
 * Drops the commands for which the log has no room, and all entries after them. The leader sends them again, and this
 * server lags instead of failing.
 */
function withinRoom(raft: Raft, message: AppendEntries): AppendEntries {
  const { prevLogIndex, entries } = message
  // A server without room applies nothing, so nothing else would start the snapshot that makes room.
  takeSnapshotWhenDue(raft)
  let bytes = 0
  const firstWithoutRoom = entries.findIndex((entry, place) => {
    if (entry.session === '' || holds(raft.state.log, prevLogIndex + 1 + place, entry.term)) return false
    bytes += entryBytes(raft, entry) + entry.session.length
    return !hasLogRoom(raft, bytes)
  })
  return firstWithoutRoom < 0 ? message : { ...message, entries: entries.slice(0, firstWithoutRoom) }
}

/**
 * Steps 3 and 4: removes a conflicting entry and all that follow it, then appends the new entries. Matching entries
 * never cause truncation, because the message may be delayed and the log may have grown since.
 */
function appendNew(raft: Raft, { prevLogIndex, entries }: AppendEntries): void {
  const { state, ctx } = raft
  for (let i = 0; i < entries.length; i++) {
    const index = prevLogIndex + 1 + i
    if (index <= lastIndex(state.log)) {
      if (raft.rules.isInLog(state.log, index, entries[i]!.term)) continue
      ctx.note('log conflict', { index, removed: lastIndex(state.log) - index + 1 })
      truncateAndRollBack(raft, index)
      recordTruncation(state, ctx.disk, index)
    }
    for (let next = i; next < entries.length; next++) appendAndAdopt(raft, entries[next]!)
    recordEntries(state, ctx.disk, index, i === 0 ? entries : entries.slice(i))
    return
  }
}

function reply(
  state: RaftState,
  { term, round, prevLogIndex }: AppendEntries,
  success: boolean,
  matchIndex: number,
  conflictTerm = 0,
  conflictIndex = 0,
): AppendEntriesReply {
  return {
    type: 'AppendEntriesReply',
    term: state.term,
    requestTerm: term,
    round,
    prevLogIndex,
    success,
    matchIndex,
    conflictTerm,
    conflictIndex,
  }
}

/** Builds a rejection that lets the leader skip a whole term instead of one entry (end of section 5.3). */
function conflict(state: RaftState, message: AppendEntries): AppendEntriesReply {
  const last = lastIndex(state.log)
  if (message.prevLogIndex > last) return reply(state, message, false, 0, 0, last + 1)
  const first = firstIndexOfTermAt(state.log, message.prevLogIndex)
  return reply(state, message, false, 0, termAt(state.log, message.prevLogIndex), first)
}
