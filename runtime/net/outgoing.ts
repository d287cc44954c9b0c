import { encodePlain } from '../../sim/encoding/encoding.ts'
import type { PlainData, Tagged } from '../../sim/machine/machine.ts'
import { FRAME_HEADER_BYTES } from './frames.ts'

/** An outgoing message, encoded lazily and only once for all recipients. */
export class Outgoing {
  readonly message: Tagged
  readonly offset = FRAME_HEADER_BYTES
  /** False once encoding has failed. */
  isEncodable = true
  private encoded: Uint8Array | undefined

  constructor(message: Tagged) {
    this.message = message
  }

  /** The encoded message, after space for a frame header. Throws a TypeError if it is not plain data. */
  get bytes(): Uint8Array {
    try {
      return (this.encoded ??= encodePlain(this.message as unknown as PlainData, FRAME_HEADER_BYTES))
    } catch (error) {
      this.isEncodable = false
      throw error
    }
  }
}
