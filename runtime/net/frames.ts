import { concatBytes } from '../../sim/encoding/bytes.ts'

/**
 * Frames on a stream: the length of what follows (4 bytes, big-endian), the kind (1 byte), and the content.
 */
export const FrameKind = { hello: 1, welcome: 2, refused: 3, message: 4, alive: 5, label: 6 } as const

export const FRAME_HEADER_BYTES = 5

/** Writes the frame header into the space reserved before the content. */
export function finishFrame(frame: Uint8Array, kind: number): Uint8Array {
  writeUint32(frame, 0, frame.length - 4)
  frame[4] = kind
  return frame
}

export function frameOf(kind: number, content: Uint8Array): Uint8Array {
  const frame = new Uint8Array(FRAME_HEADER_BYTES + content.length)
  frame.set(content, FRAME_HEADER_BYTES)
  return finishFrame(frame, kind)
}

/** The approximate memory overhead per buffered chunk, charged so that tiny chunks cannot evade the limit. */
const CHUNK_OVERHEAD_BYTES = 64

/** The total size of incomplete frames across a node's connections, and its limit. */
export interface PartialBytes {
  bytes: number
  readonly most: number
}

/**
 * Splits a byte stream into frames. It buffers only the bytes received, and never allocates memory based on a claimed
 * length.
 */
export class FrameReader {
  private readonly partial: PartialBytes
  private pieces: Uint8Array[] = []
  private kept = 0
  private charged = 0

  constructor(partial: PartialBytes) {
    this.partial = partial
  }

  /** Whether an incomplete frame is buffered. */
  get isWithin(): boolean {
    return this.kept > 0
  }

  /** The number of bytes received of the incomplete frame. */
  get keptBytes(): number {
    return this.kept
  }

  /**
   * Consumes a chunk and passes each complete frame to `onFrame` until that returns false. Returns an error reason if a
   * limit is exceeded.
   *
   * @param maxBytes Returns the maximum frame length. Called for each frame.
   */
  take(
    chunk: Uint8Array,
    maxBytes: () => number,
    onFrame: (kind: number, content: Uint8Array) => boolean,
  ): string | undefined {
    let bytes = chunk
    if (this.kept > 0) {
      this.keep(chunk)
      const length = this.announced()
      if (length !== undefined && (length < 1 || length > maxBytes())) return 'a frame too large'
      if (length === undefined || this.kept < 4 + length) return this.checkRoom()
      bytes = this.join()
    }
    let offset = 0
    while (offset + 4 <= bytes.length) {
      const length = uint32(bytes, offset)
      if (length < 1 || length > maxBytes()) return 'a frame too large'
      const end = offset + 4 + length
      if (end > bytes.length) break
      if (!onFrame(bytes[offset + 4]!, bytes.subarray(offset + FRAME_HEADER_BYTES, end))) return undefined
      offset = end
    }
    if (offset < bytes.length) this.keep(bytes.slice(offset))
    return this.checkRoom()
  }

  /** Discards the incomplete frame. */
  clear(): void {
    this.partial.bytes -= this.charged
    this.charged = 0
    this.kept = 0
    this.pieces = []
  }

  private checkRoom(): string | undefined {
    return this.partial.bytes > this.partial.most ? 'too much under way' : undefined
  }

  private keep(chunk: Uint8Array): void {
    this.pieces.push(chunk)
    this.kept += chunk.length
    this.charged += chunk.length + CHUNK_OVERHEAD_BYTES
    this.partial.bytes += chunk.length + CHUNK_OVERHEAD_BYTES
  }

  /** The declared length of the incomplete frame, once its first four bytes have arrived. */
  private announced(): number | undefined {
    if (this.kept < 4) return undefined
    if (this.pieces[0]!.length < 4) this.pieces = [concatBytes(this.pieces)]
    return uint32(this.pieces[0]!, 0)
  }

  private join(): Uint8Array {
    const bytes = concatBytes(this.pieces)
    this.clear()
    return bytes
  }
}

/** Big-endian. */
export function writeUint32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24
  bytes[at + 1] = value >>> 16
  bytes[at + 2] = value >>> 8
  bytes[at + 3] = value
}

export function uint32(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0
}
