/**
 * UTF-8 that round-trips every JavaScript string. A lone surrogate is encoded in three bytes, as in WTF-8 (Sapin).
 * Overlong forms, and surrogate pairs encoded as two halves, are rejected.
 */

// The standard fixes the result for well-formed text, so long texts can use the host's codec, which is much faster.
declare const TextEncoder: new () => { encodeInto(text: string, bytes: Uint8Array): { written: number } }
declare const TextDecoder: new (label: string, options: object) => { decode(bytes: Uint8Array): string }
declare const Buffer: { byteLength(text: string): number }

/** Below this length a native call costs more than it saves. */
const NATIVE_LENGTH = 40
const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

function isWellFormed(text: string): boolean {
  return (text as string & { isWellFormed(): boolean }).isWellFormed()
}

/** The length of the text in UTF-8, in bytes. */
export function utf8Length(text: string): number {
  // A lone surrogate takes three bytes here, and so does the replacement character that the host counts for it.
  if (text.length >= NATIVE_LENGTH) return Buffer.byteLength(text)
  let length = text.length
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index)
    if (unit < 0x80) continue
    length += unit < 0x800 ? 1 : 2
    // A surrogate pair takes four bytes: one for each code unit, and the two just added.
    if (isHigh(unit) && isLow(text.charCodeAt(index + 1))) index++
  }
  return length
}

/** Writes the text at `offset` and returns the end offset. The caller must ensure that it fits. */
export function writeUtf8(text: string, bytes: Uint8Array, offset: number): number {
  if (text.length >= NATIVE_LENGTH && isWellFormed(text))
    return offset + encoder.encodeInto(text, bytes.subarray(offset)).written
  let at = offset
  for (let index = 0; index < text.length; index++) {
    let point = text.charCodeAt(index)
    if (point < 0x80) {
      bytes[at++] = point
      continue
    }
    if (isHigh(point) && isLow(text.charCodeAt(index + 1))) {
      point = 0x10000 + ((point & 0x3ff) << 10) + (text.charCodeAt(++index) & 0x3ff)
    }
    if (point < 0x800) {
      bytes[at++] = 0xc0 | (point >> 6)
    } else {
      if (point < 0x10000) {
        bytes[at++] = 0xe0 | (point >> 12)
      } else {
        bytes[at++] = 0xf0 | (point >> 18)
        bytes[at++] = 0x80 | ((point >> 12) & 0x3f)
      }
      bytes[at++] = 0x80 | ((point >> 6) & 0x3f)
    }
    bytes[at++] = 0x80 | (point & 0x3f)
  }
  return at
}

/**
 * Strings are built in chunks of this many code units. V8 keeps each piece of a concatenation as an object, so a stored
 * text that was read in small pieces would take ten times its size.
 */
const CHUNK_LENGTH = 1_024

/** The text between two offsets, or undefined if the bytes are not what {@link writeUtf8} writes. */
export function readUtf8(bytes: Uint8Array, start: number, end: number): string | undefined {
  if (end - start >= NATIVE_LENGTH) {
    try {
      return decoder.decode(bytes.subarray(start, end))
    } catch {
      // Either a lone surrogate or damage; the code below tells them apart.
    }
  }
  return readAny(bytes, start, end)
}

function readAny(bytes: Uint8Array, start: number, end: number): string | undefined {
  let text = ''
  let units: number[] = []
  let lastHigh = false
  for (let at = start; at < end;) {
    const first = bytes[at]!
    const length = first < 0x80 ? 1 : first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2
    const point = length === 1 ? first : at + length <= end ? decodePoint(bytes, at, length) : -1
    if (point < 0 || (lastHigh && isLow(point))) return undefined
    if (point < 0x10000) units.push(point)
    else units.push(0xd7c0 + (point >> 10), 0xdc00 + (point & 0x3ff))
    lastHigh = isHigh(point)
    at += length
    if (units.length < CHUNK_LENGTH) continue
    text += String.fromCharCode.apply(null, units)
    units = []
  }
  return text + String.fromCharCode.apply(null, units)
}

/** Decodes a code point of two to four bytes. Returns −1 for an invalid or overlong sequence. */
function decodePoint(bytes: Uint8Array, at: number, length: number): number {
  const first = bytes[at]!
  if (first < 0xc2 || first > 0xf4) return -1
  let point = length === 2 ? first & 0x1f : length === 3 ? first & 0x0f : first & 0x07
  for (let index = 1; index < length; index++) {
    const byte = bytes[at + index]!
    if ((byte & 0xc0) !== 0x80) return -1
    point = (point << 6) | (byte & 0x3f)
  }
  if (length === 3 && point < 0x800) return -1
  if (length === 4 && (point < 0x10000 || point > 0x10ffff)) return -1
  return point
}

function isHigh(unit: number): boolean {
  return unit >= 0xd800 && unit < 0xdc00
}

function isLow(unit: number): boolean {
  return unit >= 0xdc00 && unit < 0xe000
}
