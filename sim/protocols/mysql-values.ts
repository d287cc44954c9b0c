import { textOf } from './decoder.ts'

/** A column of a result, or a parameter of a prepared statement. */
export interface MysqlColumn {
  readonly name: string
  /** A value of the protocol's enum_field_types. */
  readonly type: number
  readonly isUnsigned: boolean
  readonly isBinary?: boolean
  readonly isJson?: boolean
}

/** The binary protocol's numbers and times are converted to text. */
export type MysqlValue = Uint8Array | string | null

export const MYSQL_TYPES = {
  float: 4,
  double: 5,
  null: 6,
  time: 11,
  bit: 16,
  json: 245,
  decimal: 246,
} as const
/** The size of each integer type. */
export const INTEGER_BYTES: ReadonlyMap<number, number> = new Map([
  [1, 1],
  [2, 2],
  [3, 4],
  [8, 8],
  [9, 4],
  [13, 2],
])
export const DATE_TYPES: readonly number[] = [7, 10, 12]
const NULL_VALUE = 0xfb
const BINARY_CHARSET = 63
const UNSIGNED_FLAG = 32

/** Reads the little-endian fields of a packet in order. Fields past the end are empty or zero. */
export class MysqlFields {
  rest: Uint8Array

  constructor(body: Uint8Array) {
    this.rest = body
  }

  bytes(length: number): Uint8Array {
    const bytes = this.rest.subarray(0, length)
    this.rest = this.rest.subarray(length)
    return bytes
  }

  integer(size: number): number {
    return this.bytes(size).reduceRight((value, byte) => value * 256 + byte, 0)
  }

  /** A length-encoded integer. */
  length(): number {
    const first = this.integer(1)
    return first <= NULL_VALUE ? first : this.integer([2, 3][first - 0xfc] ?? 8)
  }

  string(): string {
    return textOf(this.bytes(this.rest.indexOf(0) + 1).subarray(0, -1))
  }

  /** A length-encoded string. */
  value(): Uint8Array {
    return this.bytes(this.length())
  }

  /** `offset` is the position of the first column in the bitmap of nulls. */
  binaryValues(columns: readonly MysqlColumn[], nulls: Uint8Array, offset: number): MysqlValue[] {
    return columns.map((column, index) =>
      ((nulls[(index + offset) >> 3] ?? 0) >> ((index + offset) & 7)) & 1 ? null : this.binaryValue(column),
    )
  }

  private binaryValue({ type, isUnsigned }: MysqlColumn): MysqlValue {
    if (type === MYSQL_TYPES.null) return null
    if (type === MYSQL_TYPES.time || DATE_TYPES.includes(type)) return timeText(new MysqlFields(this.value()), type)
    const size = type === MYSQL_TYPES.float ? 4 : type === MYSQL_TYPES.double ? 8 : INTEGER_BYTES.get(type)
    if (size === undefined) return this.value()
    const padded = new Uint8Array(8)
    padded.set(this.bytes(size))
    const view = new DataView(padded.buffer)
    if (!INTEGER_BYTES.has(type)) return String(size === 4 ? view.getFloat32(0, true) : view.getFloat64(0, true))
    return String(isUnsigned ? view.getBigUint64(0, true) : BigInt.asIntN(8 * size, view.getBigUint64(0, true)))
  }
}

function timeText(fields: MysqlFields, type: number): string {
  const part = (size = 1, digits = 2): string => String(fields.integer(size)).padStart(digits, '0')
  const start =
    type === MYSQL_TYPES.time
      ? `${fields.integer(1) === 1 ? '-' : ''}${fields.integer(4) * 24 + fields.integer(1)}`
      : `${part(2, 4)}-${part()}-${part()} ${part()}`
  return `'${start}:${part()}:${part()}${fields.rest.length > 0 ? `.${part(4, 6)}` : ''}'`
}

export function columnOf(packet: Uint8Array): MysqlColumn {
  const fields = new MysqlFields(packet)
  // The catalog, the database, and the alias and name of the table and of the column.
  const name = textOf(Array.from({ length: 6 }, () => fields.value())[4]!)
  // MariaDB stores JSON as text, and says so before the fields of fixed length.
  const format = textOf(fields.bytes(Math.max(0, fields.rest.length - 12)))
  const [charset, , type = 0, flags = 0] = [2, 4, 1, 2].map((size) => fields.integer(size))
  const isJson = type === MYSQL_TYPES.json || format.includes('json')
  return { name, type, isUnsigned: (flags & UNSIGNED_FLAG) !== 0, isBinary: charset === BINARY_CHARSET, isJson }
}

export function rowOf(packet: Uint8Array, columns: readonly MysqlColumn[], isBinary: boolean): MysqlValue[] {
  const fields = new MysqlFields(packet)
  if (isBinary) return fields.binaryValues(columns, fields.bytes(1 + ((columns.length + 9) >> 3)), 10)
  return columns.map(() => {
    if (fields.rest[0] !== NULL_VALUE) return fields.value()
    fields.bytes(1)
    return null
  })
}

const UNQUOTED_TYPES = new Set<number>([MYSQL_TYPES.float, MYSQL_TYPES.double, MYSQL_TYPES.decimal, MYSQL_TYPES.json])

/** A value of a row, as reports show it. */
export function formatMysqlValue(value: MysqlValue, type: number, decode: (bytes: Uint8Array) => string): string {
  if (value === null || typeof value === 'string') return String(value)
  const text = decode(value)
  return INTEGER_BYTES.has(type) || UNQUOTED_TYPES.has(type) ? text : JSON.stringify(text)
}
