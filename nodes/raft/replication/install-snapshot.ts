import type { NodeId } from '../../../sim/machine/machine.ts'
import { DecodeError } from '../../../sim/encoding/encoding.ts'
import { introduceAdded } from '../state/introductions.ts'
import { FileDamaged } from '../../storage/atomic-file.ts'
import { resetAfterSnapshot, compactTo, holds, type Log } from '../state/log.ts'
import type { InstallSnapshot, InstallSnapshotReply } from '../messages/messages.ts'
import { persistThenSend, saveSnapshot } from '../storage/persistence.ts'
import type { Raft } from '../state/raft.ts'
import { serveReads } from './reads.ts'
import { extendTimeoutForSnapshot, becomeFollower, recordLeaderContact } from '../state/roles.ts'
import { contentsOf, restore, type SnapshotContents } from '../storage/snapshot.ts'
import type { IncomingSnapshot, RaftState } from '../state/state.ts'
import { concatBytes } from '../../../sim/encoding/bytes.ts'
import { hasDiskRoom, reportQuota } from '../quota/quota.ts'

/** Handles InstallSnapshot. The step numbers are those of the receiver implementation in figure 13 (section 7). */
export function onInstallSnapshot(raft: Raft, from: NodeId, message: InstallSnapshot): void {
  const { state, ctx } = raft
  // 1. Reject a leader from an earlier term. The term in the reply makes it step down.
  if (message.term < state.term) {
    persistThenSend(raft, from, reply(state, message, 0, false))
    return
  }
  if (message.term > state.term || state.role !== 'follower') becomeFollower(raft, message.term, from)
  recordLeaderContact(raft, from)
  reportQuota(raft, from)
  // Everything in the snapshot is already committed here, so there is nothing to install.
  if (message.lastIndex <= state.commitIndex) {
    persistThenSend(raft, from, reply(state, message, 0, true))
    return
  }
  const incoming = incomingFor(raft, message)
  if (incoming === undefined) return
  // 2. to 4. Collect chunks in order. Any other chunk just gets a reply with the expected offset.
  if (message.offset === incoming.receivedBytes) {
    incoming.pieces.push(message.bytes)
    incoming.receivedBytes += message.bytes.length
    if (!fits(raft, message, incoming)) dropIncoming(raft, message)
    else if (message.done) install(raft, message, incoming)
  }
  const installed = state.commitIndex >= message.lastIndex
  // Make the file renames durable before the leader relies on them.
  if (installed) ctx.disk.sync()
  persistThenSend(raft, from, reply(state, message, state.incoming?.receivedBytes ?? 0, installed))
}

/**
 * Returns the partial snapshot that a chunk belongs to, starting a new one if needed. Chunks from different leaders are
 * never mixed, even at the same index. Returns undefined for a stale chunk of the same leader's older snapshot.
 */
function incomingFor({ state, ctx }: Raft, message: InstallSnapshot): IncomingSnapshot | undefined {
  const { term, lastIndex } = message
  const { incoming } = state
  if (incoming !== null && incoming.leaderTerm === term) {
    if (incoming.lastIndex === lastIndex) return incoming
    if (incoming.lastIndex > lastIndex) return undefined
  }
  ctx.note('installing snapshot', { lastIndex })
  return (state.incoming = { leaderTerm: term, lastIndex, pieces: [], receivedBytes: 0 })
}

/** The entries that follow the snapshot are written again with it. */
function fits(raft: Raft, { lastIndex, lastTerm }: InstallSnapshot, { receivedBytes }: IncomingSnapshot): boolean {
  const { log, journal } = raft.state
  return hasDiskRoom(raft, receivedBytes + (holds(log, lastIndex, lastTerm) ? journal.length : 0))
}

/** The leader then starts again with its latest snapshot, which may be smaller. */
function dropIncoming({ state, ctx }: Raft, { lastIndex }: InstallSnapshot): void {
  state.incoming = null
  ctx.note('no room for a snapshot', { lastIndex })
}

/** Steps 5 to 8: restores a complete snapshot. The log is discarded unless it has the snapshot's last entry. */
function install(raft: Raft, { lastIndex, lastTerm }: InstallSnapshot, incoming: IncomingSnapshot): void {
  const { state, ctx } = raft
  state.incoming = null
  const bytes = concatBytes(incoming.pieces)
  const contents = readContents(bytes)
  if (contents === undefined) {
    ctx.note('snapshot damaged', { lastIndex })
    return
  }
  const { log } = state
  const keeps = raft.rules.goesOnBehind(log, lastIndex, lastTerm)
  if (keeps) compactTo(log, lastIndex - raft.options.snapshotTrailingEntries)
  else resetAfterSnapshot(log, lastIndex, lastTerm, contents.stampMs)
  // Cancel any local snapshot in progress. It is older and would overwrite this one.
  state.underWay = null
  const snapshot = { lastIndex, lastTerm, configuration: contents.configuration, bytes }
  const before = state.configuration
  restore(raft, snapshot, contents)
  // The snapshot may cover the entries that added a server, or gave it a new address.
  if (raft.rules.introducesFromSnapshot) introduceAdded(ctx, state.configuration, before)
  state.term = raft.rules.termAfterInstall(state.term, lastTerm)
  // This server will never apply the covered entries, so it cannot reply to clients waiting for them.
  for (const index of state.waiting.keys()) if (index <= lastIndex) state.waiting.delete(index)
  saveSnapshot(raft, snapshot)
  extendTimeoutForSnapshot(raft, bytes.length)
  ctx.note('snapshot installed', { lastIndex, keepsLog: keeps })
  if (state.reads.length > 0) serveReads(raft)
}

/** Whether the entries after a snapshot can be kept: the log must have its last entry, with the same term. */
export function goesOnBehind(log: Log, lastIndex: number, lastTerm: number): boolean {
  return holds(log, lastIndex, lastTerm)
}

/** Decodes a snapshot. Returns undefined if it is corrupt. */
function readContents(bytes: Uint8Array): SnapshotContents | undefined {
  try {
    return contentsOf(bytes)
  } catch (error) {
    if (error instanceof FileDamaged || error instanceof DecodeError) return undefined
    throw error
  }
}

function reply(
  state: RaftState,
  { term, round, lastIndex, offset }: InstallSnapshot,
  receivedBytes: number,
  installed: boolean,
): InstallSnapshotReply {
  return {
    type: 'InstallSnapshotReply',
    term: state.term,
    requestTerm: term,
    round,
    lastIndex,
    offset,
    receivedBytes,
    installed,
  }
}
