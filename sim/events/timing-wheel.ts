import type { QueuedEvent } from './queued-event.ts'

/** One revolution of the wheel covers 2^16 microseconds. A bucket initially covers 2^7. */
const ROUND_BITS = 16
const FIRST_BUCKET_BITS = 7
/** Events within this span of each other cannot wrap around into the same bucket. */
export const WHEEL_SPAN_US = (1 << ROUND_BITS) - (1 << FIRST_BUCKET_BITS)
/** The target number of buckets per event. It is high because events cluster in a small part of the wheel. */
const BUCKETS_PER_EVENT = 8
/** Scanning more events than this in one bucket is slower than using the heap. */
const MAX_SCANNED = 16

/**
 * Holds near-future events, such as most messages and syncs, in buckets by time. Insertion and removal take constant
 * time. All events must lie within {@link WHEEL_SPAN_US} of each other.
 */
export class TimingWheel {
  first: QueuedEvent | undefined
  private count = 0
  private bucketBits = 0
  private buckets: (QueuedEvent | undefined)[] = []
  /** One bit for each non-empty bucket. */
  private occupied = new Int32Array(0)

  constructor() {
    this.layOut(FIRST_BUCKET_BITS)
  }

  get events(): QueuedEvent[] {
    const all: QueuedEvent[] = []
    for (const head of this.buckets) for (let event = head; event !== undefined; event = event.next) all.push(event)
    return all
  }

  /** Inserts the event after others with the same time. Returns false if its bucket is too crowded. */
  add(event: QueuedEvent): boolean {
    const { atUs } = event
    const { buckets, first } = this
    const bucket = (atUs >> this.bucketBits) & (buckets.length - 1)
    const head = buckets[bucket]
    if (head !== undefined && head.atUs <= atUs) return this.addBehind(head, event)
    event.next = head
    buckets[bucket] = event
    this.occupied[bucket >> 5]! |= 1 << bucket
    this.count++
    if (first === undefined || atUs < first.atUs) this.first = event
    return true
  }

  removeFirst(): void {
    const { atUs, next } = this.first!
    const { buckets, occupied } = this
    const bucket = (atUs >> this.bucketBits) & (buckets.length - 1)
    buckets[bucket] = this.first = next
    this.count--
    if (next !== undefined) return
    let word = bucket >> 5
    // Shifts count modulo 32.
    let later = (occupied[word]! &= ~(1 << bucket)) & (-1 << bucket)
    if (this.count === 0) return
    while (later === 0) later = occupied[(word = (word + 1) & (occupied.length - 1))]!
    this.first = buckets[(word << 5) + 31 - Math.clz32(later & -later)]
  }

  private addBehind(head: QueuedEvent, event: QueuedEvent): boolean {
    let before = head
    for (let passed = 1; before.next !== undefined && before.next.atUs <= event.atUs; passed++) {
      if (passed === MAX_SCANNED) return false
      before = before.next
    }
    event.next = before.next
    before.next = event
    if (++this.count * BUCKETS_PER_EVENT > this.buckets.length && this.bucketBits > 0) this.halveBuckets()
    return true
  }

  /**
   * The constructor calls this too. V8 treats fields assigned only once as constant, and deoptimizes if they change.
   */
  private layOut(bucketBits: number): void {
    this.bucketBits = bucketBits
    this.buckets = new Array<QueuedEvent | undefined>(1 << (ROUND_BITS - bucketBits))
    this.occupied = new Int32Array(this.buckets.length >> 5)
  }

  private halveBuckets(): void {
    const { events } = this
    this.layOut(this.bucketBits - 1)
    for (const event of events.reverse()) {
      const bucket = (event.atUs >> this.bucketBits) & (this.buckets.length - 1)
      event.next = this.buckets[bucket]
      this.buckets[bucket] = event
      this.occupied[bucket >> 5]! |= 1 << bucket
    }
  }
}
