import { decodePlain, encodePlain } from '../../../sim/encoding/encoding.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'

/** A Map that reads from another and keeps all changes to itself. Values are copied, so mutating one is safe too. */
export class DraftMap<Key, Value> extends Map<Key, Value> {
  readonly base: ReadonlyMap<Key, Value>
  /** The entries that were written or read. */
  readonly touched = new Map<Key, Value>()
  /** The keys of the base that were deleted, and not set again. */
  readonly removed = new Set<Key>()

  constructor(base: ReadonlyMap<Key, Value>) {
    super()
    this.base = base
  }

  override get size(): number {
    return this.base.size - this.removed.size + this.addedKeys().length
  }

  override has(key: Key): boolean {
    return this.touched.has(key) || (this.base.has(key) && !this.removed.has(key))
  }

  override get(key: Key): Value | undefined {
    if (!this.touched.has(key) && this.has(key)) this.touched.set(key, copyOf(this.base.get(key)!))
    return this.touched.get(key)
  }

  override set(key: Key, value: Value): this {
    this.removed.delete(key)
    this.touched.set(key, value)
    return this
  }

  override getOrInsert(key: Key, value: Value): Value {
    return this.getOrInsertComputed(key, () => value)
  }

  override getOrInsertComputed(key: Key, compute: (key: Key) => Value): Value {
    if (!this.has(key)) this.set(key, compute(key))
    return this.get(key)!
  }

  override delete(key: Key): boolean {
    const had = this.has(key)
    this.touched.delete(key)
    if (this.base.has(key)) this.removed.add(key)
    return had
  }

  override clear(): void {
    for (const key of this.keys()) this.delete(key)
  }

  override *keys(): MapIterator<Key> {
    for (const key of this.base.keys()) if (!this.removed.has(key)) yield key
    yield* this.addedKeys()
  }

  override *values(): MapIterator<Value> {
    for (const key of this.keys()) yield this.get(key)!
  }

  override *entries(): MapIterator<[Key, Value]> {
    for (const key of this.keys()) yield [key, this.get(key)!]
  }

  override [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.entries()
  }

  override forEach(visit: (value: Value, key: Key, map: Map<Key, Value>) => void, receiver?: unknown): void {
    for (const [key, value] of this) visit.call(receiver, value, key, this)
  }

  addedKeys(): readonly Key[] {
    return [...this.touched.keys()].filter((key) => !this.base.has(key))
  }
}

export function copyOf<Value>(value: Value): Value {
  return typeof value === 'object' && value !== null ? (decodePlain(encodePlain(value as PlainData)) as Value) : value
}
