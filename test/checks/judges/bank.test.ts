import { describe, expect, test } from 'vitest'
import { judgeBank } from '../../../checks/judges/bank.ts'
import { historyOf } from '../support/histories.ts'
import { shapesIn, violationIn } from '../support/judgements.ts'

const read = { action: 'read' }
const transfer = (from: string, to: string, amount: number) => ({ action: 'transfer', from, to, amount })
const balances = (...amounts: number[]) => new Map(amounts.map((amount, place) => [place, amount]))

describe('the bank checker accepts', () => {
  test('reads with the same total, given as objects, maps or pairs', () => {
    const history = historyOf(
      ['a', read, { x: 10, y: 0 }, 0, 10],
      ['a', transfer('x', 'y', 4), null, 11, 20],
      ['b', read, new Map(Object.entries({ y: 4, x: 6 })), 12, 18],
      ['b', read, [['x', 6] as const, ['y', 4] as const], 30, 40],
    )
    expect(judgeBank(history).verdict).toBe('ok')
    expect(judgeBank(history, { total: 10, accounts: ['x', 'y'] }).verdict).toBe('ok')
  })

  test('a negative balance with allowNegative', () => {
    expect(judgeBank(historyOf(['a', read, balances(12, -2), 0, 10]), { allowNegative: true }).verdict).toBe('ok')
  })
})

describe('the bank checker rejects', () => {
  test('a total that differs from the first read', () => {
    const history = historyOf(['a', read, balances(10, 0), 0, 10], ['b', read, balances(6, 0), 20, 30])
    expect(violationIn(judgeBank(history))).toMatchObject({
      shape: 'wrong total',
      summary: '1 read found another total than 10',
      because: ['T1 read a total of 10, which transfers cannot change', 'However T2 found 6: a contradiction'],
      operations: [0, 1],
    })
  })

  test('a total that differs from the configured one', () => {
    expect(violationIn(judgeBank(historyOf(['a', read, balances(10, 1), 0, 10]), { total: 10 })).because).toEqual([
      'All accounts together hold 10 at any time',
      'However T1 found 11: a contradiction',
    ])
  })

  test('a negative balance', () => {
    expect(violationIn(judgeBank(historyOf(['a', read, balances(12, -2), 0, 10])))).toMatchObject({
      shape: 'negative balance',
      because: ['T1 found -2 on the account 1, which may not fall below zero: a contradiction'],
    })
  })

  test('a missing or unknown account', () => {
    const history = historyOf(['a', read, { x: 5, y: 5 }, 0, 10], ['b', read, { x: 5, z: 5 }, 20, 30])
    expect(violationIn(judgeBank(history))).toMatchObject({
      shape: 'other accounts',
      because: ['T1 did not find the account "y"', 'T1 found an account "z" that does not exist: a contradiction'],
    })
  })

  test('a read that does not return balances', () => {
    expect(shapesIn(judgeBank(historyOf(['a', read, { x: null }, 0, 10], ['a', read, null, 20, 30])))).toEqual([
      'no balances',
    ])
  })
})

test('a total that only a read after the first transfer suggests is no pass', () => {
  const history = historyOf(['a', transfer('x', 'y', 4), null, 0, 10], ['b', read, { x: 6, y: 0 }, 20, 30])
  expect(judgeBank(history)).toMatchObject({ verdict: 'unknown', initial: 6 })
  expect(judgeBank(history, { total: 6 }).verdict).toBe('ok')
  expect(judgeBank(history, { total: 10 }).verdict).toBe('violated')
})
