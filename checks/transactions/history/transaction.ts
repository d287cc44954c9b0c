import type { History } from '../../history.ts'
import { canonical, inWords } from '../../plain.ts'

/** A key of the store. Keys and values are plain data, compared by content. */
export type Key = unknown

/**
 * One step of a transaction, in Jepsen's notation:
 * - `['append', key, value]` appends to a list.
 * - `['w', key, value]` writes a register.
 * - `['r', key, found]` reads either. `found` is null for a missing key, and is ignored in an invocation.
 */
export type MicroOperation =
  | readonly [action: 'append', key: Key, value: unknown]
  | readonly [action: 'w', key: Key, value: unknown]
  | readonly [action: 'r', key: Key, found?: unknown]

/** The steps of a transaction, in order. */
export type Transaction = readonly MicroOperation[]

/**
 * A history of transactions. The output of an `ok` operation is its input with the values read filled in. `fail` means
 * aborted, and `info` means unknown.
 */
export type TransactionHistory = History<Transaction, Transaction>

/** `list-append`: append-only lists. `rw-register`: read-write registers. */
export type Workload = 'list-append' | 'rw-register'

/** Formats a key or value, without quotes if it is a simple name. */
export function plainWord(value: unknown): string {
  return typeof value === 'string' && /^:?\w[\w-]*$/.test(value) ? value : inWords(value)
}

/** Formats a key for a message: `x`, `key 12`. */
export function keyInWords(key: unknown): string {
  return typeof key === 'string' ? plainWord(key) : `key ${plainWord(key)}`
}

/** Formats a transaction for reports: `append x 1, read y -> [1,2]`. */
export function describeTransaction(input: Transaction, output?: Transaction): string {
  return (output ?? input)
    .map(([action, key, value]) => {
      if (action === 'append') return `append ${plainWord(key)} ${inWords(value)}`
      if (action === 'w') return `write ${plainWord(key)}=${inWords(value)}`
      return output === undefined ? `read ${plainWord(key)}` : `read ${plainWord(key)} -> ${inWords(value ?? null)}`
    })
    .join(', ')
}

/** A Map key that compares by content: the primitive itself, or else its canonical text. */
export function identityOf(value: unknown): unknown {
  return typeof value === 'object' && value !== null ? `plain ${canonical(value)}` : value
}
