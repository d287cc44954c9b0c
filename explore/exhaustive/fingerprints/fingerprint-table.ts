const FIRST_SLOTS = 1 << 8
/** Linear probing slows down sharply beyond this load. */
const FULL_AT = 0.6
/** A slot holds the pair, and its number plus one (0 if empty). They are adjacent, so a lookup reads one cache line. */
const SLOT_WORDS = 3

/**
 * Numbers fingerprints, or other pairs of 32-bit integers, consecutively from 0. It uses open addressing over a typed
 * array, because an object for each of millions of states would take too much memory.
 */
export class FingerprintTable {
  size = 0
  private slots = FIRST_SLOTS
  private words = new Int32Array(FIRST_SLOTS * SLOT_WORDS)

  /** The size of the allocation that the table makes when it next grows. */
  get growthBytes(): number {
    return 2 * this.words.byteLength
  }

  /** Returns the number of a pair, or −1 if it is absent. */
  find(a: number, b: number): number {
    return this.words[this.locate(a | 0, b | 0) + 2]! - 1
  }

  /** Adds a new pair and returns its number. */
  add(a: number, b: number): number {
    if (this.size >= this.slots * FULL_AT) this.grow()
    this.put(a | 0, b | 0, ++this.size)
    return this.size - 1
  }

  private put(a: number, b: number, numberPlusOne: number): void {
    const offset = this.locate(a, b)
    this.words[offset] = a
    this.words[offset + 1] = b
    this.words[offset + 2] = numberPlusOne
  }

  private locate(a: number, b: number): number {
    const { words } = this
    const mask = this.slots - 1
    // Multiplicative hashing also spreads pairs of small ids.
    let slot = Math.imul(Math.imul(a, 0x85ebca6b) ^ b, 0x9e3779b1) >>> Math.clz32(mask)
    for (;;) {
      const offset = slot * SLOT_WORDS
      if (words[offset + 2] === 0 || (words[offset] === a && words[offset + 1] === b)) return offset
      slot = (slot + 1) & mask
    }
  }

  private grow(): void {
    const old = this.words
    this.words = new Int32Array(2 * old.length)
    this.slots *= 2
    for (let offset = 0; offset < old.length; offset += SLOT_WORDS) {
      if (old[offset + 2] !== 0) this.put(old[offset]!, old[offset + 1]!, old[offset + 2]!)
    }
  }
}

/** A map whose keys are pairs of 32-bit integers. */
export class PairMap<Value> {
  /** In order of insertion. */
  readonly values: Value[] = []
  private readonly table = new FingerprintTable()

  get size(): number {
    return this.values.length
  }

  get(a: number, b: number): Value | undefined {
    const number = this.table.find(a, b)
    return number < 0 ? undefined : this.values[number]
  }

  /** Adds the value of a new key, and returns it. */
  add(a: number, b: number, value: Value): Value {
    this.table.add(a, b)
    this.values.push(value)
    return value
  }
}
