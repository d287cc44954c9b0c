import type { AnyPlainData, PlainData } from '../machine/machine.ts'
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
import { slabCopy } from './slab.ts'
import { utf8Length, writeUtf8 } from './utf8.ts'

/**
 * Encodes plain data. `reserveBytes` of zeros are left in front, for a header that the caller fills in. Throws a
 * TypeError for what is not plain data (a function, a class instance) or is nested more than 100 deep.
 */
export function encodePlain(value: AnyPlainData, reserveBytes = 0): Uint8Array {
  scratch.begin(reserveBytes)
  scratch.value(value, 0)
  return scratch.bytes.slice(0, scratch.length)
}

/** Like `encodePlain`, but returns a view that the next encoding overwrites. The caller must copy it immediately. */
export function encodeForNow(value: PlainData, reserveBytes = 0): Uint8Array {
  scratch.begin(reserveBytes)
  scratch.value(value, 0)
  return scratch.view()
}

/**
 * Encodes the header of an object or map with `size` entries. Alternating keys and values must follow it, with an
 * object's keys sorted by code unit.
 */
export function encodeHead(kind: 'object' | 'map', size: number): Uint8Array {
  scratch.begin(0)
  scratch.head(kind === 'map' ? MAP : OBJECT, size)
  return scratch.bytes.slice(0, scratch.length)
}

/**
 * Encodes entries to follow `encodeHead`, starting at index `from`: at least one, and more until they fill
 * `enoughBytes`. `end` is the index of the first entry left out.
 */
export function encodeEntries(
  keys: readonly PlainData[],
  values: readonly PlainData[],
  from: number,
  enoughBytes: number,
): { readonly bytes: Uint8Array; readonly end: number } {
  scratch.begin(0)
  let end = from
  while (end < keys.length && (end === from || scratch.length < enoughBytes)) {
    scratch.value(keys[end], 1)
    scratch.value(values[end++], 1)
  }
  return { bytes: slabCopy(scratch.view()), end }
}

/** The scratch buffer is kept up to this size. Regrowing it for each long message would double the encoding time. */
const KEPT_BYTES = 4 * 1024 * 1024
const FIRST_BYTES = 1_024
/** Views shorter than this are cached. */
const KEPT_VIEWS = 512

class Writer {
  bytes = new Uint8Array(FIRST_BYTES)
  length = 0
  private numbers = new DataView(this.bytes.buffer)
  /** Cached prefix views, indexed by length. Creating one costs as much as encoding a short record. */
  private views = new Array<Uint8Array | undefined>(KEPT_VIEWS)

  begin(reserveBytes: number): void {
    if (this.bytes.length > KEPT_BYTES) this.resize(FIRST_BYTES)
    this.length = 0
    this.reserve(reserveBytes)
    for (let index = 0; index < reserveBytes; index++) this.bytes[index] = 0
    this.length = reserveBytes
  }

  /** The bytes written so far, valid until the next write. */
  view(): Uint8Array {
    if (this.length >= KEPT_VIEWS) return this.bytes.subarray(0, this.length)
    return (this.views[this.length] ??= this.bytes.subarray(0, this.length))
  }

  value(value: unknown, depth: number): void {
    if (depth > MAX_DEPTH) throw new TypeError(`data nested more than ${MAX_DEPTH} deep cannot be encoded`)
    this.reserve(10)
    // Faster than `switch (typeof value)`, for which V8 materializes and compares the type name.
    if (typeof value === 'number') this.number(value)
    else if (typeof value === 'string') this.string(value)
    else if (value === null) this.byte(NULL)
    else if (typeof value === 'object') this.object(value, depth)
    else if (typeof value === 'boolean') this.byte(value ? TRUE : FALSE)
    else if (value === undefined) this.byte(UNDEFINED)
    else if (typeof value === 'bigint') {
      this.byte(BIGINT)
      this.string(value.toString(16))
    } else throw new TypeError(`a ${typeof value} cannot be encoded`)
  }

  /** Writes the tag and size of a collection or a long string. */
  head(tag: number, size: number): void {
    this.byte(tag)
    this.varint(size)
  }

  private number(value: number): void {
    if (value > 0 && (value & 127) === value) this.byte(SMALL_INTEGER | value)
    else if (!Number.isSafeInteger(value) || Object.is(value, -0)) {
      this.byte(FLOAT)
      this.numbers.setFloat64(this.length, Number.isNaN(value) ? NaN : value)
      this.length += 8
    } else if (value === 0) {
      this.byte(SMALL_INTEGER)
    } else {
      this.byte(value < 0 ? NEGATIVE : INTEGER)
      this.varint(Math.abs(value))
    }
  }

  private string(text: string): void {
    // The string is probably short, so write its bytes first and fill in the length tag afterwards.
    if (text.length < 64) {
      this.reserve(1 + 3 * text.length)
      const written = writeUtf8(text, this.bytes, this.length + 1) - this.length - 1
      if (written < 64) {
        this.byte(SHORT_STRING | written)
        this.length += written
        return
      }
    }
    const length = utf8Length(text)
    this.reserve(length + 10)
    this.head(STRING, length)
    this.length = writeUtf8(text, this.bytes, this.length)
  }

  private object(value: object, depth: number): void {
    if (Array.isArray(value)) {
      this.head(ARRAY, value.length)
      for (let index = 0; index < value.length; index++) this.value(value[index], depth + 1)
    } else if (value instanceof Map) {
      this.head(MAP, value.size)
      for (const [key, item] of value) {
        this.value(key, depth + 1)
        this.value(item, depth + 1)
      }
    } else if (value instanceof Set) {
      this.head(SET, value.size)
      for (const item of value) this.value(item, depth + 1)
    } else if (ArrayBuffer.isView(value)) {
      this.typedArray(value)
    } else {
      this.fields(value as Record<string, unknown>, depth)
    }
  }

  private fields(value: Record<string, unknown>, depth: number): void {
    const prototype: unknown = Object.getPrototypeOf(value)
    if (prototype !== Object.prototype && prototype !== null) throw new TypeError('a class instance cannot be encoded')
    const fields = inOrder(Object.keys(value))
    this.head(OBJECT, fields.length)
    for (const field of fields) {
      this.string(field)
      this.value(value[field], depth + 1)
    }
  }

  private typedArray(value: ArrayBufferView): void {
    const kind = typedArrayKinds.findIndex((constructor) => value instanceof constructor)
    if (kind < 0) throw new TypeError('this kind of binary data cannot be encoded')
    const elements = value as unknown as ArrayLike<number>
    const width = typedArrayKinds[kind]!.BYTES_PER_ELEMENT
    this.reserve(12 + value.byteLength)
    this.byte(TYPED_ARRAY)
    this.byte(kind)
    this.varint(elements.length)
    if (value instanceof Uint8Array) {
      this.bytes.set(value, this.length)
      this.length += value.length
      return
    }
    for (let index = 0; index < elements.length; index++) {
      writeElement(this.numbers, this.length, kind, elements[index]!)
      this.length += width
    }
  }

  private byte(byte: number): void {
    this.bytes[this.length++] = byte
  }

  private varint(value: number): void {
    this.reserve(8)
    let rest = value
    while (rest >= 128) {
      this.byte(128 | (rest & 127))
      rest = Math.floor(rest / 128)
    }
    this.byte(rest)
  }

  private reserve(more: number): void {
    const needed = this.length + more
    if (needed > this.bytes.length) this.resize(Math.max(needed, this.bytes.length * 2))
  }

  private resize(size: number): void {
    const bytes = new Uint8Array(size)
    bytes.set(this.bytes.subarray(0, Math.min(this.length, size)))
    this.bytes = bytes
    this.numbers = new DataView(bytes.buffer)
    this.views = new Array<Uint8Array | undefined>(KEPT_VIEWS)
  }
}

/** Shared by all calls, because allocating a buffer usually costs more than the encoding. Each call resets it. */
const scratch = new Writer()

interface FieldOrder {
  readonly given: readonly string[]
  readonly sorted: readonly string[]
}

/** Caches sorted field names, keyed by the first name. A lookup is cheaper than sorting the same names repeatedly. */
const knownOrders = new Map<string, FieldOrder[]>()
const MAX_FIRST_NAMES = 1_000
const MAX_ORDERS_EACH = 16

/** Sorts field names by code unit. */
function inOrder(given: readonly string[]): readonly string[] {
  if (given.length < 2) return given
  const first = given[0]!
  let orders = knownOrders.get(first)
  if (orders !== undefined) for (const order of orders) if (sameNames(order.given, given)) return order.sorted
  const sorted = [...given].sort()
  if (orders === undefined && knownOrders.size < MAX_FIRST_NAMES) knownOrders.set(first, (orders = []))
  if (orders !== undefined && orders.length < MAX_ORDERS_EACH) orders.push({ given, sorted })
  return sorted
}

function sameNames(one: readonly string[], other: readonly string[]): boolean {
  if (one.length !== other.length) return false
  for (let index = 0; index < one.length; index++) if (one[index] !== other[index]) return false
  return true
}

function writeElement(view: DataView, offset: number, kind: number, element: number): void {
  switch (kind) {
    case 0:
    case 3:
      view.setUint8(offset, element)
      break
    case 1:
    case 4:
      view.setUint16(offset, element)
      break
    case 2:
    case 5:
      view.setUint32(offset, element)
      break
    case 6:
      view.setFloat32(offset, element)
      break
    default:
      view.setFloat64(offset, element)
  }
}
