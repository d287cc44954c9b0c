import { extendFile, prepareFile, publishFile } from '../../storage/atomic-file.ts'
import { encodeSlice, joinSlice } from '../../storage/sliced-image.ts'
import { beginJournalCopy, copySlice, type SliceResult } from './journal-copy.ts'
import { compactTo, entryAt, lastIndex as lastIndexOf } from '../state/log.ts'
import { discardTemporaryFiles, JOURNAL_PATH, recordTerm, reopen } from './persistence.ts'
import { entryBytes, type Raft } from '../state/raft.ts'
import { LARGE_BYTES } from '../state/roles.ts'
import { beginSnapshot, SNAPSHOT_PATH } from './snapshot.ts'
import type { RaftState, SnapshotInProgress } from '../state/state.ts'
import { hasDiskRoom, isShortOfDisk } from '../quota/quota.ts'
import { beginMeasuring, finishMeasuring, minSnapshotBytes, needsSnapshotForRoom } from '../quota/usage.ts'

/** The maximum number of snapshot intervals to skip under load. Without a limit, the log could grow forever. */
const MAX_POSTPONED = 30
/** The number of uncommitted entries that counts as a backlog, as a fraction of the snapshot interval. */
const BACKLOG_SHARE = 0.3
/** The share of the quota for the entries that stay in the log although a snapshot covers them. */
const MAX_TRAILING_SHARE = 1 / 16
const SNAPSHOT_MARGIN = 1 / 8
const RETRY_WITHOUT_ROOM_MS = 1_000

/**
 * Starts a snapshot once enough entries have been applied. After a large snapshot, it also waits until the journal is
 * as large, so that snapshots do not dominate the work. Called after each entry, so servers with the same settings
 * snapshot at about the same indices. Some trailing entries stay in the log for followers that lag only a little.
 */
export function takeSnapshotWhenDue(raft: Raft): void {
  const { state } = raft
  const { usage, lastApplied } = state
  if (state.underWay !== null || !(isDueByEntries(raft) || isDueForRoom(raft))) return
  if (usage === undefined) state.underWay = beginSnapshot(raft, lastApplied)
  else {
    if (raft.ctx.now < usage.nextSnapshotMs || !hasDiskRoom(raft, minSnapshotBytes(state, usage))) return
    beginMeasuring(state, usage)
    state.underWay = { ...beginSnapshot(raft, lastApplied), baseIndex: baseWithinQuota(raft) }
  }
  writeSlice(raft, state.underWay)
}

function isDueByEntries({ state, options }: Raft): boolean {
  const every = options.snapshotAfterEntries
  const before = state.snapshot?.lastIndex ?? 0
  if (state.lastApplied - before < every || shouldPostpone(state, before, every)) return false
  const lastBytes = state.snapshot?.bytes.length ?? 0
  return lastBytes < LARGE_BYTES || state.journal.length >= lastBytes
}

/** A snapshot for room waits for the last committed entry, because the entries after a snapshot are copied and free nothing. */
function isDueForRoom(raft: Raft): boolean {
  const { usage, lastApplied, commitIndex, snapshot } = raft.state
  if (usage === undefined || raft.options.snapshotAfterEntries === Infinity) return false
  return lastApplied === commitIndex && lastApplied > (snapshot?.lastIndex ?? 0) && needsSnapshotForRoom(raft, usage)
}

/** Keeps fewer trailing entries if they are large, and none if the disk is short. */
function baseWithinQuota(raft: Raft): number {
  const { log, lastApplied } = raft.state
  if (isShortOfDisk(raft)) return lastApplied
  const lowest = Math.max(log.baseIndex, lastApplied - raft.options.snapshotTrailingEntries)
  let roomBytes = MAX_TRAILING_SHARE * raft.rules.quotaOf(raft)
  for (let index = lastApplied; index > lowest; index--) {
    roomBytes -= entryBytes(raft, entryAt(log, index)!)
    if (roomBytes < 0) return index
  }
  return lowest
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
  const ofImage = writeImageSlice(raft, underWay)
  const result = ofImage === 'complete' ? copyLogSlice(raft, underWay) : ofImage
  if (result === 'complete') return publish(raft, underWay)
  if (result === 'no room') return abandon(raft)
  ctx.disk.sync()
  ctx.send(ctx.self, { type: 'NextSlice', lastIndex: underWay.lastIndex })
}

/** Frees the space again. Servers that share a disk write their snapshots at the same time, and now another may fit. */
function abandon({ state, ctx }: Raft): void {
  discardTemporaryFiles(ctx.disk)
  state.underWay = null
  state.usage!.nextSnapshotMs = ctx.now + RETRY_WITHOUT_ROOM_MS
  ctx.note('no room for a snapshot', { lastIndex: state.lastApplied })
}

/** Encodes or writes the next slice of the snapshot itself. */
function writeImageSlice(raft: Raft, { image, journal }: SnapshotInProgress): SliceResult {
  const { options } = raft
  const { disk } = raft.ctx
  if (journal !== null) return 'complete'
  if (image.bytes === null && !encodeSlice(image, options.snapshotSliceBytes)) return 'more'
  // The margin is for other processes, whose latest writes the free space does not show yet.
  if (!hasDiskRoom(raft, (1 + SNAPSHOT_MARGIN) * image.length - image.joinedBytes)) return 'no room'
  const isFirst = image.bytes === null
  const bytes = joinSlice(image, options.snapshotSliceBytes)
  if (isFirst) prepareFile(disk, SNAPSHOT_PATH, bytes)
  else extendFile(disk, SNAPSHOT_PATH, bytes)
  return image.joinedBytes === image.bytes!.length ? 'complete' : 'more'
}

function copyLogSlice(raft: Raft, underWay: SnapshotInProgress): SliceResult {
  const { state } = raft
  underWay.journal ??= beginJournalCopy(state, baseOf(raft, underWay), raft.options.snapshotSliceBytes)
  return copySlice(raft, underWay.journal)
}

function baseOf({ options }: Raft, { baseIndex, lastIndex }: SnapshotInProgress): number {
  return baseIndex ?? lastIndex - options.snapshotTrailingEntries
}

function publish(raft: Raft, underWay: SnapshotInProgress): void {
  const { lastIndex, lastTerm, configuration, image, journal } = underWay
  const { state, ctx } = raft
  const { disk } = ctx
  const bytes = image.bytes!
  raft.rules.replaceFiles(
    disk,
    () => publishFile(disk, SNAPSHOT_PATH),
    () => publishFile(disk, JOURNAL_PATH),
  )
  reopen(state, journal!.length)
  compactTo(state.log, baseOf(raft, underWay))
  state.snapshot = { lastIndex, lastTerm, configuration, bytes }
  state.underWay = null
  if (state.usage !== undefined) finishMeasuring(state.usage, bytes.length)
  ctx.note('snapshot taken', { lastIndex, bytes: bytes.length })
}
