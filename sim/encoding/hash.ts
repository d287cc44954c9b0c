import type { PlainData } from '../machine/machine.ts'
import { finish, mix, mixText } from '../random/mix.ts'

export { mix, mixText }

/** A number's 64 bits, read as two words. */
const float = new Float64Array(1)
const words = new Uint32Array(float.buffer)

/**
 * Hashes plain data to an unsigned 32-bit integer without copying it. The order of object fields is ignored, but the
 * order within a Map, Set or array matters.
 */
export function hashPlain(value: PlainData | object, seed: number): number {
  return finish(fold(seed, value))
}

function fold(hash: number, value: unknown): number {
  switch (typeof value) {
    case 'string':
      return mixText(mix(hash, 1), value)
    case 'number':
      return foldNumber(hash, value)
    case 'boolean':
      return mix(hash, value ? 3 : 4)
    case 'bigint':
      return mixText(mix(hash, 5), value.toString(16))
    case 'object':
      return value === null ? mix(hash, 6) : foldObject(hash, value)
    default:
      return mix(hash, 7)
  }
}

function foldNumber(hash: number, value: number): number {
  if ((value | 0) === value && !Object.is(value, -0)) return mix(mix(hash, 2), value)
  float[0] = Number.isNaN(value) ? NaN : value
  return mix(mix(mix(hash, 8), words[0]!), words[1]!)
}

function foldObject(hash: number, value: object): number {
  if (Array.isArray(value)) return foldItems(mix(mix(hash, 9), value.length), value)
  if (value instanceof Map) return foldEntries(mix(mix(hash, 10), value.size), value)
  if (value instanceof Set) return foldItems(mix(mix(hash, 11), value.size), value)
  if (value instanceof Uint8Array) return foldBytes(mix(mix(mix(hash, 12), value.length), value.length), value)
  if (ArrayBuffer.isView(value)) {
    const numbers = value as unknown as ArrayLike<number>
    return foldItems(mix(mix(mix(hash, 12), numbers.length), value.byteLength), numbers)
  }
  return foldFields(hash, value as Record<string, unknown>)
}

function foldItems(hash: number, items: Iterable<unknown> | ArrayLike<unknown>): number {
  let h = hash
  if (items instanceof Set) {
    for (const item of items) h = fold(h, item)
    return h
  }
  const list = items as ArrayLike<unknown>
  for (let index = 0; index < list.length; index++) h = fold(h, list[index])
  return h
}

/** Equivalent to {@link foldItems}, without a type check for each byte. */
function foldBytes(hash: number, bytes: Uint8Array): number {
  let h = hash
  for (let index = 0; index < bytes.length; index++) h = mix(mix(h, 2), bytes[index]!)
  return h
}

function foldEntries(hash: number, entries: ReadonlyMap<unknown, unknown>): number {
  let h = hash
  for (const [key, value] of entries) h = fold(fold(h, key), value)
  return h
}

/** Field hashes are summed, so that their order does not matter. */
function foldFields(hash: number, value: Record<string, unknown>): number {
  let sum = 0
  // V8 compiles exactly this form of loop to direct loads, without a list of the names.
  for (const field in value) {
    if (!Object.prototype.hasOwnProperty.call(value, field)) continue
    sum = (sum + finish(fold(mixText(13, field), value[field]))) | 0
  }
  return mix(mix(hash, 13), sum)
}
