import { isolated } from '../../../checks/transactions/check-transactions.ts'
import type { MicroOperation, Transaction } from '../../../checks/transactions/history/transaction.ts'
import { type IsolationLevel, isolationLevel } from '../../../checks/transactions/levels/levels.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Dialogue } from '../../../nodes/maelstrom/client.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import { ANY, arrayOf } from '../../../nodes/maelstrom/schema.ts'
import { KeyPool } from './key-pool.ts'
import type { Workload } from './workload.ts'

const LONGEST = 4
/** Clients contend on a few keys at a time, then move on to the next ones. */
const KEYS = 3
const TRANSACTIONS_PER_KEY = 10

const dialogue: Dialogue<Transaction, null> = {
  memory: () => null,
  request: (transaction) => ({ type: 'txn', txn: transaction as PlainData }),
  responses: { txn: { txn: arrayOf(ANY) } },
  answer: (transaction, { txn }) => (isAnswerTo(transaction, txn) ? { output: txn } : undefined),
  isRead: (transaction) => transaction.every(([action]) => action === 'r'),
}

/** A response must repeat the steps of the request, with the results of reads filled in. */
function isAnswerTo(asked: Transaction, answered: unknown): boolean {
  if (!Array.isArray(answered) || answered.length !== asked.length) return false
  return asked.every(([action, key], place) => {
    const step = answered[place] as unknown
    return Array.isArray(step) && step.length === 3 && step[0] === action && `${step[1]}` === `${key}`
  })
}

function transactions(about: string, workload: 'list-append' | 'rw-register'): Workload {
  const write = workload === 'list-append' ? 'append' : 'w'
  return {
    about,
    defaults: { nodes: 2, operations: 100 },
    dialogue,
    operation: (random, { index, number }) => {
      const first = KEYS * Math.floor(index / TRANSACTIONS_PER_KEY)
      const length = random.integer(1, LONGEST)
      // No value is written twice to a key, also not by one transaction.
      return Array.from({ length }, (_, place): MicroOperation => {
        const key = first + random.integer(0, KEYS - 1)
        return random.chance(0.5) ? ['r', key, null] : [write, key, LONGEST * number + place]
      }) as PlainData
    },
    generator: (settings) => {
      const pool = new KeyPool(settings)
      return (random) =>
        Array.from({ length: random.integer(1, settings.maxTransactionLength ?? LONGEST) }, () =>
          random.chance(0.5) ? ['r', pool.read(random), null] : [write, ...pool.write(random)],
        )
    },
    properties: ({ consistency = 'strict-serializable' }) =>
      consistency.split(',').map((name) => isolated({ workload, consistency: levelNamed(name.trim()) })),
  }
}

function levelNamed(name: string): IsolationLevel {
  try {
    return isolationLevel(name)
  } catch (error) {
    throw new UsageError('no-isolation-level', (error as Error).message, { cause: error })
  }
}

export const txnListAppend = transactions('Transactions that append to lists and read them', 'list-append')
export const txnRwRegister = transactions('Transactions that write registers and read them', 'rw-register')
