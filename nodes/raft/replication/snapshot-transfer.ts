import type { InstallSnapshotReply } from '../messages/messages.ts'
import type { Raft } from '../state/raft.ts'
import type { Leadership, Progress, RaftState, Transfer } from '../state/state.ts'

/** The chunk size under `buggify`, small enough to split any snapshot into many chunks. */
const SMALL_CHUNK_BYTES = 64

/** Whether the next entry that the follower needs has been compacted (section 7). */
export function needsSnapshot(state: RaftState, follower: Progress): boolean {
  return follower.nextIndex <= state.log.baseIndex
}

/** Sends the current chunk, at most once per heartbeat interval. The follower's reply triggers the next chunk. */
export function sendSnapshot(raft: Raft, leadership: Leadership, follower: Progress): void {
  const { ctx } = raft
  const transfer = transferTo(raft, follower)
  if (ctx.now - transfer.sentMs >= raft.options.heartbeatMs) {
    sendChunk(raft, leadership, follower, transfer)
  }
}

/** Continues a started transfer even if there is a newer snapshot. Otherwise it might restart forever. */
function transferTo({ state, ctx }: Raft, follower: Progress): Transfer {
  const snapshot = state.snapshot!
  const { transfer } = follower
  if (transfer !== null && (transfer.offset > 0 || transfer.snapshot === snapshot)) return transfer
  ctx.note('snapshot sent', { to: follower.id, lastIndex: snapshot.lastIndex })
  return (follower.transfer = { snapshot, offset: 0, sentMs: -Infinity })
}

function sendChunk(raft: Raft, leadership: Leadership, follower: Progress, transfer: Transfer): void {
  const { state, ctx } = raft
  const { snapshot, offset } = transfer
  const { lastIndex, lastTerm, bytes } = snapshot
  const chunkBytes = Math.min(raft.options.maxBytesPerMessage, raft.options.snapshotSliceBytes)
  const length = ctx.buggify('raft: small pieces of a snapshot') ? SMALL_CHUNK_BYTES : chunkBytes
  const end = Math.min(bytes.length, offset + length)
  transfer.sentMs = ctx.now
  ctx.send(follower.id, {
    type: 'InstallSnapshot',
    term: state.term,
    round: leadership.round,
    lastIndex,
    lastTerm,
    offset,
    bytes: bytes.subarray(offset, end),
    done: end === bytes.length,
  })
}

/**
 * Advances the transfer, ignoring stale replies to other chunks. If the follower reports fewer bytes than before, it
 * crashed or found them corrupt, and the transfer rewinds at the next heartbeat.
 */
export function sendNextChunk(
  raft: Raft,
  leadership: Leadership,
  follower: Progress,
  { lastIndex, offset, receivedBytes }: InstallSnapshotReply,
): void {
  const { transfer } = follower
  if (transfer === null || transfer.snapshot.lastIndex !== lastIndex || transfer.offset !== offset) return
  const advances = receivedBytes > offset
  transfer.offset = Math.min(receivedBytes, transfer.snapshot.bytes.length)
  if (advances) sendChunk(raft, leadership, follower, transfer)
}
