/** Measures state, files and messages. Sizes are estimates that are the same on every host, and not those of the heap. */
import type { SimulatedDisk } from '../../../sim/node/disk.ts'
import type { Part } from './part.ts'

/** What each value counts, apart from its contents. A number has this size whatever its value, so a counter does not grow. */
const VALUE_BYTES = 8
/** A field with any other name, such as `n1` or `user:7`, is the key of a dictionary. */
const FIELD_NAME = /^[A-Za-z_$]+$/
/** The simulator refuses a message that is nested more deeply, but only after it has been measured. */
const MAX_MESSAGE_DEPTH = 100

/** Adds the state to `root` and its inner parts. An object that is reached twice counts once. */
export function measureState(state: unknown, root: Part, sample: number): void {
  const seen = new Set<object>()
  // A list instead of recursion, since a state can be nested to any depth.
  const open: [object, Part][] = []
  const add = (value: unknown, part: Part): void => {
    if (part.isIgnored) return
    if (typeof value === 'object' && value !== null) {
      if (seen.has(value)) return
      seen.add(value)
      if (!ArrayBuffer.isView(value)) open.push([value, part])
    }
    part.bytes[sample]! += ownBytesOf(value)
  }
  const addEntry = (key: unknown, item: unknown, collection: Part): void => {
    add(key, collection)
    add(item, collection.enter(sample))
  }
  add(state, root)
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const [value, part] = next
    if (Array.isArray(value) || value instanceof Set) for (const item of value) add(item, part.enter(sample))
    else if (value instanceof Map) for (const [key, item] of value) addEntry(key, item, part)
    else {
      for (const key of Object.keys(value)) {
        const item: unknown = Reflect.get(value, key)
        const field =
          part.inner.get(key) ?? (FIELD_NAME.test(key) ? part.addNamed(key, `${part.name}.${key}`) : undefined)
        if (field === undefined) addEntry(key, item, part)
        else add(item, field)
      }
    }
  }
}

function ownBytesOf(value: unknown): number {
  if (typeof value === 'string') return VALUE_BYTES + value.length
  return ArrayBuffer.isView(value) || value instanceof ArrayBuffer ? VALUE_BYTES + value.byteLength : VALUE_BYTES
}

/** Files whose names differ only in their numbers, such as the segments of a log, are one part. */
export function measureDisk(disk: SimulatedDisk, root: Part, sample: number): void {
  for (const [path, { length }] of disk.entries()) {
    const pattern = path.replaceAll(/[\da-f]*\d[\da-f]*/g, '*')
    const part = root.inner.get(pattern) ?? root.addNamed(pattern, `file ${pattern}`) ?? root
    if (part.isIgnored) continue
    part.entries[sample]!++
    part.bytes[sample]! += length
  }
}

export function measureMessage(value: unknown, depth = 0): number {
  let bytes = ownBytesOf(value)
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return bytes
  if (depth === MAX_MESSAGE_DEPTH) return bytes
  const items = value instanceof Map || value instanceof Set ? value : Object.values(value)
  for (const item of items) bytes += measureMessage(item, depth + 1)
  return bytes
}
