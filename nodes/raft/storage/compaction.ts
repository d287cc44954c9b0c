import { extendFile, prepareFile, publishFile } from '../../storage/atomic-file.ts'
import { encodeSlice, joinSlice } from '../../storage/sliced-image.ts'
import { beginJournalCopy, copySlice } from './journal-copy.ts'
import { compactTo, lastIndex as lastIndexOf } from '../state/log.ts'
import { JOURNAL_PATH, recordTerm, reopen } from './persistence.ts'
import type { Raft } from '../state/raft.ts'
import { LARGE_BYTES } from '../state/roles.ts'
import { cutSnapshot, SNAPSHOT_PATH } from './snapshot.ts'
import type { RaftState, SnapshotUnderWay } from '../state/state.ts'

/** Even a server that never gets on top of its load takes one snapshot in so many, or its log would grow without end. */
const MOST_PUT_OFF = 30
/** A server has a backlog where this share of the entries between two snapshots waits to be committed, and more than one. */
const BACKLOG_SHARE = 0.3

/**
 * Takes a snapshot where enough entries were applied since the last; beside a large one the log must have grown as large,
 * or most of the work would be snapshots. Asked after each entry, so that servers that have
 * the same setting take theirs at about the same indices. A few entries before it stay in the log, so that a follower that
 * lags only a little needs no snapshot.
 */
export function takeSnapshotWhenDue(raft: Raft): void {
  const { state } = raft
  if (state.underWay !== null) return
  const lastIndex = state.lastApplied
  const every = raft.options.snapshotAfterEntries
  const before = state.snapshot?.lastIndex ?? 0
  if (lastIndex - before < every) return
  if (isPutOff(state, before, every)) return
  const lastBytes = state.snapshot?.bytes.length ?? 0
  if (lastBytes >= LARGE_BYTES && state.journal.length < lastBytes) return
  state.underWay = cutSnapshot(raft, lastIndex)
  writeSlice(raft, state.underWay)
}

/**
 * The syncs of a snapshot hold up all that a server says. Were each one taken that a backlog makes due, a leader would be
 * silent until it is deposed, and its successor would find a larger backlog. So of those that are committed only the last
 * is taken, and none while a backlog still waits to be committed.
 */
function isPutOff({ log, commitIndex, lastApplied }: RaftState, before: number, every: number): boolean {
  const due = Math.floor((lastApplied - before) / every)
  if (Math.floor((commitIndex - before) / every) > due) return true
  return lastIndexOf(log) - commitIndex >= Math.max(2, every * BACKLOG_SHARE) && due < MOST_PUT_OFF
}

/**
 * Does as much of the snapshot as fits between two messages: a small one is taken at once. The next slice waits until this
 * one is durable, so that nothing else waits for more than one. Until the last, the old snapshot and journal are untouched.
 */
export function writeSlice(raft: Raft, underWay: SnapshotUnderWay): void {
  const { state, ctx } = raft
  recordTerm(state, ctx.disk)
  if (isWritten(raft, underWay) && isLogCopied(raft, underWay)) {
    publish(raft, underWay)
    return
  }
  ctx.disk.sync()
  ctx.send(ctx.self, { type: 'NextSlice', lastIndex: underWay.lastIndex })
}

/** Writes more of the snapshot. True once there is no more. */
function isWritten({ options, ctx }: Raft, { image, journal }: SnapshotUnderWay): boolean {
  const { disk } = ctx
  if (journal !== null) return true
  if (image.bytes === null && !encodeSlice(image, options.snapshotSliceBytes)) return false
  const begins = image.bytes === null
  const bytes = joinSlice(image, options.snapshotSliceBytes)
  if (begins) prepareFile(disk, SNAPSHOT_PATH, bytes)
  else extendFile(disk, SNAPSHOT_PATH, bytes)
  return image.joinedBytes === image.bytes!.length
}

function isLogCopied(raft: Raft, underWay: SnapshotUnderWay): boolean {
  const { state } = raft
  const { snapshotTrailingEntries, snapshotSliceBytes } = raft.options
  underWay.journal ??= beginJournalCopy(state, underWay.lastIndex - snapshotTrailingEntries, snapshotSliceBytes)
  return copySlice(raft, underWay.journal)
}

function publish(raft: Raft, { lastIndex, lastTerm, configuration, image, journal }: SnapshotUnderWay): void {
  const { state, ctx } = raft
  const { disk } = ctx
  const bytes = image.bytes!
  raft.rules.replaceFiles(
    disk,
    () => publishFile(disk, SNAPSHOT_PATH),
    () => publishFile(disk, JOURNAL_PATH),
  )
  reopen(state, journal!.length)
  compactTo(state.log, lastIndex - raft.options.snapshotTrailingEntries)
  state.snapshot = { lastIndex, lastTerm, configuration, bytes }
  state.underWay = null
  ctx.note('snapshot taken', { lastIndex, bytes: bytes.length })
}
