/**
 * The header of a journal's record has four big-endian uint32 fields: the data length, the record's offset, the number of
 * preceding bytes that were not yet synced, and a checksum. Nothing precedes the first record, so in a file that was
 * written in one piece, its third field is the length of that piece.
 */
import { crc32 } from '../../sim/encoding/checksum.ts'

export const OFFSET_AT = 4
export const UNSYNCED_AT = 8
export const CHECKSUM_AT = 12
export const HEADER_BYTES = 16

/** Covers the first three header fields and the data. */
export function checksumOf(bytes: Uint8Array, start: number, end: number): number {
  return (crc32(bytes, start, start + CHECKSUM_AT) ^ crc32(bytes, start + HEADER_BYTES, end)) >>> 0
}

/** Whether a complete record with a valid checksum starts at this offset. */
export function isWholeRecord(bytes: Uint8Array, view: DataView, offset: number): boolean {
  if (offset + HEADER_BYTES > bytes.length) return false
  const end = offset + HEADER_BYTES + view.getUint32(offset)
  // Check the offset first: it cheaply rejects most false candidates and catches misdirected writes.
  if (view.getUint32(offset + OFFSET_AT) !== offset >>> 0 || end > bytes.length) return false
  return view.getUint32(offset + CHECKSUM_AT) === checksumOf(bytes, offset, end)
}
