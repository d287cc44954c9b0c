import { expect, test } from 'vitest'
import { checkTransactions } from '../../../../checks/transactions/check-transactions.ts'
import { ISOLATION_LEVELS, withWeaker } from '../../../../checks/transactions/levels/levels.ts'
import { describeTransaction } from '../../../../checks/transactions/history/transaction.ts'
import type { TransactionHistory, Workload } from '../../../../checks/transactions/history/transaction.ts'
import { diceOf } from '../../support/dice.ts'
import { howMany } from '../../support/how-many.ts'
import { levelsOf } from './definitions.ts'
import { randomTransactions } from './random-transactions.ts'

test.each(['list-append', 'rw-register'] as const)(
  'every isolation level agrees with its definition on small random %s histories',
  // The HISTORIES variable can ask for any number of histories.
  { timeout: 0 },
  (workload) => {
    for (let seed = 0; seed < howMany(200); seed++) {
      const history = randomTransactions(diceOf(seed), workload)
      const context = `seed ${seed}\n${inLines(history)}`
      const allowed = levelsOf(history, workload)
      expect([context, checkHistory(history, workload)]).toEqual([
        context,
        ISOLATION_LEVELS.filter((level) => allowed.has(level)),
      ])
      const asked = ISOLATION_LEVELS[seed % ISOLATION_LEVELS.length]!
      const { verdict } = checkTransactions(history, { workload, consistency: asked })
      expect([context, asked, verdict !== 'violated']).toEqual([context, asked, allowed.has(asked)])
      for (const level of allowed)
        expect([context, level, [...withWeaker(level)].every((weaker) => allowed.has(weaker))]).toEqual([
          context,
          level,
          true,
        ])
    }
  },
)

function checkHistory(history: TransactionHistory, workload: Workload): readonly string[] {
  const { not, alsoNot } = checkTransactions(history, { workload })
  return ISOLATION_LEVELS.filter((level) => !not.includes(level) && !alsoNot.includes(level))
}

function inLines(history: TransactionHistory): string {
  return history
    .map(
      ({ process, input, output, outcome, invokedAtMs, returnedAtMs }) =>
        `${process} ${invokedAtMs}..${returnedAtMs} ${outcome}: ${describeTransaction(input, output)}`,
    )
    .join('\n')
}
