/** The value types of AMQP 0-9-1, with RabbitMQ's letters for the types in a field table. */
import { integerOf, textOf } from '../decoder.ts'
import { concatBytes } from '../../encoding/bytes.ts'

declare const TextEncoder: new () => { encode(text: string): Uint8Array }

/** Scalars keep their bytes, so that a table can be encoded again without loss. */
export type Field =
  | { readonly table: Table }
  | { readonly items: readonly Field[] }
  | { readonly type: string; readonly bytes: Uint8Array }

export type Table = ReadonlyMap<string, Field>

/** A number is an unsigned integer of that many bytes. */
export type ValueType = 1 | 2 | 4 | 8 | 'short string' | 'long string' | 'table'

type Scalar = readonly [length: number, read: (view: DataView) => unknown]

const SCALARS: Readonly<Record<string, Scalar>> = {
  t: [1, (view) => view.getUint8(0) !== 0],
  b: [1, (view) => view.getInt8(0)],
  B: [1, (view) => view.getUint8(0)],
  s: [2, (view) => view.getInt16(0)],
  u: [2, (view) => view.getUint16(0)],
  I: [4, (view) => view.getInt32(0)],
  i: [4, (view) => view.getUint32(0)],
  l: [8, (view) => Number(view.getBigInt64(0))],
  T: [8, (view) => Number(view.getBigUint64(0))],
  f: [4, (view) => view.getFloat32(0)],
  d: [8, (view) => view.getFloat64(0)],
  D: [5, (view) => Number(`${view.getUint32(1)}e-${view.getUint8(0)}`)],
  V: [0, () => null],
}
const MAX_DEPTH = 128
const MAX_SHORT_STRING_BYTES = 255
const utf8 = new TextEncoder()

/** Reads the values of one frame. Throws if they are invalid or truncated. */
export class Reader {
  private rest: Uint8Array
  private readonly depth: number

  constructor(bytes: Uint8Array, depth = 0) {
    if (depth > MAX_DEPTH) throw new RangeError('tables are nested too deeply')
    this.rest = bytes
    this.depth = depth
  }

  integer(length: number): number {
    return integerOf(this.bytes(length))
  }

  value(type: ValueType): unknown {
    if (typeof type === 'number') return this.integer(type)
    return type === 'table' ? this.table() : this.text(type === 'short string' ? 1 : 4)
  }

  private bytes(length: number): Uint8Array {
    if (length > this.rest.length) throw new RangeError('truncated value')
    const bytes = this.rest.subarray(0, length)
    this.rest = this.rest.subarray(length)
    return bytes
  }

  private text(lengthBytes: number): string {
    return textOf(this.bytes(this.integer(lengthBytes)))
  }

  private table(): Table {
    return new Map(this.list((inner) => [inner.text(1), inner.field()] as const))
  }

  private list<Item>(read: (inner: Reader) => Item): Item[] {
    const inner = new Reader(this.bytes(this.integer(4)), this.depth + 1)
    const items: Item[] = []
    while (inner.rest.length > 0) items.push(read(inner))
    return items
  }

  private field(): Field {
    const type = String.fromCharCode(this.integer(1))
    if (type === 'F') return { table: this.table() }
    if (type === 'A') return { items: this.list((inner) => inner.field()) }
    const length = type === 'S' || type === 'x' ? this.integer(4) : SCALARS[type]?.[0]
    if (length === undefined) throw new SyntaxError('unknown field type')
    return { type, bytes: this.bytes(length) }
  }
}

/** A missing value is encoded as zero or empty. A short string is cut to its limit. */
export function encodeValue(type: ValueType, value: unknown): Uint8Array {
  if (typeof type === 'number') {
    const bytes = new Uint8Array(type)
    for (let at = type - 1, rest = Number(value ?? 0); at >= 0; at--, rest = Math.floor(rest / 256))
      bytes[at] = rest % 256
    return bytes
  }
  if (type === 'table') {
    const entries = [...((value as Table | undefined) ?? [])]
    return withLength(
      4,
      entries.flatMap(([name, field]) => [encodeValue('short string', name), encodeField(field)]),
    )
  }
  const bytes = utf8.encode((value as string | undefined) ?? '')
  return type === 'long string' ? withLength(4, [bytes]) : withLength(1, [bytes.subarray(0, MAX_SHORT_STRING_BYTES)])
}

export function withLength(lengthBytes: 1 | 4, parts: readonly Uint8Array[]): Uint8Array {
  const bytes = concatBytes(parts)
  return concatBytes([encodeValue(lengthBytes, bytes.length), bytes])
}

function encodeField(field: Field): Uint8Array {
  if ('table' in field) return concatBytes([utf8.encode('F'), encodeValue('table', field.table)])
  if ('items' in field) return concatBytes([utf8.encode('A'), withLength(4, field.items.map(encodeField))])
  return concatBytes([utf8.encode(field.type), field.type in SCALARS ? field.bytes : withLength(4, [field.bytes])])
}

/** A number must be a non-negative integer. */
export function fieldOf(value: string | number | boolean): Field {
  if (typeof value === 'string') return { type: 'S', bytes: utf8.encode(value) }
  return typeof value === 'number'
    ? { type: 'l', bytes: encodeValue(8, value) }
    : { type: 't', bytes: encodeValue(1, value) }
}

/** A table as JSON values. Byte arrays become text. */
export function plainTable(table: Table): Record<string, unknown> {
  return Object.fromEntries([...table].map(([name, field]) => [name, plainField(field)]))
}

function plainField(field: Field): unknown {
  if ('table' in field) return plainTable(field.table)
  if ('items' in field) return field.items.map(plainField)
  const { type, bytes } = field
  return type in SCALARS ? SCALARS[type]![1](new DataView(bytes.buffer, bytes.byteOffset, bytes.length)) : textOf(bytes)
}
