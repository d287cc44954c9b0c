/**
 * The leader decides whether a command fits before it enters the log. Applying an entry never depends on a quota, so the
 * replicas agree although their heaps and disks differ.
 */
import type { Command } from '../messages/state-machine.ts'
import { stampNow } from '../replication/append.ts'
import type { Raft } from '../state/raft.ts'
import type { Leadership, Usage } from '../state/state.ts'
import { takeSnapshotWhenDue } from '../storage/compaction.ts'
import { growthOf } from '../quota/growth.ts'
import { clusterQuotaOf, hasDiskRoom, hasLogRoom, isShortOfDisk } from '../quota/quota.ts'
import { minSnapshotBytes } from '../quota/usage.ts'

export type Admission = 'fits' | 'busy' | { readonly whyFull: string }

const MIB = 1024 * 1024
/** Commands that add no key may exceed the quota by this factor, so that a queue can still finish its jobs. */
const UPDATE_HEADROOM = 9 / 8
/** Limits the commands that are not applied yet. Small ones have twice the room, so large ones cannot crowd them out. */
const MAX_UNAPPLIED_BYTES = 8 * MIB
const MAX_UNAPPLIED_SHARE = 1 / 8
const MAX_SMALL_COMMAND_BYTES = 16 * 1024
/** More than an entry needs beside its command. */
const ENTRY_BYTES = 256

const ADVICE = 'Delete data, or give the servers more memory or disk space'
const CANNOT_COMPACT: Admission = { whyFull: `the leader's disk has no room to compact its log. ${ADVICE}` }
const DISK_IS_FULL: Admission = { whyFull: "the leader's disk has no room for its log. Free some space on it" }

/** @param command null for an entry that opens a session */
export function admit(raft: Raft, leadership: Leadership, usage: Usage, command: Command | null): Admission {
  const { state } = raft
  // A server that refuses commands applies none, so nothing else would start the snapshot that makes room.
  takeSnapshotWhenDue(raft)
  const commandBytes = command === null ? 0 : raft.stateMachine.sizeBytes(command)
  if (!hasLogRoom(raft, ENTRY_BYTES + commandBytes)) return state.underWay === null ? DISK_IS_FULL : 'busy'
  if (command === null) return 'fits'
  const quotaBytes = clusterQuotaOf(raft, leadership)
  const maxLargeBytes = Math.min(MAX_UNAPPLIED_BYTES, MAX_UNAPPLIED_SHARE * quotaBytes)
  const maxUnappliedBytes = commandBytes > MAX_SMALL_COMMAND_BYTES ? maxLargeBytes : 2 * maxLargeBytes
  if ((leadership.unappliedBytes ?? 0) > maxUnappliedBytes) return 'busy'
  // The journal holds all the commands that are not applied yet.
  if (usage.dataBytes + state.journal.length + commandBytes <= quotaBytes) return 'fits'
  // A new leader knows the size of the data only once it has applied the entries of earlier terms.
  return state.lastApplied < leadership.noOpIndex ? 'busy' : admitNearQuota(raft, leadership, usage, command)
}

function admitNearQuota(raft: Raft, leadership: Leadership, usage: Usage, command: Command): Admission {
  const { stateMachine, state, ctx } = raft
  const growth = growthOf(stateMachine, state.data, command, stampNow(ctx, leadership))
  if (growth.bytes < 0) return 'fits'
  // If the log cannot be compacted, the rest of the disk is kept for the deletions that will make that possible.
  const canCompact = !isShortOfDisk(raft) && hasDiskRoom(raft, minSnapshotBytes(state, usage))
  if (state.underWay === null && !canCompact) return CANNOT_COMPACT
  if (growth.bytes === 0) return 'fits'
  const quotaBytes = clusterQuotaOf(raft, leadership)
  const limitBytes = growth.keys > 0 ? quotaBytes : UPDATE_HEADROOM * quotaBytes
  const roomBytes = limitBytes - usage.dataBytes - growth.bytes
  if (roomBytes >= (leadership.unappliedBytes ?? 0)) return 'fits'
  const doubtfulBytes = state.underWay === null ? 0 : usage.guessedBytes
  if (roomBytes + doubtfulBytes >= 0) return 'busy'
  return { whyFull: `it holds ${formatBytes(usage.dataBytes)}, and its quota is ${formatBytes(quotaBytes)}. ${ADVICE}` }
}

function formatBytes(bytes: number): string {
  return bytes < MIB ? `${Math.round(bytes / 1024)} KiB` : `${(bytes / MIB).toFixed(1)} MiB`
}
