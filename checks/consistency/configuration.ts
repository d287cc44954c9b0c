/**
 * An array of small integers with an id that is equal exactly for equal contents. The values are the leaves of a binary
 * tree in which each pair of children is interned, so updating the id takes a logarithmic number of lookups per change.
 */
export class Configuration {
  readonly length: number
  /** The ids of all pairs seen so far, shared by all levels of the tree. */
  private readonly pairs = new Map<number, number>()
  private readonly tree: Int32Array
  private readonly leaves: number
  /** The indexes changed since the id was last computed. If there are too many, `allChanged` is set instead. */
  private changed: number[] = []
  private allChanged = true

  constructor(length: number) {
    this.length = length
    let leaves = 1
    while (leaves < length) leaves *= 2
    this.leaves = leaves
    this.tree = new Int32Array(2 * leaves)
  }

  get whole(): number {
    if (this.allChanged) for (let parent = this.leaves - 1; parent > 0; parent--) this.renumber(parent)
    else {
      for (const place of this.changed) {
        for (let parent = (this.leaves + place) >> 1; parent > 0; parent >>= 1) this.renumber(parent)
      }
    }
    this.changed = []
    this.allChanged = false
    return this.tree[1]!
  }

  at(place: number): number {
    return this.tree[this.leaves + place]!
  }

  set(place: number, value: number): void {
    this.tree[this.leaves + place] = value
    if (this.allChanged) return
    this.changed.push(place)
    this.allChanged = this.changed.length > this.leaves
  }

  private renumber(parent: number): void {
    const key = this.tree[2 * parent]! * RADIX + this.tree[2 * parent + 1]!
    const known = this.pairs.get(key)
    if (known !== undefined) {
      this.tree[parent] = known
      return
    }
    this.tree[parent] = this.pairs.size
    this.pairs.set(key, this.pairs.size)
  }
}

/** Larger than any pair id, and small enough that its square is a safe integer. */
const RADIX = 67_108_864
