/** A segment tree with point updates that finds the first value below a bound in a range. */
export class Minima {
  private readonly leaves: number
  private readonly minima: Float64Array

  /** All values start as Infinity. */
  constructor(count: number) {
    this.leaves = powerOfTwoFrom(count)
    this.minima = new Float64Array(2 * this.leaves).fill(Infinity)
  }

  set(index: number, value: number): void {
    let node = this.leaves + index
    this.minima[node] = value
    for (node >>= 1; node >= 1; node >>= 1) {
      this.minima[node] = Math.min(this.minima[2 * node]!, this.minima[2 * node + 1]!)
    }
  }

  at(index: number): number {
    return this.minima[this.leaves + index]!
  }

  /** The first index in [from, to) whose value is below `bound`, or -1. */
  firstBelow(bound: number, from: number, to: number): number {
    let node = this.leaves + from
    // Climb to the right until a subtree has a match, then descend to its leftmost match.
    while (this.minima[node]! >= bound) {
      while ((node & 1) === 1) node >>= 1
      if (node === 0) return -1
      node += 1
    }
    while (node < this.leaves) node = 2 * node + (this.minima[2 * node]! < bound ? 0 : 1)
    return node - this.leaves < to ? node - this.leaves : -1
  }
}

/** A segment tree that counts how many ranges cover each position. */
export class Coverage {
  private readonly leaves: number
  /** The count that applies to a whole subtree, and the minimum that its children add to it. */
  private readonly whole: Int32Array
  private readonly minima: Int32Array

  constructor(count: number) {
    this.leaves = powerOfTwoFrom(count)
    this.whole = new Int32Array(2 * this.leaves)
    this.minima = new Int32Array(2 * this.leaves)
  }

  /** Adds `times` to the positions in [from, to). */
  cover(from: number, to: number, times: 1 | -1): void {
    this.coverWithin(1, 0, this.leaves, from, to, times)
  }

  /** The first uncovered position in [from, to), or -1. */
  firstBare(from: number, to: number): number {
    return this.firstBareWithin(1, 0, this.leaves, from, to)
  }

  private coverWithin(node: number, begin: number, end: number, from: number, to: number, times: number): void {
    if (from >= end || to <= begin) return
    if (from <= begin && end <= to) {
      this.whole[node]! += times
      return
    }
    const middle = (begin + end) >> 1
    this.coverWithin(2 * node, begin, middle, from, to, times)
    this.coverWithin(2 * node + 1, middle, end, from, to, times)
    this.minima[node] = Math.min(this.total(2 * node), this.total(2 * node + 1))
  }

  private firstBareWithin(node: number, begin: number, end: number, from: number, to: number): number {
    if (from >= end || to <= begin || this.total(node) > 0) return -1
    if (end - begin === 1) return begin
    const middle = (begin + end) >> 1
    const left = this.firstBareWithin(2 * node, begin, middle, from, to)
    return left === -1 ? this.firstBareWithin(2 * node + 1, middle, end, from, to) : left
  }

  private total(node: number): number {
    return this.whole[node]! + this.minima[node]!
  }
}

function powerOfTwoFrom(count: number): number {
  let power = 1
  while (power < count) power *= 2
  return power
}
