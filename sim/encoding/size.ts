import { encodeForNow } from './encoding.ts'
import { MAX_DEPTH } from './encoding-tags.ts'
import type { PlainData, Tagged } from '../machine/machine.ts'

/** What a message takes on a link that its type says nothing of: so much at the least, headers included. */
const LEAST_BYTES = 200
/** An outbox full of messages that are no longer than this has few bytes. */
const FEW_BYTES = 1_024
/** No number, and no tag with a length, is encoded in more. */
const MOST_BYTES_OF_A_NUMBER = 10
const MOST_BYTES_OF_A_UNIT = 3

/** How large the messages of one type are: as the type declares, or else as their encoding is long. */
export class Sizes {
  readonly declared: ((message: Tagged) => number) | undefined

  /** `declared`: what the type says. */
  constructor(declared: ((message: Tagged) => number) | undefined) {
    this.declared = declared
  }

  /** What a message takes on a link of limited bandwidth. */
  bytesOf(message: Tagged): number {
    return this.declared?.(message) ?? Math.max(LEAST_BYTES, encodedBytes(message))
  }

  /** The same where no link is narrow, so that only many large messages matter: few are encoded for it. */
  roughBytesOf(message: Tagged): number {
    if (this.declared !== undefined) return this.declared(message)
    return mostBytesOfFields(message, 0) <= FEW_BYTES ? LEAST_BYTES : this.bytesOf(message)
  }

  /** True where a message takes more than so many bytes, a lot in any case. Few come near, so they are not encoded. */
  exceeds(message: Tagged, bytes: number): boolean {
    if (this.declared !== undefined) return this.declared(message) > bytes
    return mostBytesOfFields(message, 0) > bytes && encodedBytes(message) > bytes
  }
}

function encodedBytes(message: Tagged): number {
  try {
    return encodeForNow(message as unknown as PlainData).length
  } catch (error) {
    // It is no plain data, or nested too deep for any wire.
    if (error instanceof TypeError) return mostBytes(message, 0)
    throw error
  }
}

/** At least as many bytes as the encoding has. */
function mostBytes(value: unknown, depth: number): number {
  if (typeof value === 'string') return MOST_BYTES_OF_A_NUMBER + MOST_BYTES_OF_A_UNIT * value.length
  if (typeof value === 'bigint') return MOST_BYTES_OF_A_NUMBER + value.toString(16).length
  if (typeof value !== 'object' || value === null) return MOST_BYTES_OF_A_NUMBER
  if (depth > MAX_DEPTH) return Infinity
  if (ArrayBuffer.isView(value)) return 2 * MOST_BYTES_OF_A_NUMBER + value.byteLength
  let bytes = MOST_BYTES_OF_A_NUMBER
  if (value instanceof Map) {
    for (const [key, item] of value) bytes += mostBytes(key, depth + 1) + mostBytes(item, depth + 1)
  } else if (Array.isArray(value) || value instanceof Set) {
    for (const item of value) bytes += mostBytes(item, depth + 1)
  } else {
    return mostBytesOfFields(value, depth)
  }
  return bytes
}

/** Nearly every datagram passes here, and most hold a few numbers: so these take no call. */
function mostBytesOfFields(record: object, depth: number): number {
  const fields = Object.keys(record)
  let bytes = MOST_BYTES_OF_A_NUMBER
  for (let place = 0; place < fields.length; place++) {
    const field = fields[place]!
    const item = (record as Record<string, unknown>)[field]
    bytes += 2 * MOST_BYTES_OF_A_NUMBER + MOST_BYTES_OF_A_UNIT * field.length
    if (typeof item !== 'number') bytes += mostBytes(item, depth + 1)
  }
  return bytes
}
