import type { Findings } from '../levels/findings.ts'
import { INITIAL, NO_SOURCE } from '../history/observed.ts'
import { inWords, samePlain } from '../../plain.ts'
import type { TransactionTable } from '../history/table.ts'
import { keyInWords } from '../history/transaction.ts'
import type { Writes } from '../history/writes.ts'

/**
 * A transaction's access to one register. A version's id is its write's number, or `writes.count + key` for the initial
 * value.
 */
export interface RegisterUse {
  readonly transaction: number
  readonly key: number
  /** The version read before its first write, or -1 if there is none or it is unknown. */
  readonly read: number
  /** The last version that it wrote, or -1. */
  readonly written: number
}

function forEachRead(
  { transactions, answered, firstMicro, keyOf }: TransactionTable,
  visit: (reader: number, key: number, value: unknown) => void,
): void {
  transactions.forEach((transaction, reader) => {
    if (answered[reader] === 0) return
    transaction.forEach(([action, , value], place) => {
      if (action === 'r') visit(reader, keyOf[firstMicro[reader]! + place]!, value ?? null)
    })
  })
}

/** Marks a transaction with an unknown outcome as committed if one of its writes was read. */
export function markRead(table: TransactionTable, writes: Writes): void {
  forEachRead(table, (_reader, key, value) => {
    const write = writes.find(key, value)
    if (write >= 0 && !writes.failed(write)) table.committed[writes.writerOf[write]!] = 1
  })
}

/** What a transaction did with a register so far. */
interface Progress {
  readonly use: RegisterUse
  /** The value that its next read should return, and that value's version, or -1 if unknown. */
  readonly value: unknown
  readonly version: number
}

/** Summarizes each transaction's register accesses and checks them for non-cycle anomalies. */
export class RegisterReads {
  /** For each micro-operation, the write that it read from, or INITIAL or NO_SOURCE. */
  readonly sources: Int32Array
  private readonly table: TransactionTable
  private readonly writes: Writes
  private readonly findings: Findings
  private readonly initial: unknown

  /** @param initial the initial value of every register. */
  constructor(table: TransactionTable, writes: Writes, findings: Findings, initial: unknown) {
    this.table = table
    this.writes = writes
    this.findings = findings
    this.initial = initial
    this.sources = new Int32Array(table.keyOf.length).fill(NO_SOURCE)
  }

  /**
   * Calls `visit` for each register that a committed transaction used, and once more for each other version that it
   * read of the same one.
   */
  forEachUse(visit: (use: RegisterUse) => void): void {
    const { transactions, committed, answered, firstMicro, keyOf } = this.table
    let write = 0
    transactions.forEach((transaction, number) => {
      const uses = new Map<number, Progress>()
      for (let place = 0; place < transaction.length; place++) {
        const [action, , value] = transaction[place]!
        const key = keyOf[firstMicro[number]! + place]!
        const before = uses.get(key)
        if (action !== 'r') {
          const use = { transaction: number, key, read: before?.use.read ?? -1, written: write }
          uses.set(key, { use, value, version: write++ })
        } else if (answered[number] === 1) {
          const after = this.readNext(number, key, value ?? null, before)
          if (after.use.written < 0) this.sources[firstMicro[number]! + place] = this.sourceOf(after.version)
          uses.set(key, after)
          if (before !== undefined && after.version !== before.version && committed[number] === 1) {
            visit({ transaction: number, key, read: after.version, written: -1 })
          }
        }
      }
      if (committed[number] === 1) for (const { use } of uses.values()) visit(use)
    })
  }

  private readNext(reader: number, key: number, value: unknown, before: Progress | undefined): Progress {
    if (before === undefined) {
      const version = this.read(reader, key, value)
      return { use: { transaction: reader, key, read: version, written: -1 }, value, version }
    }
    if (samePlain(before.value, value)) return before
    this.reportInternal(reader, key, value, before)
    return { ...before, value, version: before.use.written < 0 ? this.read(reader, key, value) : before.version }
  }

  private sourceOf(version: number): number {
    return version < 0 ? NO_SOURCE : version < this.writes.count ? version : INITIAL
  }

  /** Checks a read and returns its version, or -1 if it has no valid one. */
  private read(reader: number, key: number, value: unknown): number {
    const { writes, findings } = this
    if (samePlain(value, this.initial)) return writes.count + key
    const write = value === null ? -1 : writes.find(key, value)
    if (write < 0) {
      findings.add('garbage-read', [reader], () => [
        `T1 read ${this.words(key, value)}`,
        `However nobody wrote ${inWords(value)} there, and it began with ${inWords(this.initial)}`,
      ])
      return -1
    }
    const writer = writes.writerOf[write]!
    const readWords = (): string => `T1 read ${this.words(key, value)}`
    if (writes.failed(write)) {
      findings.add('G1a', [reader, writer], () => [`${readWords()}, which T2 wrote`, 'However T2 was aborted'])
      return -1
    }
    if (writer === reader) {
      findings.add('future-read', [reader], () => [`${readWords()} before it wrote that itself`])
      return -1
    }
    const next = writes.nextOf[write]!
    if (next >= 0) {
      findings.add('G1b', [reader, writer], () => [
        `${readWords()}, which T2 wrote`,
        `However T2 went on to write ${inWords(writes.valueOf(next))} there`,
      ])
    }
    return write
  }

  private reportInternal(reader: number, key: number, value: unknown, { use, value: known }: Progress): void {
    if (use.written >= 0) this.findings.mark('internal', 'own-write')
    this.findings.add('internal', [reader], () => [
      `T1 read ${this.words(key, value)}`,
      `However its earlier reads and writes imply ${inWords(known)}`,
    ])
  }

  private words(key: number, value: unknown): string {
    return `${inWords(value)} in ${keyInWords(this.table.keys[key])}`
  }
}
