import { describe, expect, test } from 'vitest'
import { entriesOf } from '../../../../checks/linearizability/calls/entry.ts'
import { uniqueWriteRegister } from '../../../../checks/linearizability/specialists/registers/register.ts'
import type { History } from '../../../../checks/history.ts'
import { casRegister } from '../../../../checks/models/cas-register.ts'
import type { CasRegisterInput } from '../../../../checks/models/cas-register.ts'
import { diceOf, playedHistory } from '../../support/dice.ts'
import { cas, historyOf, read, write } from '../../support/histories.ts'
import { holdAgainstBruteForce } from '../../support/hold-against.ts'
import { judgedBy } from '../../support/judged.ts'
import { compareAndSet, writesAndReads } from '../../support/plays.ts'
import { sized } from '../../../support/extended.ts'

const checkHistory = (history: History<CasRegisterInput, unknown>) =>
  judgedBy(uniqueWriteRegister, casRegister, history)

describe('agrees with brute force on small histories and gives valid evidence', () => {
  test('writes and reads', () => {
    const count = sized(2500, 10_000)
    const tally = holdAgainstBruteForce(uniqueWriteRegister, writesAndReads, { seed: 1, count, length: 8 })
    expect(tally.violated).toBeGreaterThan(count / 5)
    expect(tally.left).toBe(0)
  })

  test('with compare-and-set, rarely falling back to the general search', () => {
    const count = sized(2500, 10_000)
    const tally = holdAgainstBruteForce(uniqueWriteRegister, compareAndSet, { seed: 2, count, length: 8 })
    expect(tally.violated).toBeGreaterThan(count / 5)
    expect(tally.left).toBeLessThan(count / 25)
  })
})

describe('rejects', () => {
  test('a value that was never written', () => {
    expect(checkHistory(historyOf(['c1', write(1), null, 0, 10], ['c2', read, 7, 20, 30]))).toEqual(['violated', 1])
  })

  test('a stale read, reporting both writes', () => {
    const history = historyOf(
      ['c1', write(1), null, 0, 10],
      ['c1', write(2), null, 20, 30],
      ['c2', read, 2, 40, 50],
      ['c2', read, 1, 60, 70],
    )
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 3])
  })

  test('a value read before its write was invoked', () => {
    expect(checkHistory(historyOf(['c2', read, 1, 0, 10], ['c1', write(1), null, 20, 30]))).toEqual(['violated', 0])
  })

  test('a read of the initial value after a crashed write was observed', () => {
    const history = historyOf(['c1', write(1), undefined, 0], ['c2', read, 1, 10, 20], ['c2', read, null, 30, 40])
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 2])
  })

  test('a lost update: two compare-and-sets that replace the same value', () => {
    const history = historyOf(
      ['c1', write(1), null, 0, 10],
      ['c1', cas(1, 2), true, 20, 50],
      ['c2', cas(1, 3), true, 21, 51],
    )
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 2])
  })

  test('updates that depend on each other in a cycle', () => {
    expect(checkHistory(historyOf(['c1', cas(1, 2), true, 0, 50], ['c2', cas(2, 1), true, 1, 51]))).toEqual([
      'violated',
      0,
      '1 open',
    ])
  })

  test('at the earliest return, omitting later operations and leaving pending ones open', () => {
    const history = historyOf(
      ['c1', write(1), null, 0, 10],
      ['c1', write(2), null, 20, 100],
      ['c2', read, 2, 30, 40],
      ['c3', read, 1, 50, 60],
      ['c3', read, null, 70, 80],
    )
    expect(checkHistory(history)).toEqual(['violated', 0, '1 open', 2, 3])
  })
})

describe('accepts', () => {
  test('a crashed write that is never read', () => {
    expect(checkHistory(historyOf(['c1', write(1), undefined, 0], ['c2', read, null, 10, 20]))).toEqual(['ok', 1])
  })

  test('a crashed update that another update depends on', () => {
    const history = historyOf(
      ['c1', cas(null, 1), undefined, 0],
      ['c2', cas(1, 2), undefined, 5],
      ['c3', read, 2, 10, 20],
    )
    expect(checkHistory(history)).toEqual(['ok', 0, 1, 2])
  })

  test('a value that is written twice and never read', () => {
    const history = historyOf(['c1', write(1), null, 0, 10], ['c2', write(1), null, 0, 10], ['c2', read, null, 2, 8])
    expect(checkHistory(history)).toEqual(['ok', 2, 0, 1])
  })

  test('an unsuccessful compare-and-set, which only rules out one value', () => {
    const history = historyOf(['c1', write(1), null, 0, 100], ['c2', cas(null, 2), false, 10, 20])
    expect(checkHistory(history)).toEqual(['ok', 0, 1])
  })
})

describe('falls back to the general search for', () => {
  test('an update of a value that was written twice', () => {
    const twice = historyOf(
      ['c1', write(1), null, 0, 10],
      ['c2', write(1), null, 0, 10],
      ['c2', cas(1, 2), true, 20, 30],
    )
    expect(checkHistory(twice)).toEqual(['left'])
  })

  test('a completed update whose output is unknown', () => {
    const [entry] = entriesOf(historyOf(['c1', cas(null, 1), true, 0, 10]))
    expect(uniqueWriteRegister([{ ...entry!, output: undefined }], casRegister)).toBe(undefined)
  })
})

describe('the cost', () => {
  test('is linear for 100,000 overlapping operations', () => {
    const history = playedHistory(writesAndReads, diceOf(7), 100_000)
    expect(uniqueWriteRegister(entriesOf(history), casRegister)).toMatchObject({ verdict: 'ok', steps: 100_000 })
  })

  test('of finding the earliest failing operations is under 25 times that of one check', () => {
    const history = playedHistory(writesAndReads, diceOf(7), 20_000).map((operation) =>
      operation.id === 15_000 ? { ...operation, input: read, outcome: 'ok' as const, output: 'nothing' } : operation,
    )
    let calls = 0
    const register: typeof casRegister.register = (input, output) => {
      calls += 1
      return casRegister.register!(input, output)
    }
    const verdict = uniqueWriteRegister(entriesOf(history), { ...casRegister, register })
    expect([verdict!.verdict, calls]).toEqual(['violated', 20_000])
    const core = verdict!.verdict === 'violated' ? verdict!.core() : []
    expect(core.map(({ operation }) => operation.id)).toEqual([15_000])
    expect(calls).toBeLessThan(500_000)
  })
})
