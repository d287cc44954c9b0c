import type { PlainData } from '../machine/machine.ts'
import {
  NULL,
  UNDEFINED,
  FALSE,
  TRUE,
  INTEGER,
  NEGATIVE,
  FLOAT,
  BIGINT,
  STRING,
  ARRAY,
  OBJECT,
  MAP,
  SET,
  TYPED_ARRAY,
  SHORT_STRING,
  SMALL_INTEGER,
  MAX_DEPTH,
  typedArrayKinds,
} from './encoding-tags.ts'
import { readUtf8 } from './utf8.ts'

/** The bytes are damaged, or were never written by `encodePlain`. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError'
  /** The byte offset of the error. */
  readonly offset: number

  constructor(message: string, offset: number) {
    super(`${message} at byte ${offset}`)
    this.offset = offset
  }
}

/** Decodes the output of {@link encodePlain}. Throws a {@link DecodeError} for invalid input or trailing bytes. */
export function decodePlain(bytes: Uint8Array): PlainData {
  return decodeBetween(bytes, 0, bytes.length)
}

/**
 * Decodes a byte range without creating a subarray, which would cost as much as decoding a short record. Error offsets
 * are relative to `start`.
 */
export function decodeBetween(bytes: Uint8Array, start: number, end: number): PlainData {
  const reader = new Reader(bytes, start, Math.min(end, bytes.length))
  const value = reader.value(0)
  reader.mustBeAtEnd()
  return value
}

const MAX_KNOWN_LENGTH = 31
const KNOWN_MASK = 2047

/** A cache of short strings, indexed by a hash of their bytes. */
const knownNames: string[] = Array.from({ length: KNOWN_MASK + 1 }, () => '')

/** Whether the bytes at `offset` match the ASCII string `name`. */
function matchesAscii(bytes: Uint8Array, offset: number, name: string): boolean {
  for (let index = 0; index < name.length; index++) if (bytes[offset + index] !== name.charCodeAt(index)) return false
  return true
}

class Reader {
  private readonly bytes: Uint8Array
  private readonly start: number
  private readonly end: number
  private offset: number
  private numbers: DataView | undefined

  constructor(bytes: Uint8Array, start: number, end: number) {
    this.bytes = bytes
    this.start = start
    this.end = end
    this.offset = start
  }

  mustBeAtEnd(): void {
    if (this.offset !== this.end) this.damaged('more bytes than the data needs')
  }

  /** Created lazily, because most data does not need it. */
  private get view(): DataView {
    return (this.numbers ??= new DataView(this.bytes.buffer, this.bytes.byteOffset, this.bytes.byteLength))
  }

  value(depth: number): PlainData {
    if (depth > MAX_DEPTH) this.damaged(`data nested more than ${MAX_DEPTH} deep`)
    const tag = this.byte()
    if (tag >= SMALL_INTEGER) return tag - SMALL_INTEGER
    if (tag >= SHORT_STRING) return this.shortText(tag - SHORT_STRING)
    switch (tag) {
      case NULL:
        return null
      case UNDEFINED:
        return undefined
      case FALSE:
        return false
      case TRUE:
        return true
      case INTEGER:
        return this.integer(128)
      case NEGATIVE:
        return -this.integer(1)
      case FLOAT:
        return this.float()
      case BIGINT:
        return this.bigint()
      case STRING:
        return this.longString()
      case ARRAY:
        return this.array(depth)
      case OBJECT:
        return this.object(depth)
      case MAP:
        return this.map(depth)
      case SET:
        return this.set(depth)
      case TYPED_ARRAY:
        return this.typedArray()
      default:
        return this.damaged(`unknown tag ${tag}`)
    }
  }

  private integer(least: number): number {
    const value = this.varint()
    return value >= least ? value : this.damaged('an integer longer than it need be')
  }

  private float(): number {
    this.need(8)
    const value = this.view.getFloat64(this.offset)
    const bits = this.view.getBigUint64(this.offset)
    this.offset += 8
    if (Number.isSafeInteger(value) && !Object.is(value, -0)) this.damaged('an integer written as a float')
    if (Number.isNaN(value) && bits !== 0x7ff8000000000000n) this.damaged('an unusual NaN')
    return value
  }

  private bigint(): bigint {
    const digits = this.string()
    if (!/^(0|-?[1-9a-f][0-9a-f]*)$/.test(digits)) this.damaged('a bigint without digits')
    return digits.startsWith('-') ? -BigInt(`0x${digits.slice(1)}`) : BigInt(`0x${digits}`)
  }

  private string(): string {
    const tag = this.byte()
    if (tag >= SHORT_STRING && tag < SMALL_INTEGER) return this.shortText(tag - SHORT_STRING)
    return tag === STRING ? this.longString() : this.damaged('no string where one must be')
  }

  /** Reads a string through the cache, because the same field, node and session names recur constantly. */
  private shortText(length: number): string {
    const { bytes, offset } = this
    if (length > MAX_KNOWN_LENGTH || offset + length > this.end) return this.text(length)
    let place = length
    for (let index = 0; index < length; index++) place = (place * 31 + bytes[offset + index]!) & KNOWN_MASK
    const known = knownNames[place]!
    if (known.length === length && matchesAscii(bytes, offset, known)) {
      this.offset += length
      return known
    }
    const name = this.text(length)
    if (name.length === length) knownNames[place] = name
    return name
  }

  private longString(): string {
    const length = this.varint()
    return length >= 64 ? this.text(length) : this.damaged('a string longer than it need be')
  }

  private text(length: number): string {
    this.need(length)
    const text = readUtf8(this.bytes, this.offset, this.offset + length)
    if (text === undefined) return this.damaged('text that is not UTF-8')
    this.offset += length
    return text
  }

  private array(depth: number): PlainData[] {
    const items: PlainData[] = []
    for (let count = this.count(1); count > 0; count--) items.push(this.value(depth + 1))
    return items
  }

  private object(depth: number): Record<string, PlainData> {
    const object: Record<string, PlainData> = {}
    let last: string | undefined
    for (let count = this.count(2); count > 0; count--) {
      const field = this.string()
      if (last !== undefined && field <= last) this.damaged('fields out of order')
      last = field
      const value = this.value(depth + 1)
      // Assigning to `__proto__` would change the prototype.
      if (field === '__proto__')
        Object.defineProperty(object, field, { value, enumerable: true, configurable: true, writable: true })
      else object[field] = value
    }
    return object
  }

  private map(depth: number): Map<PlainData, PlainData> {
    const map = new Map<PlainData, PlainData>()
    for (let count = this.count(2); count > 0; count--) {
      const key = this.value(depth + 1)
      if (map.has(key)) this.damaged('a key twice')
      map.set(key, this.value(depth + 1))
    }
    return map
  }

  private set(depth: number): Set<PlainData> {
    const set = new Set<PlainData>()
    for (let count = this.count(1); count > 0; count--) {
      const item = this.value(depth + 1)
      if (set.has(item)) this.damaged('an item twice')
      set.add(item)
    }
    return set
  }

  private typedArray(): PlainData {
    const kind = this.byte()
    const constructor = typedArrayKinds[kind]
    if (constructor === undefined) return this.damaged(`unknown kind ${kind} of typed array`)
    const width = constructor.BYTES_PER_ELEMENT
    const elements = new constructor(this.count(width))
    if (elements instanceof Uint8Array) {
      elements.set(this.bytes.subarray(this.offset, this.offset + elements.length))
      this.offset += elements.length
      return elements
    }
    for (let index = 0; index < elements.length; index++) {
      elements[index] = readElement(this.view, this.offset, kind)
      this.offset += width
    }
    return elements
  }

  /** Reads an item count, and checks that enough input remains for that many items of `minBytes` each. */
  private count(minBytes: number): number {
    const count = this.varint()
    this.need(count * minBytes)
    return count
  }

  private varint(): number {
    let value = 0
    let unit = 1
    for (let length = 0; length < 8; length++) {
      const byte = this.byte()
      value += (byte & 127) * unit
      if (byte < 128) {
        if (length > 0 && byte === 0) this.damaged('a length longer than it need be')
        return value <= Number.MAX_SAFE_INTEGER ? value : this.damaged('a number too large')
      }
      unit *= 128
    }
    return this.damaged('a number too large')
  }

  private byte(): number {
    this.need(1)
    return this.bytes[this.offset++]!
  }

  private need(length: number): void {
    if (this.offset + length > this.end) this.damaged('bytes end too early')
  }

  private damaged(message: string): never {
    throw new DecodeError(message, this.offset - this.start)
  }
}

function readElement(view: DataView, offset: number, kind: number): number {
  switch (kind) {
    case 0:
      return view.getUint8(offset)
    case 1:
      return view.getUint16(offset)
    case 2:
      return view.getUint32(offset)
    case 3:
      return view.getInt8(offset)
    case 4:
      return view.getInt16(offset)
    case 5:
      return view.getInt32(offset)
    case 6:
      return view.getFloat32(offset)
    default:
      return view.getFloat64(offset)
  }
}
