import { HistoryError } from '../../history-error.ts'
import type { TransactionTable } from './table.ts'
import { identityOf, keyInWords, plainWord } from './transaction.ts'

/** Numbers all writes, and indexes them by key and value. */
export class Writes {
  readonly count: number
  readonly keyOf: Int32Array
  /** The transaction's number. */
  readonly writerOf: Int32Array
  /** The number of the same transaction's next write of the same key, or -1. */
  readonly nextOf: Int32Array
  /** The index of each write within its transaction. */
  readonly placeOf: Int32Array
  /** The writes grouped by key. Those of `key` start at `firstOf[key]`. */
  private readonly byKey: Int32Array
  private readonly firstOf: Int32Array
  private readonly indices = new Map<number, ReadonlyMap<unknown, number>>()
  private readonly table: TransactionTable

  constructor(table: TransactionTable) {
    this.table = table
    const capacity = table.keyOf.length
    const keyOf = new Int32Array(capacity)
    const writerOf = new Int32Array(capacity)
    const placeOf = new Int32Array(capacity)
    this.nextOf = new Int32Array(capacity).fill(-1)
    this.firstOf = new Int32Array(table.keys.length + 1)
    const lastOf = new Int32Array(table.keys.length).fill(-1)
    let count = 0
    table.transactions.forEach((transaction, writer) => {
      const first = table.firstMicro[writer]!
      for (let place = 0; place < transaction.length; place++) {
        if (transaction[place]![0] === 'r') continue
        const key = table.keyOf[first + place]!
        const previous = lastOf[key]!
        if (previous >= 0 && writerOf[previous] === writer) this.nextOf[previous] = count
        lastOf[key] = count
        keyOf[count] = key
        writerOf[count] = writer
        placeOf[count++] = place
        this.firstOf[key + 1]!++
      }
    })
    this.count = count
    this.keyOf = keyOf
    this.writerOf = writerOf
    this.placeOf = placeOf
    for (let key = 0; key < table.keys.length; key++) this.firstOf[key + 1]! += this.firstOf[key]!
    this.byKey = new Int32Array(count)
    const free = this.firstOf.slice()
    for (let write = 0; write < count; write++) this.byKey[free[keyOf[write]!]!++] = write
  }

  valueOf(write: number): unknown {
    return this.table.transactions[this.writerOf[write]!]![this.placeOf[write]!]![2]
  }

  /** The transaction's last write to each key. */
  lastOf(transaction: number): readonly number[] {
    let [low, high] = [0, this.count]
    while (low < high) {
      const middle = (low + high) >> 1
      if (this.writerOf[middle]! < transaction) low = middle + 1
      else high = middle
    }
    const last: number[] = []
    for (let write = low; write < this.count && this.writerOf[write] === transaction; write++) {
      if (this.nextOf[write]! < 0) last.push(write)
    }
    return last
  }

  /** The write of the value, or -1. */
  find(key: number, value: unknown): number {
    let index = this.indices.get(key)
    if (index === undefined) {
      index = this.indexOf(key)
      this.indices.set(key, index)
    }
    return index.get(identityOf(value)) ?? -1
  }

  /**
   * Builds a new index of the key's writes by value.
   *
   * @throws HistoryError if a value was written twice, which would make reads of it ambiguous.
   */
  indexOf(key: number): ReadonlyMap<unknown, number> {
    const index = new Map<unknown, number>()
    for (let at = this.firstOf[key]!; at < this.firstOf[key + 1]!; at++) {
      const write = this.byKey[at]!
      const identity = identityOf(this.valueOf(write))
      const other = index.get(identity)
      // An aborted write may be retried with the same value, which then belongs to the retry.
      if (other === undefined || this.failed(other)) index.set(identity, write)
      else if (!this.failed(write)) this.refuse(other, write)
    }
    return index
  }

  /** True if the write's transaction was aborted. */
  failed(write: number): boolean {
    return this.table.operations[this.writerOf[write]!]!.outcome === 'fail'
  }

  private refuse(first: number, second: number): never {
    const { keys, operations } = this.table
    const value = `${plainWord(this.valueOf(second))} to ${keyInWords(keys[this.keyOf[second]!])}`
    throw new HistoryError(
      operations[this.writerOf[second]!]!,
      `it writes ${value}, as operation ${operations[this.writerOf[first]!]!.id} does. ` +
        'Give each write of a key a value of its own, so that a read tells whose write it saw.',
    )
  }
}
