import { describe, expect, test } from 'vitest'
import { judgeCounterBounds } from '../../../checks/judges/counter.ts'
import { HistoryError } from '../../../checks/history-error.ts'
import { historyOf, withOutcome } from '../support/histories.ts'
import { shapesIn, violationIn } from '../support/judgements.ts'

const read = { action: 'read' }
const add = (amount: number) => ({ action: 'add', amount })

describe('a read is within its bounds', () => {
  test('when it includes completed adds, with or without concurrent ones', () => {
    const history = historyOf(
      ['a', add(2), null, 0, 10],
      ['b', add(5), null, 15, 50],
      ['c', read, 2, 20, 30],
      ['d', read, 7, 21, 31],
      ['c', read, 7, 60, 70],
    )
    expect(judgeCounterBounds(history).verdict).toBe('ok')
  })

  test('with or without an indeterminate add, however old', () => {
    const history = historyOf(['a', add(1), null, 0], ['b', read, 0, 10, 20], ['b', read, 1, 30, 40])
    expect(judgeCounterBounds(history).verdict).toBe('ok')
  })

  test('when an indeterminate decrement explains it', () => {
    const history = historyOf(['a', add(3), null, 0, 5], ['b', add(-2), null, 10], ['c', read, 1, 20, 30])
    expect(judgeCounterBounds(history).verdict).toBe('ok')
  })

  test('when a concurrent decrement explains it', () => {
    const history = historyOf(['c', read, -2, 0, 30], ['b', add(-2), null, 10, 20])
    expect(judgeCounterBounds(history).verdict).toBe('ok')
  })
})

describe('a read is out of bounds', () => {
  test('below the sum of acknowledged adds', () => {
    const history = historyOf(['a', add(2), null, 0, 10], ['b', add(1), null, 12], ['c', read, 1, 20, 30])
    expect(violationIn(judgeCounterBounds(history))).toMatchObject({
      shape: 'count too low',
      summary: '1 read of the counter is below what had been added for certain',
      because: [
        'Increments acknowledged before T1 began, minus possible decrements, total 2',
        'However T1 read 1, and not 2 to 3: a contradiction',
      ],
      operations: [2],
      atMs: 30,
    })
  })

  test('above the sum of all possible adds', () => {
    const history = historyOf(['a', add(2), null, 0, 10], ['c', read, 3, 20, 30], ['a', add(1), null, 40, 50])
    expect(violationIn(judgeCounterBounds(history))).toMatchObject({
      shape: 'count too high',
      because: [
        'Increments possible before T1 returned, minus acknowledged decrements, total 2',
        'However T1 read 3, and not 2: a contradiction',
      ],
    })
  })

  test('when it includes a failed add', () => {
    const history = withOutcome(historyOf(['a', add(2), null, 0, 10], ['c', read, 2, 20, 30]), 0, 'fail')
    expect(shapesIn(judgeCounterBounds(history))).toEqual(['count too high'])
  })

  test('when it misses an acknowledged decrement', () => {
    const history = historyOf(['a', add(2), null, 0, 10], ['a', add(-2), null, 20, 30], ['c', read, 2, 40, 50])
    expect(shapesIn(judgeCounterBounds(history))).toEqual(['count too high'])
  })

  test('when it is not a number', () => {
    const history = historyOf(['c', read, 'many', 40, 50])
    expect(shapesIn(judgeCounterBounds(history))).toEqual(['no number'])
  })
})

test('throws HistoryError for an add without an amount', () => {
  const history = historyOf(['a', { action: 'add', value: 1 }, null, 0, 10])
  expect(() => judgeCounterBounds(history)).toThrow(HistoryError)
  expect(() => judgeCounterBounds(history)).toThrow('operation 0 of a: its input needs a number as amount')
})
