import { isAscii, isUtf8 } from 'node:buffer'
import { TextFault } from './fault.ts'

const LINE_FEED = 10
/** Windows-1252 from 0x80 to 0x9F, which Node 20 wrongly decodes as Latin-1. Unassigned codes are spaces. */
const WINDOWS_1252 = '€ ‚ƒ„…†‡ˆ‰Š‹Œ Ž  ‘’“”•–—˜™š›œ žŸ'
const EMPTY = Buffer.alloc(0)
const INVALID_UTF_8 = 'invalid UTF-8: convert the file, or check whether it is damaged'

/** Converts a chunk to UTF-8, carrying an incomplete character over to the next. The last chunk is empty. */
type Decode = (bytes: Buffer, isLast: boolean) => Buffer

/**
 * Converts arbitrarily split chunks of UTF-8, UTF-16 or, optionally, Windows-1252 to UTF-8 without a byte-order mark.
 * The first chunk must contain the first four bytes of the input.
 */
export class Utf8Reader {
  private readonly others: 'Windows-1252' | 'refused'
  private decode: Decode | undefined
  private line = 1

  /** @param others How to treat input that is neither UTF-8 nor UTF-16. */
  constructor(others: 'Windows-1252' | 'refused') {
    this.others = others
  }

  /** The line number at the end of the last chunk. */
  get linesRead(): number {
    return this.line
  }

  /** @throws TextFault if the input is binary or wrongly encoded. */
  push(bytes: Buffer): Buffer {
    return this.step(bytes, false)
  }

  end(): Buffer {
    return this.step(EMPTY, true)
  }

  private step(bytes: Buffer, isLast: boolean): Buffer {
    try {
      this.decode ??= this.decoderFor(bytes)
      const text = this.decode(bytes, isLast)
      const zero = text.indexOf(0)
      if (zero !== -1)
        throw new TextFault(lineFeeds(text.subarray(0, zero)), 'found a zero byte: the file is binary or damaged')
      this.line += lineFeeds(text)
      return text
    } catch (error) {
      throw error instanceof TextFault ? new TextFault(this.line + error.line, error.message) : error
    }
  }

  /** Detects the encoding. The decoder's errors have zero-based line numbers relative to the current chunk. */
  private decoderFor(head: Buffer): Decode {
    const start = head.toString('hex', 0, 4)
    // Without a byte-order mark, assume that the first character is ASCII, which has a zero byte in UTF-16.
    if (start.startsWith('fffe') || /^(?!00)..00/.test(start)) return utf16('utf-16le')
    if (start.startsWith('feff') || /^00(?!00)./.test(start)) return utf16('utf-16be')
    if (start.startsWith('efbbbf')) return withoutMark(utf8())
    return this.others === 'refused' ? utf8() : utf8OrWindows1252()
  }
}

function utf16(encoding: string): Decode {
  const decoder = new TextDecoder(encoding, { fatal: true })
  return (bytes, isLast) => {
    try {
      return Buffer.from(decoder.decode(bytes, { stream: !isLast }))
    } catch {
      throw new TextFault(0, 'invalid UTF-16: check whether the file is damaged')
    }
  }
}

function withoutMark(decode: Decode): Decode {
  let isFirst = true
  return (bytes, isLast) => {
    const text = decode(isFirst ? bytes.subarray(3) : bytes, isLast)
    isFirst = false
    return text
  }
}

function utf8(): Decode {
  let open = EMPTY
  return (chunk, isLast) => {
    const bytes = open.length === 0 ? chunk : Buffer.concat([open, chunk])
    const end = isLast ? bytes.length : wholeLength(bytes)
    const whole = bytes.subarray(0, end)
    if (!isUtf8(whole)) throw new TextFault(lineFeeds(whole.subarray(0, faultIn(whole))), INVALID_UTF_8)
    open = Buffer.from(bytes.subarray(end))
    return whole
  }
}

/** The first non-ASCII character decides the encoding. Windows-1252 text almost never forms a valid UTF-8 sequence. */
function utf8OrWindows1252(): Decode {
  let decode: Decode | undefined
  let open = EMPTY
  return (chunk, isLast) => {
    if (decode !== undefined) return decode(chunk, isLast)
    const bytes = open.length === 0 ? chunk : Buffer.concat([open, chunk])
    open = EMPTY
    if (isAscii(bytes)) return bytes
    const first = bytes.findIndex((byte) => byte >= 0x80)
    const end = first + Math.max(2, sequenceLength(bytes[first]!))
    if (end > bytes.length && !isLast) {
      open = Buffer.from(bytes.subarray(first))
      return bytes.subarray(0, first)
    }
    decode = isUtf8(bytes.subarray(first, end)) ? utf8() : fromWindows1252
    return decode(bytes, isLast)
  }
}

function fromWindows1252(bytes: Buffer): Buffer {
  const text = bytes.toString('latin1')
  const unknown = text.search(/[\x81\x8d\x8f\x90\x9d]/)
  if (unknown !== -1)
    throw new TextFault(lineFeeds(bytes.subarray(0, unknown)), 'its bytes are neither UTF-8 nor Windows-1252')
  return Buffer.from(text.replaceAll(/[\x80-\x9f]/g, (one) => WINDOWS_1252[one.charCodeAt(0) - 0x80]!))
}

/** Returns the length without any incomplete final character. */
function wholeLength(bytes: Buffer): number {
  const { length } = bytes
  for (let back = 1; back <= 3 && back <= length; back++) {
    const byte = bytes[length - back]!
    if ((byte & 0xc0) !== 0x80) return sequenceLength(byte) > back ? length - back : length
  }
  return length
}

/** Returns the length of the UTF-8 sequence that starts with this byte. */
function sequenceLength(byte: number): number {
  return byte < 0xc0 ? 1 : byte < 0xe0 ? 2 : byte < 0xf0 ? 3 : 4
}

/** Finds the offset of the first invalid sequence by binary search. */
function faultIn(bytes: Buffer): number {
  let [good, bad] = [0, bytes.length]
  while (good < bad) {
    const middle = (good + bad + 1) >> 1
    const end = wholeLength(bytes.subarray(0, middle))
    if (isUtf8(bytes.subarray(0, end))) good = middle
    else bad = middle - 1
  }
  return good
}

function lineFeeds(text: Buffer): number {
  let count = 0
  for (let at = text.indexOf(LINE_FEED); at !== -1; at = text.indexOf(LINE_FEED, at + 1)) count++
  return count
}
