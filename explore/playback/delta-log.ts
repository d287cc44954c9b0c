import { decodePlain, encodeForNow } from '../../sim/encoding/encoding.ts'
import { carryOutEdits, type Edit, type Follower, type PlainRecord } from './edits.ts'

/** The minimum size of the edits between two keyframes, so that small records are not stored in full too often. */
const MIN_KEYFRAME_GAP_BYTES = 2_000
/** How many earlier versions are cached after a seek. */
const STEPS_BACK = 20

/**
 * The history of a plain record, stored as encoded edits. A keyframe (a full copy) is added whenever the edits since
 * the last one reach half its size. This bounds both memory, to about three times the edits, and the cost of a seek.
 */
export class DeltaLog {
  /** The events that changed the record, in ascending order. */
  readonly events: number[] = []
  private readonly places: number[] = []
  /** For each change, the index of the latest keyframe at or before it. */
  private readonly keyframes: number[] = []
  private readonly store: Bytes
  private readonly follower: Follower
  private readonly copy: PlainRecord = {}
  private keyframeBytes = 0
  private bytesSince = 0
  /** A cache of consecutive versions around the last lookup. */
  private near: { readonly first: number; readonly records: PlainRecord[] } = { first: 0, records: [] }

  private keyframe: { readonly index: number; readonly record: PlainRecord } | undefined

  constructor(store: Bytes, follower: Follower) {
    this.store = store
    this.follower = follower
  }

  /** Records the value after an event. Calls must be in event order. */
  take(event: number, now: object): void {
    const edits = this.follower.follow(this.copy, now)
    if (edits.length === 0 && this.events.length > 0) return
    const index = this.events.length
    const isKeyframe = index === 0 || this.bytesSince > Math.max(this.keyframeBytes / 2, MIN_KEYFRAME_GAP_BYTES)
    const bytes = encodeForNow(isKeyframe ? this.copy : edits)
    this.events.push(event)
    this.places.push(this.store.add(bytes))
    this.keyframes.push(isKeyframe ? index : this.keyframes[index - 1]!)
    if (isKeyframe) this.keyframeBytes = bytes.length
    this.bytesSince = isKeyframe ? 0 : this.bytesSince + bytes.length
  }

  /** The record after an event, or undefined before the first. The result is never mutated. */
  at(event: number): PlainRecord | undefined {
    const index = lastUpTo(this.events, event)
    if (index < 0) return undefined
    const { near } = this
    if (index === near.first + near.records.length && near.records.length > 0 && this.keyframes[index] !== index) {
      near.records.push(this.after(near.records.at(-1)!, index, new Set()))
    } else if (index < near.first || index >= near.first + near.records.length) this.seek(index)
    return this.near.records[index - this.near.first]
  }

  /** Reconstructs a version and some of its predecessors, since users often step backwards. */
  private seek(index: number): void {
    const keyframe = this.keyframes[index]!
    const first = Math.max(keyframe, index - STEPS_BACK)
    let record = this.keyframeAt(keyframe)
    const own = new Set<unknown>()
    for (let next = keyframe + 1; next <= first; next++) record = this.after(record, next, own)
    const records = [record]
    for (let next = first + 1; next <= index; next++) records.push(this.after(records.at(-1)!, next, new Set()))
    this.near = { first, records }
  }

  /** Cached, because stepping backwards needs the same keyframe repeatedly. */
  private keyframeAt(index: number): PlainRecord {
    if (this.keyframe?.index !== index)
      this.keyframe = { index, record: decodePlain(this.store.read(this.places[index]!)) as PlainRecord }
    return this.keyframe.record
  }

  private after(record: PlainRecord, index: number, own: Set<unknown>): PlainRecord {
    const edits = decodePlain(this.store.read(this.places[index]!)) as unknown as readonly Edit[]
    return carryOutEdits(record, edits, own)
  }
}

/** The index of the last value that is at most `number` in a sorted list, or −1. */
export function lastUpTo(ascending: ArrayLike<number>, number: number): number {
  let low = 0
  let high = ascending.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (ascending[middle]! <= number) low = middle + 1
    else high = middle
  }
  return low - 1
}

const CHUNK_BYTES = 1 << 20
const LENGTH_BYTES = 4

/** Packs many small byte arrays into a few large chunks, to reduce garbage collection. */
export class Bytes {
  private readonly chunks: DataView[] = []
  private free = 0

  /** The allocated memory in bytes. */
  get size(): number {
    return this.chunks.reduce((sum, { byteLength }) => sum + byteLength, 0)
  }

  /** Stores a copy and returns the position to pass to `read`. */
  add(bytes: Uint8Array): number {
    const needed = LENGTH_BYTES + bytes.length
    if ((this.chunks.at(-1)?.byteLength ?? 0) - this.free < needed) {
      this.chunks.push(new DataView(new ArrayBuffer(Math.max(CHUNK_BYTES, needed))))
      this.free = 0
    }
    const chunk = this.chunks.at(-1)!
    const place = (this.chunks.length - 1) * CHUNK_BYTES + this.free
    chunk.setUint32(this.free, bytes.length)
    new Uint8Array(chunk.buffer).set(bytes, this.free + LENGTH_BYTES)
    this.free += needed
    return place
  }

  read(place: number): Uint8Array {
    const chunk = this.chunks[Math.floor(place / CHUNK_BYTES)]!
    const start = place % CHUNK_BYTES
    return new Uint8Array(chunk.buffer, start + LENGTH_BYTES, chunk.getUint32(start))
  }
}
