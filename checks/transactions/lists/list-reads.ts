import type { Findings } from '../levels/findings.ts'
import { INITIAL, NO_SOURCE } from '../history/observed.ts'
import { beginAlike, lengthFromOthers, listOf, readName } from './list-orders.ts'
import type { ListOrder, ListOrders, ListRead } from './list-orders.ts'
import { inWords, samePlain } from '../../plain.ts'
import type { TransactionTable } from '../history/table.ts'
import { keyInWords } from '../history/transaction.ts'
import type { MicroOperation } from '../history/transaction.ts'
import type { Writes } from '../history/writes.ts'

/** Receives the version of a key that a transaction read, excluding its own trailing appends. */
export type VisitVersion = (
  reader: number,
  key: number,
  version: {
    /** The length of the prefix of the key's order that was read, or -1 if the read contradicts that order. */
    readonly length: number
    /** The write of its last element, or -1. */
    readonly last: number
  },
) => void

/** Checks each read for non-cycle anomalies and determines the version that it saw. */
export class ListReads {
  /** For each micro-operation, the write that it read from, or INITIAL or NO_SOURCE. */
  readonly sources: Int32Array
  private readonly table: TransactionTable
  private readonly writes: Writes
  private readonly orders: readonly ListOrder[]
  private readonly findings: Findings
  private readonly contradictory: ListOrders['contradictory']
  /** By key: the last transaction that did anything with it, that read it, and that appended to it. */
  private readonly touchedBy: Int32Array
  private readonly readBy: Int32Array
  private readonly appendedBy: Int32Array
  /** By key: the result of the last read, and its length within the version order, or -1 if it contradicts that. */
  private readonly lastFound: (readonly unknown[])[]
  private readonly versionLength: Int32Array
  /** The first version id of each key, which has one per list length, and the transaction that updated each version. */
  private readonly firstVersion: Int32Array
  private readonly updatedBy: Int32Array
  /** The last transaction for which a lost update was reported. */
  private lastUpdate = -1

  constructor(table: TransactionTable, writes: Writes, findings: Findings, found: ListOrders) {
    this.table = table
    this.writes = writes
    this.orders = found.orders
    this.findings = findings
    this.contradictory = found.contradictory
    this.sources = new Int32Array(table.keyOf.length).fill(NO_SOURCE)
    const ofKeys = (): Int32Array => new Int32Array(table.keys.length).fill(-1)
    this.touchedBy = ofKeys()
    this.readBy = ofKeys()
    this.appendedBy = ofKeys()
    this.lastFound = table.keys.map(() => [])
    this.versionLength = ofKeys()
    this.firstVersion = new Int32Array(table.keys.length + 1)
    found.orders.forEach((order, key) => {
      this.firstVersion[key + 1] = this.firstVersion[key]! + order.writes.length + 1
    })
    this.updatedBy = new Int32Array(this.firstVersion[table.keys.length]!).fill(-1)
  }

  forEach(visit: VisitVersion): void {
    const { transactions, answered, firstMicro, keyOf } = this.table
    let write = 0
    transactions.forEach((transaction, number) => {
      const first = firstMicro[number]!
      for (let place = 0; place < transaction.length; place++) {
        const micro = transaction[place]!
        const key = keyOf[first + place]!
        if (micro[0] !== 'r') this.append(number, key, write++)
        else if (answered[number] === 1) this.read({ reader: number, place, key, found: listOf(micro[2]) }, visit)
        this.touchedBy[key] = number
      }
    })
  }

  private append(number: number, key: number, write: number): void {
    this.appendedBy[key] = number
    if (this.readBy[key] !== number) return
    const value = this.writes.valueOf(write)
    if (this.lastFound[key]!.some((found) => samePlain(found, value))) {
      this.findings.add('future-read', [number], () => [
        `T1 read ${inWords(value)} in ${this.keyWord(key)} before it appended ${inWords(value)} there`,
      ])
    }
    this.update(number, key)
  }

  /** Checks for a lost update when a transaction both reads and appends to a key. */
  private update(number: number, key: number): void {
    const length = this.versionLength[key]!
    if (length < 0) return
    const version = this.firstVersion[key]! + length
    const other = this.updatedBy[version]!
    if (other < 0) this.updatedBy[version] = number
    else if (other !== number && this.lastUpdate !== number) {
      this.lastUpdate = number
      this.findings.add('lost-update', [other, number], () => [
        `T1 and T2 both found ${inWords(this.orders[key]!.values.slice(0, length))} in ${this.keyWord(key)}`,
        'However both appended to it: one of them did not see the other, whichever came first',
      ])
    }
  }

  private read(read: ListRead, visit: VisitVersion): void {
    const { reader, place, key, found } = read
    if (this.touchedBy[key] === reader) this.checkInternal(read)
    this.readBy[key] = reader
    this.lastFound[key] = found
    if (this.contradictory.size > 0 && this.contradictory.has(readName(reader, place))) {
      this.versionLength[key] = -1
      this.readContradictory(read, visit)
      return
    }
    const order = this.orders[key]!
    const length = lengthFromOthers(this.table, read)
    if (length > order.firstAborted) this.reportAborted(read, order.values[order.firstAborted])
    if (length > order.firstUnwritten) this.reportUnwritten(read, order.values[order.firstUnwritten])
    const last = length > 0 ? order.writes[length - 1]! : -1
    this.sources[this.table.firstMicro[reader]! + place] = length === 0 ? INITIAL : last < 0 ? NO_SOURCE : last
    this.versionLength[key] = length
    if (length < found.length) this.checkOwnOnce(read, length)
    if (this.appendedBy[key] === reader) this.update(reader, key)
    this.checkIntermediate(read, last)
    visit(reader, key, { length, last })
  }

  /** Checks that the reader's own appends appear only once in the list. */
  private checkOwnOnce({ reader, key, found }: ListRead, length: number): void {
    const isFirst = (value: unknown, place: number) => found.findIndex((other) => samePlain(other, value)) === place
    const twice = found.slice(length).find((value, own) => !isFirst(value, length + own))
    if (twice === undefined) return
    this.findings.add('duplicate-elements', [reader], () => [
      `T1 read ${inWords(found)} in ${this.keyWord(key)}`,
      `However ${inWords(twice)} is in it twice, and was appended once at most`,
    ])
  }

  /** This read does not fit the version order, so only its last element gives a dependency. */
  private readContradictory(read: ListRead, visit: VisitVersion): void {
    const { reader, key, found } = read
    const writes = found.map((value) => this.writes.find(key, value))
    const aborted = writes.findIndex((write) => write >= 0 && this.writes.failed(write))
    if (aborted >= 0) this.reportAborted(read, found[aborted])
    const unwritten = writes.indexOf(-1)
    if (unwritten >= 0) this.reportUnwritten(read, found[unwritten])
    const last = writes[lengthFromOthers(this.table, read) - 1] ?? -1
    if (last < 0 || this.writes.failed(last)) return
    this.checkIntermediate(read, last)
    visit(reader, key, { length: -1, last })
  }

  /** Checks that a read reflects the transaction's own earlier reads and appends. */
  private checkInternal({ reader, place, key, found }: ListRead): void {
    const transaction = this.table.transactions[reader]!
    const first = this.table.firstMicro[reader]!
    const appended: unknown[] = []
    let known: readonly unknown[] | undefined
    for (let before = place - 1; before >= 0 && known === undefined; before--) {
      if (this.table.keyOf[first + before] !== key) continue
      const [action, , value] = transaction[before]!
      if (action === 'r') known = listOf(value)
      else appended.unshift(value)
    }
    const rest = found.length - appended.length
    const isRight =
      rest >= 0 &&
      (known === undefined || (known.length === rest && beginAlike(known, found, rest))) &&
      appended.every((value, index) => samePlain(value, found[rest + index]))
    if (isRight) return
    if (!this.endsWithOwn(reader, place, key, found)) this.findings.mark('internal', 'own-write')
    this.findings.add('internal', [reader], () => [
      `T1 read ${inWords(found)} in ${this.keyWord(key)}`,
      known === undefined
        ? `However it had appended ${inWords(appended)}, with which the list should have ended`
        : `However its earlier reads and appends imply ${inWords([...known, ...appended])}`,
    ])
  }

  /** Checks that a list ends with the reading transaction's own earlier appends. */
  private endsWithOwn(reader: number, place: number, key: number, found: readonly unknown[]): boolean {
    const { transactions, firstMicro, keyOf } = this.table
    const isOwn = ([action]: MicroOperation, at: number): boolean =>
      at < place && action === 'append' && keyOf[firstMicro[reader]! + at] === key
    const own = transactions[reader]!.filter(isOwn)
    return own.every(([, , value], at) => samePlain(value, found[found.length - own.length + at]))
  }

  private checkIntermediate({ reader, key, found }: ListRead, last: number): void {
    if (last < 0 || this.writes.nextOf[last]! < 0) return
    this.findings.add('G1b', [reader, this.writes.writerOf[last]!], () => [
      `T1 read ${inWords(found)} in ${this.keyWord(key)}, the last of it ${this.valueWord(last)} of T2`,
      `However T2 went on to append ${this.valueWord(this.writes.nextOf[last]!)} there`,
    ])
  }

  private reportAborted({ reader, key, found }: ListRead, value: unknown): void {
    this.findings.add('G1a', [reader, this.writes.writerOf[this.writes.find(key, value)]!], () => [
      `T1 read ${inWords(found)} in ${this.keyWord(key)}, of which T2 appended ${inWords(value)}`,
      'However T2 was aborted',
    ])
  }

  private reportUnwritten({ reader, key, found }: ListRead, value: unknown): void {
    this.findings.add('garbage-read', [reader], () => [
      `T1 read ${inWords(found)} in ${this.keyWord(key)}`,
      `However nobody appended ${inWords(value)} there`,
    ])
  }

  private keyWord(key: number): string {
    return keyInWords(this.table.keys[key])
  }

  private valueWord(write: number): string {
    return inWords(this.writes.valueOf(write))
  }
}
