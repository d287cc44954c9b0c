import type { Operation } from '../../history.ts'
import { HistoryError } from '../../history-error.ts'
import { endsInOrder } from './timeline.ts'
import { identityOf } from './transaction.ts'
import type { Transaction, TransactionHistory, Workload } from './transaction.ts'

/** The transactions of a history by number, in the order of their invocation, with keys as numbers. */
export interface TransactionTable {
  readonly operations: readonly Operation<Transaction, Transaction>[]
  /** The micro-operations of each, including read results if they are known. */
  readonly transactions: readonly Transaction[]
  /** The process number of each. */
  readonly processOf: Int32Array
  /** 1 for each transaction whose outcome is `ok`. */
  readonly isOk: Uint8Array
  /** 1 for each transaction whose read results are known. */
  readonly answered: Uint8Array
  /** 1 for those that certainly committed: they ended `ok`, or one of their writes was read. */
  readonly committed: Uint8Array
  /** The invocations and returns in order, encoded as by `endsInOrder`. */
  readonly ends: Int32Array
  /** The distinct keys, in order of first appearance. */
  readonly keys: readonly unknown[]
  /** The key of each micro-operation; those of transaction `number` begin at `firstMicro[number]`. */
  readonly keyOf: Int32Array
  readonly firstMicro: Int32Array
}

const WRITE_ACTION = { 'list-append': 'append', 'rw-register': 'w' } as const

/** @throws HistoryError if an operation is not a valid transaction for the workload. */
export function tableOf(history: TransactionHistory, workload: Workload): TransactionTable {
  const { operations, ends } = byInvocation(history)
  const transactions = operations.map((operation) => transactionOf(operation, workload))
  const firstMicro = new Int32Array(operations.length + 1)
  transactions.forEach((transaction, number) => {
    firstMicro[number + 1] = firstMicro[number]! + transaction.length
  })
  const keys: unknown[] = []
  const keyOf = new Int32Array(firstMicro[operations.length]!)
  const keyNumber = numbering((key) => keys.push(key))
  transactions.forEach((transaction, number) => {
    const first = firstMicro[number]!
    for (let place = 0; place < transaction.length; place++) keyOf[first + place] = keyNumber(transaction[place]![1])
  })
  const processNumber = numbering(() => {})
  const processOf = Int32Array.from(operations, ({ process }) => processNumber(process))
  const isOk = Uint8Array.from(operations, ({ outcome }) => Number(outcome === 'ok'))
  const answered = Uint8Array.from(operations, ({ outcome, output }) =>
    Number(outcome === 'ok' && Array.isArray(output)),
  )
  return { operations, transactions, processOf, isOk, answered, committed: isOk.slice(), ends, keys, keyOf, firstMicro }
}

/** The indexes of the committed transactions. */
export function committedIn({ committed }: TransactionTable): readonly number[] {
  return [...committed.keys()].filter((transaction) => committed[transaction] === 1)
}

/** Assigns ids from 0 in order of first appearance, and calls `first` for each new value. */
function numbering(first: (thing: unknown) => void): (thing: unknown) => number {
  const numbers = new Map<unknown, number>()
  return (thing) => {
    const identity = identityOf(thing)
    const known = numbers.get(identity)
    if (known !== undefined) return known
    const number = numbers.size
    numbers.set(identity, number)
    first(thing)
    return number
  }
}

function byInvocation(history: TransactionHistory): Pick<TransactionTable, 'operations' | 'ends'> {
  const ends = endsInOrder(history)
  const numbers = new Int32Array(history.length)
  const operations: Operation<Transaction, Transaction>[] = []
  for (const end of ends) {
    if (end % 2 === 1) continue
    numbers[end >> 1] = operations.length
    operations.push(history[end >> 1]!)
  }
  return { operations, ends: ends.map((end) => 2 * numbers[end >> 1]! + (end % 2)) }
}

function transactionOf(operation: TransactionHistory[number], workload: Workload): Transaction {
  const { input, output, outcome } = operation
  const transaction: unknown = outcome === 'ok' && output !== undefined && output !== null ? output : input
  if (!Array.isArray(transaction)) {
    throw new HistoryError(operation, 'a transaction is a list of micro-operations [action, key, value]')
  }
  for (const micro of transaction) {
    const problem = whatIsWrong(micro, workload)
    if (problem !== undefined) throw new HistoryError(operation, problem)
  }
  return transaction
}

function whatIsWrong(micro: unknown, workload: Workload): string | undefined {
  const write = WRITE_ACTION[workload]
  if (!Array.isArray(micro)) return `a micro-operation is ["${write}", key, value] or ["r", key, value]`
  const action: unknown = micro[0]
  const value: unknown = micro[2]
  if (action === write) {
    return value === undefined || value === null ? `"${write}" needs a value that is not null` : undefined
  }
  if (action !== 'r') return `the micro-operations of ${workload} are "${write}" and "r", not ${JSON.stringify(action)}`
  const isList = value === undefined || value === null || Array.isArray(value)
  return workload === 'list-append' && !isList ? `"r" finds a list or null, not ${JSON.stringify(value)}` : undefined
}
