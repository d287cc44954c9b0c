import { describe, expect, test } from 'vitest'
import { judgeMutex } from '../../../checks/judges/locks/mutex.ts'
import { historyOf, withOutcome } from '../support/histories.ts'
import { shapesIn, violationIn } from '../support/judgements.ts'

const acquire = { action: 'acquire' }
const release = { action: 'release' }
const write = (token: number) => ({ action: 'write', token })

describe('the mutex checker accepts', () => {
  test('a lock handed from one holder to the next', () => {
    const history = historyOf(
      ['a', acquire, 1, 0, 10],
      ['b', acquire, 2, 5, 40],
      ['a', release, null, 20, 45],
      ['b', release, null, 50, 60],
      ['c', acquire, false, 12, 15],
    )
    expect(judgeMutex(history).verdict).toBe('ok')
  })

  test('a new holder after an indeterminate acquire or release', () => {
    const history = historyOf(
      ['a', acquire, null, 0],
      ['b', acquire, null, 5, 10],
      ['b', release, null, 20],
      ['c', acquire, null, 25, 30],
    )
    expect(judgeMutex(history).verdict).toBe('ok')
  })

  test('a new holder after the previous lease has expired', () => {
    const history = historyOf(['a', acquire, { leaseMs: 100 }, 0, 10], ['b', acquire, { leaseMs: 100 }, 20, 101])
    expect(judgeMutex(history).verdict).toBe('ok')
    expect(
      judgeMutex(historyOf(['a', acquire, null, 0, 10], ['b', acquire, null, 20, 101]), { leaseMs: 100 }).verdict,
    ).toBe('ok')
  })

  test('a lease renewal', () => {
    const history = historyOf(['a', acquire, { leaseMs: 50 }, 0, 10], ['a', acquire, { leaseMs: 50 }, 20, 30])
    expect(judgeMutex(history).verdict).toBe('ok')
  })

  test('different holders of different locks', () => {
    const history = historyOf(['a', { ...acquire, lock: 1 }, 1, 0, 10], ['b', { ...acquire, lock: 2 }, 1, 0, 10])
    expect(judgeMutex(history).verdict).toBe('ok')
  })
})

describe('the mutex checker reports', () => {
  test('two simultaneous holders', () => {
    const history = historyOf(
      ['a', acquire, null, 0, 10],
      ['b', acquire, null, 12, 20],
      ['a', release, null, 30, 40],
      ['b', release, null, 50, 60],
    )
    expect(violationIn(judgeMutex(history))).toMatchObject({
      shape: 'two holders',
      summary: '1 time somebody got the lock while another held it',
      because: [
        'a held it from the return of T1 at 0.010 until it invoked T3 at 0.030',
        'However b held it from the return of T2 at 0.020 until it invoked T4 at 0.050: a contradiction',
      ],
      operations: [0, 1, 2, 3],
    })
  })

  test('how often the lock was granted while held', () => {
    const history = historyOf(
      ['a', acquire, null, 0, 10],
      ['b', acquire, null, 12, 20],
      ['b', release, null, 30, 40],
      ['c', acquire, null, 50, 60],
    )
    expect(violationIn(judgeMutex(history)).summary).toBe('2 times somebody got the lock while another held it')
  })

  test('a new holder when the previous one never released', () => {
    const history = historyOf(['a', acquire, null, 0, 10], ['b', acquire, null, 12, 20])
    expect(violationIn(judgeMutex(history)).because).toEqual([
      'a held it from the return of T1 at 0.010 on, and never released it',
      'However b held it from the return of T2 at 0.020 on, and never released it: a contradiction',
    ])
  })

  test('a new holder after a failed release', () => {
    const history = historyOf(['a', acquire, null, 0, 10], ['a', release, null, 12, 20], ['b', acquire, null, 30, 40])
    expect(shapesIn(judgeMutex(withOutcome(history, 1, 'fail')))).toEqual(['two holders'])
  })

  test('a new holder before the lease can have expired', () => {
    const history = historyOf(['a', acquire, { leaseMs: 100 }, 0, 10], ['b', acquire, { leaseMs: 100 }, 20, 99])
    expect(violationIn(judgeMutex(history)).because[0]).toBe(
      'a held it from the return of T1 at 0.010 until its lease ran out, not before 0.100',
    )
  })

  test('a release by a process that never held the lock', () => {
    expect(shapesIn(judgeMutex(historyOf(['a', release, null, 0, 10])))).toEqual(['release by who did not hold'])
  })
})

describe('the fencing check reports', () => {
  test.each([
    ['token went back', 33],
    ['token given twice', 34],
  ])('"%s"', (shape, token) => {
    const history = historyOf(
      ['a', acquire, 34, 0, 10],
      ['a', release, null, 12, 14],
      ['b', acquire, { token }, 20, 30],
    )
    expect(violationIn(judgeMutex(history))).toMatchObject({
      shape,
      because: [
        'T1 was granted token 34 at 0.010',
        `However T2 was granted token ${token} after it, at 0.030: a contradiction`,
      ],
    })
  })

  test('a resource that accepts a lower token than it has seen', () => {
    const history = historyOf(
      ['a', acquire, { token: 33, leaseMs: 5 }, 0, 10],
      ['b', acquire, { token: 34, leaseMs: 5 }, 20, 30],
      ['b', write(34), null, 40, 50],
      ['a', write(33), null, 60, 70],
    )
    expect(violationIn(judgeMutex(history))).toMatchObject({
      shape: 'stale token accepted',
      because: [
        'T1 wrote with token 34, and returned at 0.050',
        'However T2, invoked at 0.060, was accepted with token 33: a contradiction',
      ],
      operations: [2, 3],
    })
    expect(judgeMutex(withOutcome(history, 3, 'fail')).verdict).toBe('ok')
  })

  test('a write with a token that was never granted', () => {
    const history = historyOf(['a', acquire, 1, 0, 10], ['b', write(9), null, 20, 30])
    expect(shapesIn(judgeMutex(history))).toEqual(['token nobody was granted'])
  })
})
