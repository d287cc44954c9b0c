/** How much data a server can hold, according to its heap and its disk. */
import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Quota } from '../messages/messages.ts'
import type { Raft } from '../state/raft.ts'
import type { Leadership, RaftState } from '../state/state.ts'

const MIB = 1024 * 1024
/** Keeps a snapshot below the limit of a file, and a Map below V8's limit of 2^24 keys. */
const MAX_QUOTA_BYTES = 1024 * MIB
/** The disk holds two snapshots and two journals during a compaction. */
const DISK_SHARE = 1 / 5
/** The heap holds the data, the log, and a second copy of the data while a snapshot is installed. */
const HEAP_SHARE = 1 / 4
/** What the code of a server needs. */
const BASE_HEAP_BYTES = 32 * MIB
/** Commands leave this much of the disk for votes and for the first entry of a term, without which reads stop. */
export const RESERVED_DISK_BYTES = 8 * 1024
const REPORT_EVERY_MS = 10_000
/** The free space of a shared disk changes all the time, and small changes are not worth a message. */
const REPORTED_CHANGE = 1 / 16

/** Infinity if neither the heap nor the disk has a limit. */
export function quotaOf(raft: Raft): number {
  const { heapBytes } = raft.options
  const freeBytes = freeBytesOf(raft)
  if (freeBytes === Infinity && heapBytes === Infinity) return Infinity
  const ofDisk = DISK_SHARE * (freeBytes + ownFileBytes(raft.state))
  const ofHeap = HEAP_SHARE * Math.max(heapBytes - BASE_HEAP_BYTES, heapBytes / 4)
  return Math.floor(Math.min(ofDisk, ofHeap, MAX_QUOTA_BYTES))
}

function freeBytesOf({ options, ctx }: Raft): number {
  return ctx.disk.freeBytes() / options.serversOnDisk
}

function ownFileBytes({ journal, snapshot, underWay }: RaftState): number {
  const temporaryBytes = (underWay?.image.joinedBytes ?? 0) + (underWay?.journal?.length ?? 0)
  return journal.length + (snapshot?.bytes.length ?? 0) + temporaryBytes
}

/** Every server holds all the data, so the smallest quota applies. */
export function clusterQuotaOf(raft: Raft, { followers }: Leadership): number {
  let quotaBytes = raft.rules.quotaOf(raft)
  for (const follower of followers) quotaBytes = Math.min(quotaBytes, follower.quotaBytes ?? Infinity)
  return quotaBytes
}

export function hasDiskRoom(raft: Raft, bytes: number): boolean {
  return raft.state.usage === undefined || freeBytesOf(raft) >= bytes + RESERVED_DISK_BYTES
}

/** The quota normally prevents this. It happens if others fill the disk, or if the data was stored without a quota. */
export function isShortOfDisk(raft: Raft): boolean {
  return !hasDiskRoom(raft, raft.rules.quotaOf(raft))
}

/** A log that grows faster than it is compacted has to wait for the snapshot that is being written. */
export function hasLogRoom(raft: Raft, bytes: number): boolean {
  const { underWay, journal } = raft.state
  return hasDiskRoom(raft, bytes) && (underWay === null || journal.length < raft.rules.quotaOf(raft))
}

/** Tells a new leader this server's quota, and repeats that after a change or a while. */
export function reportQuota(raft: Raft, leader: NodeId): void {
  const { state, ctx } = raft
  if (state.usage === undefined) return
  const bytes = raft.rules.quotaOf(raft)
  const { reported } = state.usage
  const isKnown =
    reported?.term === state.term &&
    ctx.now - reported.atMs < REPORT_EVERY_MS &&
    Math.abs(bytes - reported.bytes) <= REPORTED_CHANGE * reported.bytes
  if (isKnown || bytes === Infinity) return
  state.usage.reported = { term: state.term, atMs: ctx.now, bytes }
  ctx.send(leader, { type: 'Quota', bytes })
}

export function onQuota({ state }: Raft, from: NodeId, { bytes }: Quota): void {
  const { followers = [], joining } = state.leadership ?? {}
  const follower = [...followers, joining?.progress].find((progress) => progress?.id === from)
  if (follower !== undefined) follower.quotaBytes = bytes
}
