/** A FIFO queue of numbers, as plain data. */
export interface Fifo {
  items: number[]
  /** The index of the first item. Earlier items have been removed. */
  head: number
}

/** The array is compacted once it has more removed items than this, and they are the majority. */
const MAX_GONE = 1_024

export function newFifo(items: number[] = []): Fifo {
  return { items, head: 0 }
}

export function lengthOf({ items, head }: Fifo): number {
  return items.length - head
}

export function push(fifo: Fifo, item: number): void {
  fifo.items.push(item)
}

export function first({ items, head }: Fifo): number | undefined {
  return items[head]
}

export function shift(fifo: Fifo): number | undefined {
  const item = fifo.items[fifo.head]
  if (item === undefined) return undefined
  fifo.head++
  if (fifo.head === fifo.items.length) clear(fifo)
  else if (fifo.head > MAX_GONE && 2 * fifo.head > fifo.items.length) {
    fifo.items = fifo.items.slice(fifo.head)
    fifo.head = 0
  }
  return item
}

export function clear(fifo: Fifo): void {
  fifo.items = []
  fifo.head = 0
}

/** Returns the remaining items in order. */
export function itemsOf({ items, head }: Fifo): readonly number[] {
  return head === 0 ? items : items.slice(head)
}

/** Inserts numbers and keeps the queue in ascending order. */
export function insertSorted(fifo: Fifo, added: readonly number[]): void {
  if (added.length === 0) return
  fifo.items = [...itemsOf(fifo), ...added].sort((one, other) => one - other)
  fifo.head = 0
}
