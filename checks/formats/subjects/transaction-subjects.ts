import type { Operation } from '../../history.ts'
import { validOnlyFrom } from '../../initial.ts'
import { canonical } from '../../plain.ts'
import { checkTransactions } from '../../transactions/check-transactions.ts'
import type { TransactionOptions, TransactionVerdict } from '../../transactions/check-transactions.ts'
import { firstValueOf } from '../../transactions/history/first-value.ts'
import { ISOLATION_LEVELS, isolationLevel } from '../../transactions/levels/levels.ts'
import { describeTransaction } from '../../transactions/history/transaction.ts'
import type { Transaction, TransactionHistory, Workload } from '../../transactions/history/transaction.ts'
import { excerpt, FormatError } from '../lines.ts'
import type { RecordedOperation, Recording } from '../recording.ts'
import type { Subject } from './subject.ts'
import { hasResultsInValues, recordedResult } from './recorded-result.ts'

/** The transactional workloads that recorded histories can be checked against. */
export const transactionSubjects: readonly Subject[] = [
  transactional('list-append', 'transactions that read lists and append to them'),
  transactional('rw-register', 'transactions that read and write registers'),
  {
    ...transactional('rw-register', 'transactions that each write one register, or read several', 'snapshot-isolation'),
    name: 'long-fork',
  },
]

function transactional(
  workload: Workload,
  about: string,
  usual: (typeof ISOLATION_LEVELS)[number] = 'strict-serializable',
): Subject {
  return {
    name: workload,
    about,
    operations: ['txn'],
    consistencies: [usual, ...ISOLATION_LEVELS.filter((level) => level !== usual)],
    consistency: (name) => {
      try {
        return isolationLevel(name)
      } catch {
        return undefined
      }
    },
    read: transactionsOf,
    // Lists always start empty. For registers, the value applies to each of them.
    ...(workload === 'rw-register' ? { stateOf: (value: unknown) => ({ state: value }) } : {}),
    judge: (history, { budgetSteps, consistency, initial }) =>
      checkFromInitialValues(history as TransactionHistory, {
        workload,
        ...(budgetSteps === undefined ? {} : { budgetSteps }),
        consistency: consistency ?? usual,
        ...(initial === undefined ? {} : { initial }),
      }),
    describe: (input, output) => describeTransaction(input, output ?? undefined),
  }
}

/** If a read returned a value that was never written, retries with that as the initial value. */
function checkFromInitialValues(history: TransactionHistory, options: TransactionOptions): TransactionVerdict {
  const verdict = checkTransactions(history, options)
  if (options.initial !== undefined || !verdict.anomalies.some(({ name }) => name === 'garbage-read')) return verdict
  const initial = firstValueOf(history)
  if (initial === undefined) return verdict
  const other = checkTransactions(history, { ...options, initial })
  return other.verdict === 'ok' ? { ...other, ...validOnlyFrom(initial, other.steps) } : verdict
}

/** Each value is a vector of micro-operations, `[[:append 5 1] [:r 3 nil]]`. */
function transactionsOf({ operations, lines }: Recording): TransactionHistory {
  const mayBeInValue = hasResultsInValues(operations)
  return operations.map((operation, index) => transactionOf(operation, lines[index]!, mayBeInValue))
}

function transactionOf(
  operation: RecordedOperation,
  line: number,
  mayBeInValue: boolean,
): Operation<Transaction, Transaction> {
  const { input, outcome } = operation
  const asked = microOperations(input.input ?? input.value, line)
  const reads = outcome === 'ok' && asked.some(([action]) => action === 'r')
  const output = reads ? recordedResult(operation, line, mayBeInValue) : operation.output
  // Without a result there is nothing to check, but a result in another form must not be ignored.
  const hasResult = Array.isArray(output) || (reads && output !== undefined && output !== null)
  const found = outcome === 'ok' && hasResult ? microOperations(output, line) : undefined
  return { ...operation, input: asked, output: found }
}

export function microOperations(value: unknown, line: number): Transaction {
  const expected = 'expected a transaction, such as [[:append 5 1] [:r 3 nil]] or [["append",5,1],["r",3,null]]'
  if (!Array.isArray(value)) throw new FormatError(line, `${expected}, found ${excerpt(canonical(value))}`)
  const micros: readonly unknown[] = value
  for (const micro of micros) {
    if (!Array.isArray(micro)) throw new FormatError(line, `${expected}, found ${excerpt(canonical(micro))} in it`)
    const action: unknown = micro[0]
    if (typeof action !== 'string') continue
    const name = action.startsWith(':') ? action.slice(1) : action
    micro[0] = name === 'read' ? 'r' : name === 'write' ? 'w' : name
  }
  return micros as Transaction
}
