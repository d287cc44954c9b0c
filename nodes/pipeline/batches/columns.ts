import type { PlainData } from '../../../sim/machine/machine.ts'

/**
 * A packed column. Strings are one concatenated string plus their lengths, integers are a typed array, and anything
 * else is a plain array. This is several times faster to encode and decode than separate values.
 */
export type Column = readonly PlainData[] | Uint8Array | Int32Array | Texts

type Texts = { readonly text: string; readonly lengths: Uint8Array | Uint32Array }

const MAX_IN_BYTE = 0xff

export function packed(values: readonly PlainData[]): Column {
  if (areTexts(values)) {
    const lengths = values.map(({ length }) => length)
    return {
      text: values.join(''),
      lengths: isWithin(lengths, 0, MAX_IN_BYTE) ? new Uint8Array(lengths) : new Uint32Array(lengths),
    }
  }
  if (isWithin(values, 0, MAX_IN_BYTE)) return new Uint8Array(values)
  return isWithin(values, -0x80000000, 0x7fffffff) ? new Int32Array(values) : values
}

/** Throws if the column is malformed. */
export function unpacked(column: Column): ArrayLike<PlainData> {
  if (Array.isArray(column) || ArrayBuffer.isView(column)) return column
  // Otherwise a tiny object with a huge `length` could allocate any number of rows.
  if (!('text' in column)) throw new TypeError('a column that is no list')
  const { text, lengths } = column
  const texts: string[] = []
  let start = 0
  for (const length of lengths) texts.push(text.slice(start, (start += length)))
  if (start !== text.length) throw new RangeError('a column whose texts are not as long as it says')
  return texts
}

function areTexts(values: readonly PlainData[]): values is readonly string[] {
  for (const value of values) if (typeof value !== 'string') return false
  return true
}

/** Whether all values are integers within these bounds. */
function isWithin(values: readonly PlainData[], min: number, max: number): values is readonly number[] {
  for (const value of values)
    if (!Number.isInteger(value) || Object.is(value, -0) || (value as number) < min || (value as number) > max)
      return false
  return true
}
