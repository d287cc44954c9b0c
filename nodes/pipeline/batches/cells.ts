import { decodePlain, encodePlain } from '../../../sim/encoding/encoding.ts'
import { type Column, packed, unpacked } from './columns.ts'

/** A row as a client sends it: strings in the order of the source's columns. */
export type Cells = readonly string[]

export function encodeCells(rows: readonly Cells[]): Uint8Array {
  const width = rows[0]?.length ?? 0
  return encodePlain(Array.from({ length: width }, (_, place) => packed(rows.map((cells) => cells[place]!))))
}

/** Returns undefined unless the bytes are valid rows with `width` columns. */
export function decodeCells(bytes: Uint8Array, width: number): readonly Cells[] | undefined {
  try {
    const columns = (decodePlain(bytes) as readonly Column[]).map((column) => textsIn(column))
    const [first] = columns
    if (first === undefined || columns.length !== width || columns.some(({ length }) => length !== first.length))
      return undefined
    return first.map((_, row) => columns.map((column) => column[row]!))
  } catch {
    return undefined
  }
}

function textsIn(column: Column): readonly string[] {
  if (!('text' in column)) throw new TypeError('a column that has no texts')
  return unpacked(column) as readonly string[]
}
