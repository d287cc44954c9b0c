/** A table that would be longer takes more memory than a bit for every key there can be. */
const LONGEST_TABLE = 1 << 25
/** Enough for the short runs of shrinking; those of a sweep make it grow once. */
const FIRST_TABLE = 1 << 11
const MOST_LOAD = 0.625

/**
 * Counts how often each 32-bit key was seen: which of several like messages on a link this one is. It is asked once for
 * every message, and memory is what it waits for. Most keys come once, so only those that come again get a count.
 *
 * Both tables use open addressing. Once the keys are too many for a table, a bit for each possible one says which were seen.
 */
export class Occurrences {
  /** 0 where a place is empty. */
  private keys = new Int32Array(FIRST_TABLE)
  private room = (FIRST_TABLE * MOST_LOAD) | 0
  private sawZero = false
  private bits: Int32Array | undefined
  /** At even places the keys; behind each how often it came again, 0 where the place is empty. */
  private repeats = new Int32Array(1024)
  private repeated = 0
  private readonly longestTable: number

  constructor(longestTable = LONGEST_TABLE) {
    this.longestTable = longestTable
  }

  /** How often the key was seen before; counts this time. */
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
    const place = placeOfCount(repeats, key)
    repeats[place] = key
    const count = ++repeats[place + 1]!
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
    this.room = (3 * keys.length * MOST_LOAD) | 0
    for (let place = 0; place < keys.length; place++) if (keys[place] !== 0) addKey(this.keys, keys[place]!)
  }
}

/** True where it was not there. */
function addKey(keys: Int32Array, key: number): boolean {
  const mask = keys.length - 1
  let place = (key ^ (key >> 15)) & mask
  for (; keys[place] !== 0; place = (place + 1) & mask) if (keys[place] === key) return false
  keys[place] = key
  return true
}

/** True where it was not set. */
function addBit(bits: Int32Array, key: number): boolean {
  const word = bits[key >>> 5]!
  const bit = 1 << (key & 31)
  bits[key >>> 5] = word | bit
  return (word & bit) === 0
}

function placeOfCount(repeats: Int32Array, key: number): number {
  const mask = repeats.length - 2
  let place = ((key ^ (key >> 15)) << 1) & mask
  while (repeats[place + 1] !== 0 && repeats[place] !== key) place = (place + 2) & mask
  return place
}

function grown(repeats: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(4 * repeats.length)
  for (let from = 0; from < repeats.length; from += 2) {
    if (repeats[from + 1] === 0) continue
    const place = placeOfCount(larger, repeats[from]!)
    larger[place] = repeats[from]!
    larger[place + 1] = repeats[from + 1]!
  }
  return larger
}
