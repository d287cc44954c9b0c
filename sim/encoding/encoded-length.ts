/** Counts the bytes that `encoder.ts` would write. That needs neither a buffer nor sorted fields, and so is much faster. */
import { MAX_DEPTH } from './encoding-tags.ts'
import { utf8Length } from './utf8.ts'

const TAG_BYTES = 1
const FLOAT_BYTES = 8
/** A tag holds a natural number below this, or the length of a string below `SHORT_STRING_BYTES`. */
const SMALL_INTEGERS = 128
const SHORT_STRING_BYTES = 64

/** The length of a value's encoding, or Infinity if it is nested too deeply. A class instance counts as its fields. */
export function encodedLength(value: unknown, depth = 0): number {
  if (depth > MAX_DEPTH) return Infinity
  if (typeof value === 'number') return lengthOfNumber(value)
  if (typeof value === 'string') return lengthOfString(value)
  if (typeof value === 'object' && value !== null) return lengthOfObject(value, depth + 1)
  return typeof value === 'bigint' ? TAG_BYTES + lengthOfString(value.toString(16)) : TAG_BYTES
}

function lengthOfNumber(value: number): number {
  if (!Number.isSafeInteger(value) || Object.is(value, -0)) return TAG_BYTES + FLOAT_BYTES
  return value >= 0 && value < SMALL_INTEGERS ? TAG_BYTES : lengthOfHead(Math.abs(value))
}

function lengthOfString(text: string): number {
  const bytes = utf8Length(text)
  return bytes + (bytes < SHORT_STRING_BYTES ? TAG_BYTES : lengthOfHead(bytes))
}

function lengthOfObject(value: object, itemDepth: number): number {
  if (ArrayBuffer.isView(value)) {
    const kindBytes = 1
    return kindBytes + lengthOfHead((value as Uint8Array).length) + value.byteLength
  }
  let bytes = 0
  let count = 0
  if (value instanceof Map) {
    for (const [key, item] of value) {
      bytes += encodedLength(key, itemDepth) + encodedLength(item, itemDepth)
      if (bytes === Infinity) break
    }
    count = value.size
  } else if (Array.isArray(value) || value instanceof Set) {
    for (const item of value) {
      bytes += encodedLength(item, itemDepth)
      if (bytes === Infinity) break
      count++
    }
  } else {
    for (const field in value) {
      if (!Object.prototype.hasOwnProperty.call(value, field)) continue
      bytes += lengthOfString(field) + encodedLength((value as Record<string, unknown>)[field], itemDepth)
      if (bytes === Infinity) break
      count++
    }
  }
  return lengthOfHead(count) + bytes
}

/** The length of a tag and a varint, which has seven bits in each byte. */
function lengthOfHead(size: number): number {
  let bytes = TAG_BYTES + 1
  for (let rest = size; rest >= 128; rest = Math.floor(rest / 128)) bytes++
  return bytes
}
