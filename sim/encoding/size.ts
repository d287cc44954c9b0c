import { encodedLength } from './encoded-length.ts'
import { MAX_DEPTH } from './encoding-tags.ts'
import type { Tagged } from '../machine/machine.ts'

/** The minimum size, including headers, of a message whose type declares no size. */
export const MIN_BYTES = 200
/** Messages up to this size cannot exceed an outbox's byte limit before they exceed its message limit. */
const SMALL_MESSAGE_BYTES = 1_024
/** An upper bound on the encoded size of a number, or of a tag with a length. */
const MAX_NUMBER_BYTES = 10
const MAX_CODE_UNIT_BYTES = 3

/** Measures messages of one type, using its `sizeBytes` function or else their encoded length. */
export class Sizes {
  readonly declared: ((message: Tagged) => number) | undefined

  constructor(declared: ((message: Tagged) => number) | undefined) {
    this.declared = declared
  }

  /** The size of a message for bandwidth limits. */
  bytesOf(message: Tagged): number {
    return this.declared?.(message) ?? undeclaredBytesOf(message)
  }

  /** Whether a message is larger than `bytes`. A cheap upper bound spares most messages an exact count. */
  exceeds(message: Tagged, bytes: number): boolean {
    if (this.declared !== undefined) return this.declared(message) > bytes
    return maxFieldBytes(message, 0, bytes) > bytes && encodedLength(message) > bytes
  }
}

/** The size of a message whose type declares none. */
export function undeclaredBytesOf(message: Tagged): number {
  return Math.max(MIN_BYTES, encodedLength(message))
}

/** Whether `MIN_BYTES` will do as the size of a message, as long as bandwidth is unlimited. */
export function isSmall(message: Tagged): boolean {
  return maxFieldBytes(message, 0, SMALL_MESSAGE_BYTES) <= SMALL_MESSAGE_BYTES
}

/**
 * An upper bound on the encoded size, or Infinity for a value that is nested too deeply. A collection is not counted
 * further once it is known to exceed `enoughBytes`.
 */
export function maxBytes(value: unknown, depth: number, enoughBytes: number = Infinity): number {
  if (typeof value === 'string') return MAX_NUMBER_BYTES + MAX_CODE_UNIT_BYTES * value.length
  if (typeof value === 'bigint') return MAX_NUMBER_BYTES + value.toString(16).length
  if (typeof value !== 'object' || value === null) return MAX_NUMBER_BYTES
  if (depth > MAX_DEPTH) return Infinity
  if (ArrayBuffer.isView(value)) return 2 * MAX_NUMBER_BYTES + value.byteLength
  let bytes = MAX_NUMBER_BYTES
  if (value instanceof Map) {
    for (const [key, item] of value) {
      bytes += maxBytes(key, depth + 1, enoughBytes) + maxBytes(item, depth + 1, enoughBytes)
      if (bytes > enoughBytes) break
    }
  } else if (Array.isArray(value) || value instanceof Set) {
    for (const item of value) {
      bytes += maxBytes(item, depth + 1, enoughBytes)
      if (bytes > enoughBytes) break
    }
  } else {
    return maxFieldBytes(value, depth, enoughBytes)
  }
  return bytes
}

/** Numeric fields are handled inline, because this runs for nearly every datagram and most fields are numbers. */
function maxFieldBytes(record: object, depth: number, enoughBytes: number): number {
  const fields = Object.keys(record)
  let bytes = MAX_NUMBER_BYTES
  for (let place = 0; place < fields.length && bytes <= enoughBytes; place++) {
    const field = fields[place]!
    const item = (record as Record<string, unknown>)[field]
    bytes += 2 * MAX_NUMBER_BYTES + MAX_CODE_UNIT_BYTES * field.length
    if (typeof item !== 'number') bytes += maxBytes(item, depth + 1, enoughBytes)
  }
  return bytes
}
