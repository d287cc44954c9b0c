import { integerOf } from '../protocols/decoder.ts'
import { latin1Of, NAMED_BYTES, nameOfBytes, nameOfText } from './message-names.ts'

/** The first byte of a close frame. */
export const FINAL_CLOSE_FRAME = 0x88

const CONTROL_FRAMES: ReadonlyMap<number, string> = new Map([
  [8, 'close frame'],
  [9, 'ping frame'],
  [10, 'pong frame'],
])
const BINARY_OPCODE = 2
const COMPRESSED = 0x40
const MASKED = 0x80
const MASK_BYTES = 4
/** The number of further bytes that hold the length of a frame, by the value of its first length field. */
const LENGTH_BYTES: ReadonlyMap<number, number> = new Map([
  [126, 2],
  [127, 8],
])

/** Follows the WebSocket frames that one end of a connection writes (RFC 6455). */
export class FrameNamer {
  /** How much of the last frame is still to be written. Some libraries write a payload apart from its head. */
  private missingBytes = 0

  /** The name of the first frame that begins in this write. Undefined if none does. */
  name(bytes: Uint8Array): string | undefined {
    let name: string | undefined
    let at = this.missingBytes
    while (at + 2 <= bytes.length) {
      const shortLength = bytes[at + 1]! & ~MASKED
      const maskAt = at + 2 + (LENGTH_BYTES.get(shortLength) ?? 0)
      const length = maskAt === at + 2 ? shortLength : integerOf(bytes.subarray(at + 2, maskAt))
      const payloadAt = maskAt + (bytes[at + 1]! & MASKED ? MASK_BYTES : 0)
      const start = bytes.subarray(payloadAt, payloadAt + Math.min(length, NAMED_BYTES))
      name ??= nameOfFrame(bytes[at]!, bytes.subarray(maskAt, payloadAt), start)
      at = payloadAt + length
    }
    this.missingBytes = Math.max(0, at - bytes.length)
    return name
  }
}

function nameOfFrame(firstByte: number, mask: Uint8Array, masked: Uint8Array): string {
  const opcode = firstByte & 0x0f
  if (CONTROL_FRAMES.has(opcode) || firstByte & COMPRESSED) return CONTROL_FRAMES.get(opcode) ?? ''
  const start = integerOf(mask) === 0 ? masked : masked.map((byte, index) => byte ^ mask[index % MASK_BYTES]!)
  return opcode === BINARY_OPCODE ? nameOfBytes(start) : nameOfText(latin1Of(start, NAMED_BYTES))
}
