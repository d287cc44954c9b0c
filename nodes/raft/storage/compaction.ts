import { extendFile, prepareFile, publishFile } from '../../storage/atomic-file.ts'
import { encodeSlice, joinSlice } from '../../storage/sliced-image.ts'
import { beginJournalCopy, copySlice } from './journal-copy.ts'
import { compactTo, lastIndex as lastIndexOf } from '../state/log.ts'
import { JOURNAL_PATH, recordTerm, reopen } from './persistence.ts'
import type { Raft } from '../state/raft.ts'
import { LARGE_BYTES } from '../state/roles.ts'
import { beginSnapshot, SNAPSHOT_PATH } from './snapshot.ts'
import type { RaftState, SnapshotInProgress } from '../state/state.ts'

/** The maximum number of snapshot intervals to skip under load. Without a limit, the log could grow forever. */
const MAX_POSTPONED = 30
/** The number of uncommitted entries that counts as a backlog, as a fraction of the snapshot interval. */
const BACKLOG_SHARE = 0.3

/**
 * Starts a snapshot once enough entries have been applied. After a large snapshot, it also waits until the journal is
 * as large, so that snapshots do not dominate the work. Called after each entry, so servers with the same settings
 * snapshot at about the same indices. Some trailing entries stay in the log for followers that lag only a little.
 */
export function takeSnapshotWhenDue(raft: Raft): void {
  const { state } = raft
  if (state.underWay !== null) return
  const lastIndex = state.lastApplied
  const every = raft.options.snapshotAfterEntries
  const before = state.snapshot?.lastIndex ?? 0
  if (lastIndex - before < every) return
  if (shouldPostpone(state, before, every)) return
  const lastBytes = state.snapshot?.bytes.length ?? 0
  if (lastBytes >= LARGE_BYTES && state.journal.length < lastBytes) return
  state.underWay = beginSnapshot(raft, lastIndex)
  writeSlice(raft, state.underWay)
}

/**
 * Whether to postpone a snapshot. Its syncs delay all outgoing messages, so taking every snapshot during a backlog
 * would silence the leader until it is deposed, leaving its successor an even larger backlog. A snapshot is therefore
 * skipped if the next one is already due or many entries are uncommitted.
 */
function shouldPostpone({ log, commitIndex, lastApplied }: RaftState, before: number, every: number): boolean {
  const due = Math.floor((lastApplied - before) / every)
  if (Math.floor((commitIndex - before) / every) > due) return true
  return lastIndexOf(log) - commitIndex >= Math.max(2, every * BACKLOG_SHARE) && due < MAX_POSTPONED
}

/**
 * Writes one slice of a snapshot; a small snapshot needs only one. The next slice starts after the sync, so other work
 * waits for at most one slice. The old snapshot and journal stay intact until the last slice.
 */
export function writeSlice(raft: Raft, underWay: SnapshotInProgress): void {
  const { state, ctx } = raft
  recordTerm(state, ctx.disk)
  if (writeImageSlice(raft, underWay) && copyLogSlice(raft, underWay)) {
    publish(raft, underWay)
    return
  }
  ctx.disk.sync()
  ctx.send(ctx.self, { type: 'NextSlice', lastIndex: underWay.lastIndex })
}

/** Encodes or writes the next slice. Returns true once the whole snapshot is written. */
function writeImageSlice({ options, ctx }: Raft, { image, journal }: SnapshotInProgress): boolean {
  const { disk } = ctx
  if (journal !== null) return true
  if (image.bytes === null && !encodeSlice(image, options.snapshotSliceBytes)) return false
  const isFirst = image.bytes === null
  const bytes = joinSlice(image, options.snapshotSliceBytes)
  if (isFirst) prepareFile(disk, SNAPSHOT_PATH, bytes)
  else extendFile(disk, SNAPSHOT_PATH, bytes)
  return image.joinedBytes === image.bytes!.length
}

function copyLogSlice(raft: Raft, underWay: SnapshotInProgress): boolean {
  const { state } = raft
  const { snapshotTrailingEntries, snapshotSliceBytes } = raft.options
  underWay.journal ??= beginJournalCopy(state, underWay.lastIndex - snapshotTrailingEntries, snapshotSliceBytes)
  return copySlice(raft, underWay.journal)
}

function publish(raft: Raft, { lastIndex, lastTerm, configuration, image, journal }: SnapshotInProgress): void {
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
