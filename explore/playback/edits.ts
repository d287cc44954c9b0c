import type { PlainData } from '../../sim/machine/machine.ts'
import { samePlain } from '../../checks/plain.ts'

/**
 * One change to plain data, so that long runs need not store whole states. `place` is a path from the root, made of
 * field names, array indexes and Map or Set keys.
 */
export type Edit =
  | readonly [kind: typeof SET, place: Place, value: PlainData]
  | readonly [kind: typeof REMOVE, place: Place]
  | readonly [kind: typeof SPLICE, place: Place, start: number, removed: number, items: readonly PlainData[]]

type Place = readonly PlainData[]

const SET = 0
const REMOVE = 1
const SPLICE = 2

export type PlainRecord = { [field: string]: PlainData }
type Keyed = Map<PlainData, PlainData> | Set<PlainData>

/** Deeper data is omitted, so that cyclic states terminate. */
const MAX_DEPTH = 50
const MAX_MESSAGE_DEPTH = 40
/** A failed quick comparison is repeated at each level below it, so it must not go deep. */
const MAX_QUICK_DEPTH = 6

// ── Computing edits ────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * Tracks the objects that were sent in messages. They are immutable, so state copies can share them and skip comparing
 * them. Server logs and tables consist mostly of such objects.
 */
export class SentData {
  private readonly known = new WeakSet<object>()

  has(value: unknown): boolean {
    return this.known.has(value as object)
  }

  /** Registers a sent value. Returns whether it is plain data. */
  add(value: unknown, depth = 0): boolean {
    if (typeof value !== 'object' || value === null) return typeof value !== 'function' && typeof value !== 'symbol'
    if (this.known.has(value)) return true
    if (depth > MAX_MESSAGE_DEPTH) return false
    let isPlain = isOfPlainKind(value)
    for (const item of itemsOf(value)) if (!this.add(item, depth + 1)) isPlain = false
    if (isPlain) this.known.add(value)
    return isPlain
  }
}

/**
 * Keeps a copy in sync with data that is mutated in place, and reports the edits. Values that are not plain data are
 * replaced by a description, so that the rest of the state can still be inspected.
 */
export class Follower {
  private readonly sent: SentData
  private edits: Edit[] = []
  private readonly place: PlainData[] = []

  constructor(sent: SentData) {
    this.sent = sent
  }

  /** Updates `copy` to match `now` and returns the edits. */
  follow(copy: PlainRecord, now: object): readonly Edit[] {
    this.edits = []
    this.fields(copy, now as Record<string, unknown>)
    return this.edits
  }

  /** Updates a value in place. Returns false if it has to be replaced instead. */
  private value(copy: PlainData, now: unknown): boolean {
    if (typeof now !== 'object' || now === null || this.place.length >= MAX_DEPTH) return Object.is(copy, leaf(now))
    if (typeof copy !== 'object' || copy === null) return false
    // Objects that were sent in a message are shared, and must not be mutated.
    if (this.sent.has(copy) || ArrayBuffer.isView(now)) return samePlain(copy, now)
    if (Array.isArray(now)) return Array.isArray(copy) && this.items(copy as PlainData[], now)
    if (now instanceof Map) return copy instanceof Map && this.keys(copy, now)
    if (now instanceof Set) return copy instanceof Set && this.keys(copy, now)
    if (Array.isArray(copy) || copy instanceof Map || copy instanceof Set || ArrayBuffer.isView(copy)) return false
    this.fields(copy as PlainRecord, now as Record<string, unknown>)
    return true
  }

  private fields(copy: PlainRecord, now: Record<string, unknown>): void {
    const fields = Object.keys(now)
    for (const field of fields) {
      const [old, value] = [copy[field], now[field]]
      if (old !== value || (value === undefined && !(field in copy))) {
        copy[field] = this.next(old, field in copy, value, field)
      }
    }
    const before = Object.keys(copy)
    if (before.length === fields.length) return
    for (const field of before) {
      if (field in now) continue
      delete copy[field]
      this.edits.push([REMOVE, [...this.place, field]])
    }
  }

  private items(copy: PlainData[], now: readonly unknown[]): boolean {
    if (copy.length !== now.length) this.ends(copy, now)
    for (let index = 0; index < now.length; index++) {
      if (copy[index] !== now[index]) copy[index] = this.next(copy[index], true, now[index], index)
    }
    return true
  }

  /** Splices between the common prefix and suffix, since logs and queues usually change at their ends. */
  private ends(copy: PlainData[], now: readonly unknown[]): void {
    const shorter = Math.min(copy.length, now.length)
    let start = 0
    while (start < shorter && samePlain(copy[start], now[start])) start++
    let behind = 0
    while (behind < shorter - start && samePlain(copy[copy.length - 1 - behind], now[now.length - 1 - behind])) behind++
    const removed = copy.length - start - behind
    const items = now.slice(start, now.length - behind).map((item) => this.copied(item, this.place.length + 1))
    splice(copy, start, removed, items)
    this.edits.push([SPLICE, [...this.place], start, removed, items])
  }

  /** Updates a Map or Set. Returns false if its keys were reordered. */
  private keys(copy: Keyed, now: ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>): boolean {
    if (this.isUnchanged(copy, now)) return true
    for (const key of now.keys()) if (typeof key === 'object' && key !== null) return samePlain(copy, now)
    for (const key of copy.keys()) {
      if (now.has(key)) continue
      copy.delete(key)
      this.edits.push([REMOVE, [...this.place, key]])
    }
    const order = copy.keys()
    for (const [name, value] of now.entries()) {
      const key = name as PlainData
      if (copy instanceof Map) {
        const old = copy.get(key)
        const isKept = copy.has(key) && (old === value || (!this.sent.has(value) && isSurelyEqual(old, value, 0)))
        if (!isKept) copy.set(key, this.next(old, copy.has(key), value, key))
      } else if (!copy.has(key)) {
        copy.add(key)
        this.edits.push([SET, [...this.place, key], undefined])
      }
      if (!Object.is(order.next().value, key)) return false
    }
    return true
  }

  /** Most events leave a large table alone. Walking both in step needs no lookup, and so is several times as fast. */
  private isUnchanged(copy: Keyed, now: ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>): boolean {
    if (copy.size !== now.size) return false
    const copiedKeys = copy.keys()
    for (const key of now.keys()) if (copiedKeys.next().value !== key) return false
    if (copy instanceof Set) return true
    const copiedValues = copy.values()
    for (const value of now.values()) if (!isSurelyEqual(copiedValues.next().value, value, 0)) return false
    return true
  }

  /** Returns the copy's new value for `key`, recording any edits. */
  private next(old: PlainData, isThere: boolean, now: unknown, key: PlainData): PlainData {
    const { place } = this
    if (this.sent.has(now)) {
      if (isThere && samePlain(old, now)) return now as PlainData
    } else if (isThere) {
      place.push(key)
      const isSame = this.value(old, now)
      place.pop()
      if (isSame) return old
    }
    const value = this.copied(now, place.length + 1)
    this.edits.push([SET, [...place, key], value])
    return value
  }

  private copied(value: unknown, depth: number): PlainData {
    if (typeof value !== 'object' || value === null || depth >= MAX_DEPTH) return leaf(value)
    if (this.sent.has(value)) return value as PlainData
    if (ArrayBuffer.isView(value)) return (value as Uint8Array).slice()
    const inner = (item: unknown): PlainData => this.copied(item, depth + 1)
    if (Array.isArray(value)) return value.map(inner)
    if (value instanceof Map) return new Map([...value].map(([key, item]) => [inner(key), inner(item)]))
    if (value instanceof Set) return new Set([...value].map(inner))
    return Object.fromEntries(Object.entries(value).map(([field, item]) => [field, inner(item)]))
  }
}

/** Compares arrays and records without noting places. False also for any other object, which needs the full comparison. */
function isSurelyEqual(copy: unknown, now: unknown, depth: number): boolean {
  if (Object.is(copy, now)) return true
  if (typeof copy !== 'object' || typeof now !== 'object' || copy === null || now === null) return false
  if (depth >= MAX_QUICK_DEPTH) return false
  if (Array.isArray(now)) {
    if (!Array.isArray(copy) || copy.length !== now.length) return false
    for (let index = 0; index < now.length; index++)
      if (!isSurelyEqual(copy[index], now[index], depth + 1)) return false
    return true
  }
  if (now.constructor !== Object || copy.constructor !== Object) return false
  let fields = 0
  for (const field in now) {
    if (!Object.prototype.hasOwnProperty.call(now, field)) continue
    const item = (now as PlainRecord)[field]
    if (item === undefined && !(field in copy)) return false
    if (!isSurelyEqual((copy as PlainRecord)[field], item, depth + 1)) return false
    fields++
  }
  return fields === Object.keys(copy).length
}

function leaf(value: unknown): PlainData {
  if (typeof value === 'function') return `[function ${value.name}]`
  if (typeof value === 'symbol') return String(value)
  return typeof value === 'object' && value !== null ? '…' : (value as PlainData)
}

function isOfPlainKind(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value)
  const isRecord = prototype === Object.prototype || prototype === null
  return isRecord || Array.isArray(value) || ArrayBuffer.isView(value) || value instanceof Map || value instanceof Set
}

function itemsOf(value: object): Iterable<unknown> {
  if (ArrayBuffer.isView(value)) return []
  if (value instanceof Map) return [...value.keys(), ...value.values()]
  return value instanceof Set ? value : Object.values(value)
}

// ── Applying edits ─────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * Applies edits with copy-on-write, so that earlier versions stay valid. Objects in `own` are mutated in place. Other
 * objects on an edit's path are copied and added to `own`.
 */
export function carryOutEdits(data: PlainRecord, edits: readonly Edit[], own: Set<unknown>): PlainRecord {
  const outermost = owned(data, own) as PlainRecord
  for (const edit of edits) {
    const [kind, place] = edit
    const isSplice = kind === SPLICE
    let holder: PlainData = outermost
    for (let depth = 0; depth < (isSplice ? place.length : place.length - 1); depth++) {
      const inner = owned(itemOf(holder, place[depth]), own)
      put(holder, place[depth], inner)
      holder = inner
    }
    if (isSplice) splice(holder as PlainData[], edit[2], edit[3], edit[4])
    else if (kind === SET) put(holder, place.at(-1), edit[2])
    else if (holder instanceof Map || holder instanceof Set) holder.delete(place.at(-1))
    else delete (holder as PlainRecord)[place.at(-1) as string]
  }
  return outermost
}

function owned(value: PlainData, own: Set<unknown>): PlainData {
  if (own.has(value)) return value
  const mine = Array.isArray(value)
    ? value.slice()
    : value instanceof Map
      ? new Map(value)
      : value instanceof Set
        ? new Set(value)
        : { ...(value as PlainRecord) }
  own.add(mine)
  return mine as PlainData
}

function itemOf(holder: PlainData, key: PlainData): PlainData {
  return holder instanceof Map ? holder.get(key) : (holder as PlainRecord)[key as string]
}

function put(holder: PlainData, key: PlainData, value: PlainData): void {
  if (holder instanceof Map) holder.set(key, value)
  else if (holder instanceof Set) holder.add(key)
  else (holder as PlainRecord)[key as string] = value
}

/** Array.prototype.splice, for any number of items. */
function splice(list: PlainData[], start: number, removed: number, items: readonly PlainData[]): void {
  const behind = list.slice(start + removed)
  list.length = start
  for (const item of items) list.push(item)
  for (const item of behind) list.push(item)
}
