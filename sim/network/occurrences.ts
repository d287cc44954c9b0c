/** Growing a table beyond this length would take as much memory as a bitmap of all 32-bit keys. */
const LONGEST_TABLE = 1 << 25
/** Large enough for the short runs of shrinking. A typical run of a sweep grows the table once. */
const FIRST_TABLE = 1 << 11
const MAX_LOAD = 0.625

/**
 * Counts the occurrences of each 32-bit key, to number identical messages on a link. This runs for every message and is
 * memory-bound. Most keys occur once, so only repeated keys get a counter.
 *
 * Both tables use open addressing. When the key table gets too large, a bitmap of all possible keys replaces it.
 */
export class Occurrences {
  /** 0 marks an empty slot. */
  private keys = new Int32Array(FIRST_TABLE)
  private room = (FIRST_TABLE * MAX_LOAD) | 0
  private sawZero = false
  private bits: Int32Array | undefined
  /** Pairs of key and repeat count. A count of 0 marks an empty slot. */
  private repeats = new Int32Array(1024)
  private repeated = 0
  private readonly longestTable: number

  constructor(longestTable = LONGEST_TABLE) {
    this.longestTable = longestTable
  }

  /** Records an occurrence of the key and returns the number of earlier ones. */
  next(key: number): number {
    if (key === 0 || this.bits !== undefined) return this.isNewBesideTable(key) ? 0 : this.again(key)
    if (!addKey(this.keys, key)) return this.again(key)
    if (--this.room === 0) this.makeRoom()
    return 0
  }

  private isNewBesideTable(key: number): boolean {
    if (key !== 0) return addBit(this.bits!, key)
    const isNew = !this.sawZero
    this.sawZero = true
    return isNew
  }

  private again(key: number): number {
    const { repeats } = this
    const slot = counterSlot(repeats, key)
    repeats[slot] = key
    const count = ++repeats[slot + 1]!
    if (count === 1 && ++this.repeated * 4 > repeats.length) this.repeats = grown(repeats)
    return count
  }

  private makeRoom(): void {
    const { keys } = this
    if (keys.length >= this.longestTable) {
      this.bits = new Int32Array(1 << 27)
      this.keys = new Int32Array(0)
      for (const key of keys) addBit(this.bits, key)
      return
    }
    this.keys = new Int32Array(4 * keys.length)
    this.room = (3 * keys.length * MAX_LOAD) | 0
    for (let slot = 0; slot < keys.length; slot++) if (keys[slot] !== 0) addKey(this.keys, keys[slot]!)
  }
}

/** Returns true if the key is new. */
function addKey(keys: Int32Array, key: number): boolean {
  const mask = keys.length - 1
  let slot = (key ^ (key >> 15)) & mask
  for (; keys[slot] !== 0; slot = (slot + 1) & mask) if (keys[slot] === key) return false
  keys[slot] = key
  return true
}

/** Returns true if the bit was not set before. */
function addBit(bits: Int32Array, key: number): boolean {
  const word = bits[key >>> 5]!
  const bit = 1 << (key & 31)
  bits[key >>> 5] = word | bit
  return (word & bit) === 0
}

function counterSlot(repeats: Int32Array, key: number): number {
  const mask = repeats.length - 2
  let slot = ((key ^ (key >> 15)) << 1) & mask
  while (repeats[slot + 1] !== 0 && repeats[slot] !== key) slot = (slot + 2) & mask
  return slot
}

function grown(repeats: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(4 * repeats.length)
  for (let from = 0; from < repeats.length; from += 2) {
    if (repeats[from + 1] === 0) continue
    const slot = counterSlot(larger, repeats[from]!)
    larger[slot] = repeats[from]!
    larger[slot + 1] = repeats[from + 1]!
  }
  return larger
}
