/** A binary min-heap of items by deadline. Equal deadlines keep their insertion order. */
export class Deadlines<Item> {
  private readonly heap: { readonly at: number; readonly order: number; readonly item: Item }[] = []
  private puts = 0

  /** The earliest deadline, or Infinity if the heap is empty. */
  get next(): number {
    return this.heap.length === 0 ? Infinity : this.heap[0]!.at
  }

  put(at: number, item: Item): void {
    const { heap } = this
    heap.push({ at, order: this.puts++, item })
    for (let index = heap.length - 1; index > 0;) {
      const parent = (index - 1) >> 1
      if (!this.isBefore(index, parent)) break
      this.swap(index, parent)
      index = parent
    }
  }

  /** Removes the earliest item. The heap must not be empty. */
  take(): Item {
    const { heap } = this
    const { item } = heap[0]!
    const last = heap.pop()!
    if (heap.length > 0) {
      heap[0] = last
      this.sink()
    }
    return item
  }

  private sink(): void {
    for (let index = 0; ;) {
      const left = 2 * index + 1
      if (left >= this.heap.length) return
      const child = left + 1 < this.heap.length && this.isBefore(left + 1, left) ? left + 1 : left
      if (!this.isBefore(child, index)) return
      this.swap(child, index)
      index = child
    }
  }

  private isBefore(a: number, b: number): boolean {
    const one = this.heap[a]!
    const other = this.heap[b]!
    return one.at < other.at || (one.at === other.at && one.order < other.order)
  }

  private swap(a: number, b: number): void {
    const { heap } = this
    const kept = heap[a]!
    heap[a] = heap[b]!
    heap[b] = kept
  }
}
