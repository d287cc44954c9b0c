/** Keys and ranges of keys, as the IndexedDB standard defines them. A key is a copy, which nothing changes. */
import { isArrayBuffer, isDate, isProxy } from 'node:util/types'
import { refuseIf } from './errors.ts'

export type Key = number | Date | string | Uint8Array | readonly Key[]

export interface Range {
  readonly lower?: Key | undefined
  readonly upper?: Key | undefined
  readonly lowerOpen?: boolean
  readonly upperOpen?: boolean
}

/** The standard's order of the types of keys. */
const RANKS = { number: 0, date: 1, string: 2, binary: 3, array: 4 }

export function only(key: Key): Range {
  return { lower: key, upper: key, lowerOpen: false, upperOpen: false }
}

/** Tells a key, valid or not, from an object with options. */
export function hasKeyType(value: unknown): boolean {
  return typeof value !== 'object' || isDate(value) || Array.isArray(value) || isBinary(value)
}

/** Undefined if the value is not a valid key. `seen` has the arrays that contain it. */
export function asKey(value: unknown, seen: readonly unknown[] = []): Key | undefined {
  if (typeof value === 'string') return value
  if (typeof value === 'number') return Number.isNaN(value) ? undefined : value
  if (isDate(value)) return Number.isNaN(value.getTime()) ? undefined : new Date(value.getTime())
  if (isBinary(value)) return copyBytes(value)
  if (!Array.isArray(value) || isProxy(value) || seen.includes(value)) return undefined
  let isValid = true
  // Unlike `push`, this calls no setter that a page has put on `Object.prototype`.
  const items = Array.from({ length: value.length }, (_, index) => {
    const item = isValid && Object.hasOwn(value, index) ? asKey(value[index], [...seen, value]) : undefined
    isValid &&= item !== undefined
    return item!
  })
  return isValid ? items : undefined
}

export function toKey(value: unknown): Key {
  const key = asKey(value)
  refuseIf(key === undefined, 'DataError', 'The parameter is not a valid key.')
  return key!
}

export function fromKey(key: Key | undefined): unknown {
  if (typeof key !== 'object') return key
  if (isDate(key)) return new Date(key.getTime())
  return key instanceof Uint8Array ? key.slice().buffer : key.map(fromKey)
}

export function compareKeys(a: Key, b: Key): number {
  const rank = rankOf(a)
  if (rank !== rankOf(b)) return Math.sign(rank - rankOf(b))
  if (rank < RANKS.binary) return a < b ? -1 : a > b ? 1 : 0
  const [first, second] = [a, b] as [ArrayLike<Key>, ArrayLike<Key>]
  for (let index = 0; index < first.length && index < second.length; index++) {
    const order = compareKeys(first[index]!, second[index]!)
    if (order !== 0) return order
  }
  return Math.sign(first.length - second.length)
}

export function isBelow(key: Key, { lower, lowerOpen = false }: Range): boolean {
  return lower !== undefined && compareKeys(key, lower) < (lowerOpen ? 1 : 0)
}

export function isAbove(key: Key, { upper, upperOpen = false }: Range): boolean {
  return upper !== undefined && compareKeys(key, upper) > (upperOpen ? -1 : 0)
}

function rankOf(key: Key): number {
  if (typeof key !== 'object') return typeof key === 'number' ? RANKS.number : RANKS.string
  return Array.isArray(key) ? RANKS.array : isDate(key) ? RANKS.date : RANKS.binary
}

function isBinary(value: unknown): value is ArrayBuffer | ArrayBufferView {
  return isArrayBuffer(value) || ArrayBuffer.isView(value)
}

function copyBytes(value: ArrayBuffer | ArrayBufferView): Uint8Array | undefined {
  try {
    const view = ArrayBuffer.isView(value) ? value : new DataView(value)
    return new Uint8Array(view.buffer, view.byteOffset, view.byteLength).slice()
  } catch {
    // Its buffer is detached.
    return undefined
  }
}
