import { crc32 } from '../../../sim/encoding/checksum.ts'

/**
 * A segment stores records in blocks, each written in one call. A block has a 12-byte header: the records' length,
 * their checksum, and a checksum of those eight bytes. The header checksum distinguishes a corrupt length from a torn
 * write.
 */
export const HEADER_BYTES = 12

/** Writes the header of a block whose records lie in `bytes` from `HEADER_BYTES` to `end`. */
export function seal(bytes: Buffer, end: number): void {
  bytes.writeUInt32BE(end - HEADER_BYTES, 0)
  bytes.writeUInt32BE(crc32(bytes, HEADER_BYTES, end), 4)
  bytes.writeUInt32BE(crc32(bytes, 0, 8), 8)
}

export interface Blocks {
  /** The payload of each block. */
  readonly blocks: readonly Uint8Array[]
  /** The size of an incomplete final block. */
  readonly tornBytes: number
  /** The offset of the first corrupt block, if any. */
  readonly damagedAt: number | undefined
}

/** Reads a segment's complete blocks, starting at an offset. */
export function blocksOf(bytes: Buffer, from: number): Blocks {
  const blocks: Uint8Array[] = []
  let offset = from
  while (offset < bytes.length) {
    const tornBytes = bytes.length - offset
    if (tornBytes < HEADER_BYTES) return { blocks, tornBytes, damagedAt: undefined }
    const start = offset + HEADER_BYTES
    const end = start + bytes.readUInt32BE(offset)
    if (crc32(bytes, offset, offset + 8) !== bytes.readUInt32BE(offset + 8)) {
      // After a power loss, a file can end in allocated but unwritten zeros.
      const isZeroFilled = isZero(bytes.subarray(offset))
      return { blocks, tornBytes: isZeroFilled ? tornBytes : 0, damagedAt: isZeroFilled ? undefined : offset }
    }
    if (end > bytes.length) return { blocks, tornBytes, damagedAt: undefined }
    if (crc32(bytes, start, end) !== bytes.readUInt32BE(offset + 4)) return { blocks, tornBytes: 0, damagedAt: offset }
    blocks.push(bytes.subarray(start, end))
    offset = end
  }
  return { blocks, tornBytes: 0, damagedAt: undefined }
}

/** Compares the buffer with itself shifted by one byte, which is a single native call. */
function isZero(bytes: Buffer): boolean {
  return bytes[0] === 0 && bytes.subarray(1).equals(bytes.subarray(0, -1))
}
