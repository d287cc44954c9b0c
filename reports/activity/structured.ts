import { decodeMulti } from '@msgpack/msgpack'
import { decodeFirst } from 'cborg'
import { crc32 } from '../../sim/encoding/checksum.ts'
import { integerOf, textOf } from '../../sim/protocols/decoder.ts'
import { plural } from '../text/words.ts'

interface Format {
  readonly name: string
  /** Decodes consecutive values. Throws unless they fill `bytes` exactly. */
  readonly decode: (bytes: Uint8Array) => readonly unknown[]
}

/**
 * The formats, in the order in which they are tried. A short CBOR array can also be read as a MessagePack map with
 * numbers as keys, which is the less likely message.
 */
const FORMATS: readonly Format[] = [
  { name: 'CBOR', decode: decodeCbor },
  { name: 'MessagePack', decode: decodeMessagePack },
]
const JSON_FORMAT: Format = { name: 'JSON', decode: (bytes) => [JSON.parse(textOf(bytes))] }

/** The size of the shortest payload that is decoded. Shorter packets of other protocols are often valid by chance. */
const MIN_BYTES = 4
/** Bounds the time that a report spends on one message. */
const MAX_BYTES = 1_048_576
const PREFIX_SIZES = [4, 2, 1]
/** Values end with this marker, because the MessagePack decoder ignores a last value that is cut off. */
const END_MARKER = 0x2a
/** Shows the content of every CBOR tag, such as a date or a typed array, without the tag. */
const ANY_TAG = new Proxy({}, { get: () => (decodeContent: () => unknown) => decodeContent() })

/** Shows CBOR, MessagePack and length-prefixed JSON as text. Returns undefined for any other payload. */
export function describeStructured(bytes: Uint8Array): string | undefined {
  if (bytes.length < MIN_BYTES || bytes.length > MAX_BYTES) return undefined
  for (const prefixBytes of PREFIX_SIZES) {
    const frames = splitFrames(bytes, prefixBytes, 'big') ?? splitFrames(bytes, prefixBytes, 'little')
    const text = frames && describeFrames(frames, [JSON_FORMAT, ...FORMATS])
    if (text !== undefined) return text
  }
  return describeFrames([bytes], FORMATS)
}

function splitFrames(bytes: Uint8Array, prefixBytes: number, endian: 'big' | 'little'): Uint8Array[] | undefined {
  const frames: Uint8Array[] = []
  let offset = 0
  while (offset + prefixBytes < bytes.length) {
    const start = offset + prefixBytes
    const prefix = Uint8Array.from(bytes.subarray(offset, start))
    const length = integerOf(endian === 'big' ? prefix : prefix.reverse())
    if (length <= 0) return undefined
    offset = start + length
    frames.push(bytes.subarray(start, offset))
  }
  return offset === bytes.length ? frames : undefined
}

function describeFrames(frames: readonly Uint8Array[], formats: readonly Format[]): string | undefined {
  for (const format of formats) {
    try {
      const values = frames.flatMap(format.decode)
      if (!values.every(isMessage)) continue
      // Serializing JSON again would round large ids.
      const texts =
        format === JSON_FORMAT
          ? frames.map((frame) => textOf(frame))
          : values.map((value) => JSON.stringify(value, toJson))
      return `${format.name} ${texts.join(' ')}`
    } catch {
      // The payload has another format.
    }
  }
  return undefined
}

/**
 * Whether a decoded value looks like a message. Almost any byte is a valid number or string, so only a map or an array
 * with contents shows the format.
 */
function isMessage(value: unknown): boolean {
  if (value instanceof Map) return value.size > 0
  if (Array.isArray(value)) return value.length > 0
  return value?.constructor === Object && Object.keys(value).length > 0
}

function decodeMessagePack(bytes: Uint8Array): readonly unknown[] {
  const marked = new Uint8Array(bytes.length + 1).fill(END_MARKER)
  marked.set(bytes)
  const values = [...decodeMulti(marked, { useBigInt64: true, maxArrayLength: bytes.length })]
  if (values.pop() !== END_MARKER || values.length === 0) throw new SyntaxError('the last value is incomplete')
  return values
}

function decodeCbor(bytes: Uint8Array): readonly unknown[] {
  const values: unknown[] = []
  let rest: Uint8Array = Uint8Array.from(bytes)
  while (rest.length > 0) {
    const [value, after] = decodeFirst(rest, { useMaps: true, tags: ANY_TAG })
    values.push(value)
    rest = after
  }
  return values
}

function toJson(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
  if (value instanceof Map) return Object.fromEntries(value)
  if (!(value instanceof Uint8Array)) return value
  // Bytes could hide a credential. One byte of their checksum tells most messages apart, and reveals no secret.
  return `<${plural(value.length, 'byte')} #${(crc32(value) & 0xff).toString(16)}>`
}
