import { numbersBy } from '../../search/sorting.ts'

/** Two inclusive time windows of one item, such as the insertion and the removal of a value. */
export interface Windows {
  readonly insertFrom: number
  readonly insertTo: number
  readonly takeFrom: number
  readonly takeTo: number
}

/**
 * Sorts items so that one comes first whenever either of its windows ends before the other item's begins.
 *
 * Such an order exists unless the two windows order some pair in opposite ways. Suppose that a shortest cycle has more
 * than two items. Its steps alternate between windows, since each order is transitive. So w precedes x by insertion, x
 * precedes y by removal, and y precedes z by insertion. If w's insertion ends no later than y's, then w precedes z,
 * which gives a shorter cycle. Otherwise y's insertion ends before x's begins, so x and y are an opposed pair.
 *
 * An item is ready when both its windows begin before any remaining one ends. One pass over the sorted windows finds
 * all of them, so this takes O(n log n) time.
 *
 * @returns the indexes of the items. Times must be multiples of 0.5.
 */
export function inBothOrders(items: readonly Windows[]): Int32Array {
  const count = items.length
  const insertions = new Frontier(count, (item) => [items[item]!.insertFrom, items[item]!.insertTo])
  const takings = new Frontier(count, (item) => [items[item]!.takeFrom, items[item]!.takeTo])
  const order = new Int32Array(count)
  const isFree = new Uint8Array(count)
  let found = 0
  const free = (item: number) => {
    const isSecond = isFree[item] === 1
    if (isSecond) order[found++] = item
    isFree[item] = 1
  }
  insertions.advance(free)
  takings.advance(free)
  for (let placed = 0; placed < found; placed++) {
    insertions.remove(order[placed]!)
    takings.remove(order[placed]!)
    insertions.advance(free)
    takings.advance(free)
  }
  return order
}

/** Tracks the items whose window begins before any remaining window ends. */
class Frontier {
  private readonly from: (item: number) => number
  private readonly to: (item: number) => number
  private readonly byBeginning: Int32Array
  private readonly byEnd: Int32Array
  private readonly isRemoved: Uint8Array
  private begun = 0
  private ended = 0

  constructor(count: number, window: (item: number) => readonly [from: number, to: number]) {
    this.from = (item) => 2 * window(item)[0]
    this.to = (item) => 2 * window(item)[1]
    this.byBeginning = numbersBy(count, this.from)
    this.byEnd = numbersBy(count, this.to)
    this.isRemoved = new Uint8Array(count)
  }

  remove(item: number): void {
    this.isRemoved[item] = 1
  }

  advance(free: (item: number) => void): void {
    const { byBeginning, byEnd, isRemoved } = this
    while (this.ended < byEnd.length && isRemoved[byEnd[this.ended]!] === 1) this.ended += 1
    if (this.ended === byEnd.length) return
    const end = this.to(byEnd[this.ended]!)
    while (this.begun < byBeginning.length && this.from(byBeginning[this.begun]!) <= end) {
      free(byBeginning[this.begun++]!)
    }
  }
}
