import { describe, expect, test } from 'vitest'
import { entriesOf } from '../../../../checks/linearizability/calls/entry.ts'
import { lifoStack } from '../../../../checks/linearizability/specialists/collections/stack.ts'
import type { History } from '../../../../checks/history.ts'
import { stack } from '../../../../checks/models/queue.ts'
import type { StackInput } from '../../../../checks/models/queue.ts'
import { brokenHistory, diceOf, playedHistory } from '../../support/dice.ts'
import type { Dice } from '../../support/dice.ts'
import { historyOf } from '../../support/histories.ts'
import { holdAgainstBruteForce } from '../../support/hold-against.ts'
import { judgedBy } from '../../support/judged.ts'
import { stacking } from '../../support/plays.ts'
import { sized } from '../../../support/extended.ts'

const push = (value: unknown): StackInput => ({ action: 'push', value })
const pop: StackInput = { action: 'pop' }

const checkHistory = (history: History<StackInput, unknown>) => judgedBy(lifoStack, stack, history)

test('agrees with brute force on small histories and gives valid evidence', () => {
  const count = sized(3000, 12_000)
  const tally = holdAgainstBruteForce(lifoStack, stacking, { seed: 1, count, length: 9 })
  expect(tally.violated).toBeGreaterThan(count / 6)
  expect(tally.left).toBeLessThan(count / 40)
})

describe('rejects', () => {
  test('a pop of a value that is not on top', () => {
    const history = historyOf(
      ['c1', push(1), null, 0, 10],
      ['c1', push(2), null, 20, 30],
      ['c2', pop, 1, 40, 50],
      ['c2', pop, 2, 60, 70],
    )
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 2])
  })

  test('three values, none of which can be at the bottom', () => {
    const history = historyOf(
      ['c1', push(1), null, 0, 10],
      ['c2', push(2), null, 5, 40],
      ['c1', push(3), null, 20, 50],
      ['c2', pop, 1, 60, 90],
      ['c3', pop, 2, 61, 70],
      ['c1', pop, 3, 100, 110],
    )
    expect(checkHistory(history)[0]).toBe('violated')
  })

  test('an empty result while the stack holds a value', () => {
    const history = historyOf(['c1', push(1), null, 0, 10], ['c2', pop, null, 20, 30], ['c2', pop, 1, 40, 50])
    expect(checkHistory(history)).toEqual(['violated', 0, 1])
  })

  test('two missing values with only one crashed pop', () => {
    const history = historyOf(
      ['c1', push(1), null, 0, 10],
      ['c1', push(2), null, 20, 30],
      ['c2', pop, undefined, 35],
      ['c3', pop, null, 60, 70],
    )
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 2, 3])
  })
})

describe('accepts', () => {
  test('an overlapping push and pop of one value, whatever else is on the stack', () => {
    const history = historyOf(
      ['c1', push(1), null, 0, 10],
      ['c2', push(2), null, 20, 50],
      ['c3', pop, 1, 30, 60],
      ['c1', pop, 2, 40, 70],
    )
    expect(checkHistory(history)).toEqual(['ok', 0, 2, 1, 3])
  })

  test('a crashed pop that may have removed the top value', () => {
    const history = historyOf(
      ['c1', push(1), null, 0, 10],
      ['c1', push(2), null, 20, 30],
      ['c2', pop, undefined, 35],
      ['c3', pop, 1, 60, 70],
      ['c2', pop, undefined, 80],
      ['c4', push(3), null, 90, 100],
    )
    expect(checkHistory(history)).toEqual(['ok', 0, 1, 2, 3, 5])
  })
})

describe('falls back to the general search for', () => {
  test('a popped value that was pushed twice', () => {
    const history = historyOf(['c1', push(1), null, 0, 10], ['c1', push(1), null, 20, 30], ['c2', pop, 1, 40, 50])
    expect(checkHistory(history)).toEqual(['left'])
  })
})

test('checks long valid and invalid histories', () => {
  const unique = {
    ...stacking,
    ask: (dice: Dice, serial: number) => (dice(2) === 0 ? push(serial) : pop),
  }
  const history = playedHistory(unique, diceOf(3), 20_000, 2000)
  expect(lifoStack(entriesOf(history), stack)).toMatchObject({ verdict: 'ok' })
  const broken = lifoStack(entriesOf(brokenHistory(unique, history, diceOf(4))), stack)!
  expect(broken.verdict).toBe('violated')
  expect(broken.steps).toBeLessThan(30 * history.length)
})
