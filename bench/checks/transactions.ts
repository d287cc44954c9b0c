import { checkTransactions } from '../../checks/transactions/check-transactions.ts'
import type { Operation } from '../../checks/history.ts'
import type { MicroOperation, Transaction, TransactionHistory } from '../../checks/transactions/history/transaction.ts'
import type { Figure } from '../../reports/documents/json.ts'

const TRANSACTIONS = 1_000_000
const PROCESSES = 20
const ACTIVE_KEYS = 10
/** A key is retired after this many appends, which keeps lists as short as in real workloads. */
const APPENDS_PER_KEY = 32
const LONGEST_TRANSACTION = 4

/** Times the check of a million strictly serializable list-append transactions, excluding their generation. */
export function transactions(): readonly Figure[] {
  const history = listHistory(TRANSACTIONS)
  const startedMs = performance.now()
  const startedCpu = process.cpuUsage()
  const { verdict } = checkTransactions(history, { workload: 'list-append' })
  const seconds = (performance.now() - startedMs) / 1000
  const cpu = process.cpuUsage(startedCpu)
  if (verdict !== 'ok') throw new Error(`the history of a correct store is ${verdict}`)
  return [
    { name: 'transactions', value: seconds, unit: `s for ${TRANSACTIONS} transactions on lists` },
    { name: 'transactions/cpu', value: (cpu.user + cpu.system) / 1e6, unit: 's of CPU time, all threads' },
    { name: 'transactions/rss', value: process.memoryUsage().rss / 2 ** 20, unit: 'MiB with the history' },
  ]
}

/** A deterministic history of `count` transactions, each with one to four appends or reads. */
export function listHistory(count: number): TransactionHistory {
  const draw = generator()
  const store = new Map<number, number[]>()
  const history: Operation<Transaction, Transaction>[] = []
  const inFlight: (Operation<Transaction, Transaction> | undefined)[] = Array.from({ length: PROCESSES })
  const active = Array.from({ length: ACTIVE_KEYS }, (_, key) => ({ key, appends: 0 }))
  let keys = ACTIVE_KEYS
  const microOperation = (): MicroOperation => {
    const slot = draw(ACTIVE_KEYS)
    const { key } = active[slot]!
    if (draw(2) === 0) return ['r', key, null]
    const value = ++active[slot]!.appends
    if (value === APPENDS_PER_KEY) active[slot] = { key: keys++, appends: 0 }
    return ['append', key, value]
  }
  for (let atMs = 0; history.length < count || inFlight.some(Boolean); atMs++) {
    const process = draw(PROCESSES)
    const open = inFlight[process]
    if (open !== undefined) {
      open.output = open.input.map((micro) => apply(store, micro))
      open.returnedAtMs = atMs
      open.outcome = 'ok'
      inFlight[process] = undefined
    } else if (history.length < count) {
      const input = Array.from({ length: 1 + draw(LONGEST_TRANSACTION) }, microOperation)
      const operation: Operation<Transaction, Transaction> = {
        id: history.length,
        process: `c${process}`,
        input,
        invokedAtMs: atMs,
        returnedAtMs: Infinity,
        outcome: 'info',
      }
      history.push(operation)
      inFlight[process] = operation
    }
  }
  return history
}

function apply(store: Map<number, number[]>, micro: MicroOperation): MicroOperation {
  const [action, key, value] = micro as readonly [string, number, number]
  const list = store.get(key)
  if (action === 'r') return ['r', key, list === undefined ? null : list.slice()]
  if (list === undefined) store.set(key, [value])
  else list.push(value)
  return micro
}

/** Random integers below a bound, from xorshift32. */
function generator(): (bound: number) => number {
  let state = 0x9e3779b9
  return (bound) => {
    state ^= state << 13
    state ^= state >>> 17
    state ^= state << 5
    return (state >>> 0) % bound
  }
}
