import type { Findings } from '../levels/findings.ts'
import { inWords, samePlain } from '../../plain.ts'
import type { TransactionTable } from '../history/table.ts'
import { identityOf, keyInWords } from '../history/transaction.ts'
import type { Writes } from '../history/writes.ts'

/** The observed version order of a key, given by the longest list that was read. */
export interface ListOrder {
  readonly key: number
  readonly values: readonly unknown[]
  /** The transaction that read it, or -1 if only empty lists were read. */
  readonly reader: number
  /** The write of each element, or -1 if it is aborted, unwritten or a duplicate. */
  readonly writes: readonly number[]
  /**
   * The index of the first element from an aborted transaction, and of the first that was never written; or Infinity.
   */
  readonly firstAborted: number
  readonly firstUnwritten: number
}

export interface ListOrders {
  readonly orders: readonly ListOrder[]
  /** Lists that contradict their key's order, indexed by `readName`. Each still orders its own elements. */
  readonly contradictory: ReadonlyMap<string, ListOrder>
}

const EMPTY: readonly unknown[] = []

/** The result of a list read, with null as the empty list. */
export function listOf(found: unknown): readonly unknown[] {
  return (found as readonly unknown[] | null | undefined) ?? EMPTY
}

/** Identifies a read by its transaction and position. */
export function readName(reader: number, place: number): string {
  return `${reader} ${place}`
}

/** Whether the first `length` elements of both lists are equal. */
export function beginAlike(left: readonly unknown[], right: readonly unknown[], length: number): boolean {
  for (let place = 0; place < length; place++) {
    const value = left[place]
    if (value !== right[place] && !(typeof value === 'object' && samePlain(value, right[place]))) return false
  }
  return true
}

/**
 * The length of a read without the reader's own trailing appends, which it sees before their final position is decided.
 */
export function lengthFromOthers(
  table: TransactionTable,
  { reader, key, found }: Pick<ListRead, 'reader' | 'key' | 'found'>,
): number {
  let { length } = found
  while (length > 0 && appends(table, reader, key, found[length - 1])) length--
  return length
}

function appends(
  { transactions, keyOf, firstMicro }: TransactionTable,
  writer: number,
  key: number,
  value: unknown,
): boolean {
  const transaction = transactions[writer]!
  const first = firstMicro[writer]!
  for (let place = 0; place < transaction.length; place++) {
    const micro = transaction[place]!
    if (keyOf[first + place] === key && micro[0] === 'append' && samePlain(micro[2], value)) return true
  }
  return false
}

/**
 * The order of each key's versions. A list holds the whole past of its key, so that the longest that was read gives an
 * order of all that it holds (Kingsbury and Alvaro, 2020, section 4.2.2, "traceable" objects). A transaction with an
 * unknown outcome is marked as committed if one of its appends was read.
 */
export function listOrders(table: TransactionTable, writes: Writes, findings: Findings): ListOrders {
  const longest: (readonly unknown[])[] = table.keys.map(() => EMPTY)
  const readers = new Int32Array(table.keys.length).fill(-1)
  const lengths = new Int32Array(table.keys.length)
  const disputed = new Set<number>()
  forEachRead(table, (read, length) => {
    const { reader, key, found } = read
    if (!beginAlike(found, longest[key]!, Math.min(length, lengths[key]!))) disputed.add(key)
    if (length <= lengths[key]!) return
    longest[key] = found
    lengths[key] = length
    readers[key] = reader
  })
  const orders = longest.map((list, key) => {
    const values = list.length === lengths[key] ? list : list.slice(0, lengths[key])
    const index = writes.indexOf(key)
    return orderOf(key, values, readers[key]!, table, writes, (value) => index.get(identityOf(value)) ?? -1)
  })
  const contradictory = new Map<string, ListOrder>()
  if (disputed.size === 0) return { orders, contradictory }
  forEachRead(table, (read, length) => {
    const { reader, place, key, found } = read
    const order = orders[key]!
    if (!disputed.has(key) || beginAlike(found, order.values, length)) return
    const find = (value: unknown): number => writes.find(key, value)
    contradictory.set(readName(reader, place), orderOf(key, found.slice(0, length), reader, table, writes, find))
    reportContradiction(table, findings, read, order)
  })
  return { orders, contradictory }
}

/** What a transaction read, and where. */
export interface ListRead {
  readonly reader: number
  readonly place: number
  readonly key: number
  readonly found: readonly unknown[]
}

/** Calls `visit` for each read whose result is known, with its `lengthFromOthers`, by transaction. */
function forEachRead(table: TransactionTable, visit: (read: ListRead, length: number) => void): void {
  const { transactions, answered, firstMicro, keyOf } = table
  transactions.forEach((transaction, reader) => {
    if (answered[reader] === 0) return
    const first = firstMicro[reader]!
    for (let place = 0; place < transaction.length; place++) {
      const micro = transaction[place]!
      if (micro[0] !== 'r') continue
      const read = { reader, place, key: keyOf[first + place]!, found: listOf(micro[2]) }
      visit(read, lengthFromOthers(table, read))
    }
  })
}

function orderOf(
  key: number,
  values: readonly unknown[],
  reader: number,
  table: TransactionTable,
  writes: Writes,
  find: (value: unknown) => number,
): ListOrder {
  const seen = new Set<number>()
  let firstAborted = Infinity
  let firstUnwritten = Infinity
  const versions = values.map((value, place) => {
    const write = find(value)
    if (write < 0) {
      firstUnwritten = Math.min(firstUnwritten, place)
      return -1
    }
    if (writes.failed(write)) {
      firstAborted = Math.min(firstAborted, place)
      return -1
    }
    if (seen.has(write)) return -1
    seen.add(write)
    markCommitted(write, table, writes)
    return write
  })
  return { key, values, reader, writes: versions, firstAborted, firstUnwritten }
}

function markCommitted(write: number, { committed }: TransactionTable, writes: Writes): void {
  if (write >= 0 && !writes.failed(write)) committed[writes.writerOf[write]!] = 1
}

function reportContradiction(
  { keys }: TransactionTable,
  findings: Findings,
  { reader, key, found }: ListRead,
  order: ListOrder,
): void {
  const isSame = reader === order.reader
  findings.add('incompatible-order', isSame ? [reader] : [reader, order.reader], () => [
    `T1 read ${inWords(found)} in ${keyInWords(keys[key])}`,
    `However ${isSame ? 'it also' : 'T2'} read ${inWords(order.values)}, and neither list is a prefix of the other`,
  ])
}

/** Finds impossible lists: those with duplicate elements, elements of aborted transactions, or incompatible orders. */
export function checkOrders(
  { keys }: TransactionTable,
  writes: Writes,
  { orders, contradictory }: ListOrders,
  findings: Findings,
): void {
  for (const order of contradictory.values()) checkOwnOrder(order, keyInWords(keys[order.key]), writes, findings)
  orders.forEach((order, key) => {
    const keyWord = keyInWords(keys[key])
    // -1 marks an element that is aborted, unwritten or a duplicate.
    if (order.writes.includes(-1)) checkRepeated(order, keyWord, findings)
    if (order.firstAborted < Infinity) checkBuiltOnAborted(order, key, keyWord, writes, findings)
    checkOwnOrder(order, keyWord, writes, findings)
  })
}

function checkRepeated({ values, reader }: ListOrder, keyWord: string, findings: Findings): void {
  const twice = firstRepeated(values)
  if (twice === undefined) return
  findings.add('duplicate-elements', [reader], () => [
    `T1 read ${inWords(values)} in ${keyWord}`,
    `However ${inWords(twice.value)} is in it twice, and was appended once at most`,
  ])
}

function checkBuiltOnAborted(
  { values, reader, writes: versions, firstAborted }: ListOrder,
  key: number,
  keyWord: string,
  writes: Writes,
  findings: Findings,
): void {
  const built = versions.slice(firstAborted).find((write) => write >= 0)
  if (built === undefined) return
  const aborted = writes.find(key, values[firstAborted])
  const [first, second] = [writes.writerOf[aborted]!, writes.writerOf[built]!]
  findings.add('dirty-update', second === reader ? [first, second] : [first, second, reader], () => [
    `T1 appended ${inWords(values[firstAborted])} to ${keyWord} and was aborted`,
    `However T2 appended ${inWords(writes.valueOf(built))} to what T1 had left: ` +
      `${second === reader ? 'it' : 'T3'} read ${inWords(values)}`,
  ])
}

/** Checks that a transaction's appends appear in the order in which it made them. */
function checkOwnOrder(
  { values, reader, writes: versions }: ListOrder,
  keyWord: string,
  writes: Writes,
  findings: Findings,
): void {
  versions.forEach((write, place) => {
    const next = write < 0 ? -1 : writes.nextOf[write]!
    if (next < 0 || !versions.slice(0, place).includes(next)) return
    const writer = writes.writerOf[write]!
    const [one, other] = [inWords(writes.valueOf(write)), inWords(writes.valueOf(next))]
    findings.add('cyclic-versions', writer === reader ? [writer] : [writer, reader], () => [
      `T1 appended ${one} to ${keyWord}, and then ${other}`,
      `However ${writer === reader ? 'it' : 'T2'} read ${inWords(values)}, in which ${other} comes first`,
    ])
  })
}

function firstRepeated(values: readonly unknown[]): { readonly value: unknown } | undefined {
  const seen = new Set<unknown>()
  for (const value of values) {
    if (seen.has(identityOf(value))) return { value }
    seen.add(identityOf(value))
  }
  return undefined
}
