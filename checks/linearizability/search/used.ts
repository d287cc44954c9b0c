/** An upper bound on kind ids, chosen so that a pair of ids fits in 53 bits. */
const MAX_KINDS = 0x1000000

/**
 * Interns the multisets of crashed operations that configurations have used, so that each takes a single word. Id 0 is
 * the empty multiset.
 */
export class Used {
  /** Each multiset as a sorted list of kinds, with repetitions. */
  private readonly collections: (readonly number[])[] = [[]]
  private readonly numbers = new Map<string, number>([['', 0]])
  private readonly more = new Map<number, number>()

  /** Returns the id of the multiset with one more call of this kind. */
  with(collection: number, kind: number): number {
    const way = collection * MAX_KINDS + kind
    const known = this.more.get(way)
    if (known !== undefined) return known
    const kinds = withOne(this.collections[collection]!, kind)
    const text = kinds.join()
    const number = this.numbers.get(text) ?? this.collections.push(kinds) - 1
    this.numbers.set(text, number)
    this.more.set(way, number)
    return number
  }

  /** Returns the number of calls of this kind in the multiset. */
  count(collection: number, kind: number): number {
    if (collection === 0) return 0
    let count = 0
    const kinds = this.collections[collection]!
    for (let place = 0; place < kinds.length; place++) if (kinds[place] === kind) count += 1
    return count
  }

  /** Lists the kinds in the multiset, with repetitions. */
  kindsIn(collection: number): readonly number[] {
    return this.collections[collection]!
  }

  /** True if `left` has no more of any kind than `right`. */
  isWithin(left: number, right: number): boolean {
    if (left === right || left === 0) return true
    const few = this.collections[left]!
    const many = this.collections[right]!
    let at = 0
    for (let place = 0; place < few.length; place++) {
      const kind = few[place]!
      while (at < many.length && many[at]! < kind) at += 1
      if (many[at] !== kind) return false
      at += 1
    }
    return true
  }
}

/** Inserts a kind into a copy of a sorted list. */
function withOne(kinds: readonly number[], kind: number): number[] {
  const more: number[] = []
  let place = 0
  while (place < kinds.length && kinds[place]! <= kind) more.push(kinds[place++]!)
  more.push(kind)
  while (place < kinds.length) more.push(kinds[place++]!)
  return more
}
