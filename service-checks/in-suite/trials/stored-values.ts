/** Indexes the values of a table by eight-byte hashes. A set of strings would be larger than the rows. */
import type { TableImage } from '../../../stores/databases/data/table-copy.ts'
import { valuesIn } from '../../search/data/values.ts'

/** The multipliers of FNV-1a and of MurmurHash2. */
const HIGH_MULTIPLIER = 0x01000193
const LOW_MULTIPLIER = 0x5bd1e995
/**
 * How many rows are hashed together. Rows that are close together repeat many values, which are then hashed only once.
 */
const BATCH_ENTRIES = 1000

/** The hashes of each table, cached because a large table is mostly the same in all states of a suite. */
const hashesByTable = new WeakMap<TableImage, Float64Array>()

/** Returns 53 bits, so that even among ten million values, only one lookup in a billion matches by chance. */
function hashText(text: string): number {
  let high = text.length
  let low = text.length
  for (let at = 0; at < text.length; at++) {
    high = Math.imul(high ^ text.charCodeAt(at), HIGH_MULTIPLIER)
    low = Math.imul(low ^ (low >>> 15) ^ text.charCodeAt(at), LOW_MULTIPLIER)
  }
  return (high >>> 0) * 2 ** 21 + (low >>> 11)
}

function hashValues({ entries }: TableImage): Float64Array {
  const hashes: number[] = []
  for (let start = 0; start < entries.length; start += BATCH_ENTRIES) {
    const batch = entries.slice(start, start + BATCH_ENTRIES)
    for (const value of valuesIn(batch.map(({ rows }) => rows))) hashes.push(hashText(value))
  }
  return Float64Array.from(hashes).sort()
}

function includes(sorted: Float64Array, wanted: number): boolean {
  let from = 0
  let until = sorted.length
  while (from < until) {
    const middle = (from + until) >>> 1
    if (sorted[middle]! < wanted) from = middle + 1
    else until = middle
  }
  return sorted[from] === wanted
}

/** Returns the values within `data` that one of the tables has too. */
export function findStoredValues(data: unknown, tables: readonly TableImage[]): string[] {
  for (const table of tables) if (!hashesByTable.has(table)) hashesByTable.set(table, hashValues(table))
  const indexes = tables.map((table) => hashesByTable.get(table)!)
  return [...valuesIn(data)].filter((value) => {
    const hash = hashText(value)
    return indexes.some((index) => includes(index, hash))
  })
}
