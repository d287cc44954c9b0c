/** The broker keeps a reserve on its disk. Without one, it could neither record acknowledgements nor compact its log. */
import type { Broker } from '../state/handling.ts'

/** The reserve, in segments: one for acknowledgements, and one to move the live messages of the oldest segment. */
const RESERVED_SEGMENTS = 2
/** A disk holds at least this many segments, because the newest cannot be freed. */
const MIN_SEGMENTS = 16
const MIN_SEGMENT_BYTES = 8 * 1024

export function segmentBytesOf({ options, state, ctx }: Broker): number {
  const capacityBytes = state.log.bytes + ctx.disk.freeBytes()
  return Math.min(options.segmentBytes, Math.max(MIN_SEGMENT_BYTES, capacityBytes / MIN_SEGMENTS))
}

/** Whether a published message of this size leaves the reserve untouched. */
export function hasDiskRoom(broker: Broker, bytes: number): boolean {
  return broker.ctx.disk.freeBytes() - bytes >= RESERVED_SEGMENTS * segmentBytesOf(broker)
}

/** Whether the rest of the disk must be left to compaction. */
export function isDownToLastReserve(broker: Broker): boolean {
  return broker.ctx.disk.freeBytes() < segmentBytesOf(broker)
}
