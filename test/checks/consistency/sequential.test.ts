import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { judgeSequential } from '../../../checks/consistency/sequential.ts'
import type { History } from '../../../checks/history.ts'
import { casRegister } from '../../../checks/models/cas-register.ts'
import { dictionary } from '../../../checks/models/dictionary.ts'
import { queue } from '../../../checks/models/queue.ts'
import type { Model } from '../../../checks/model.ts'
import { howMany } from '../support/how-many.ts'
import { cas, get, historyOf, read, set, write } from '../support/histories.ts'
import { violationIn } from '../support/judgements.ts'
import { hasInterleaving, replays } from '../support/interleavings.ts'
import { sessionHistory } from '../support/random-sessions.ts'

describe('a history is sequentially consistent', () => {
  test('when stale reads respect process order', () => {
    const history = historyOf(
      ['w', set(1), null, 0, 10],
      ['w', set(2), null, 20, 30],
      ['r', get(), null, 40, 50],
      ['r', get(), 1, 60, 70],
      ['r', get(), 2, 80, 90],
    )
    const judgement = judgeSequential(history, dictionary)
    expect(judgement).toMatchObject({ verdict: 'ok', orders: [{ key: undefined, order: [2, 0, 3, 1, 4] }] })
  })

  test('when an indeterminate write takes effect late or never', () => {
    const history = historyOf(
      ['a', set(1), null, 0],
      ['a', set(2), null, 10, 20],
      ['b', get(), 2, 30, 40],
      ['b', get(), 1, 50, 60],
      ['c', set(3), null, 70],
    )
    expect(judgeSequential(history, dictionary).verdict).toBe('ok')
  })

  test('for models other than registers', () => {
    const enqueue = (value: number) => ({ action: 'enqueue', value })
    const history = historyOf<object>(
      ['a', enqueue(1), null, 0, 10],
      ['b', { action: 'dequeue' }, 2, 20, 30],
      ['c', enqueue(2), null, 40, 50],
    )
    expect(judgeSequential(history, queue).verdict).toBe('ok')
  })
})

describe('a history is not sequentially consistent', () => {
  test("when two processes each miss the other's write to a different key", () => {
    const history = historyOf(
      ['a', set(1, 'x'), null, 0, 10],
      ['b', set(2, 'y'), null, 0, 10],
      ['a', get('y'), null, 20, 30],
      ['b', get('x'), null, 20, 30],
    )
    expect(violationIn(judgeSequential(history, dictionary))).toEqual({
      property: 'sequential',
      shape: 'contradictory order of writes',
      summary: '4 operations cannot be ordered',
      because: [
        'T2 < T4, because b did one after the other',
        'T1 < T3, because a did one after the other',
        'T3 < T2, because T3 read the initial null, which T2 overwrote',
        'However T4 < T1, because T4 read the initial null, which T1 overwrote: a contradiction',
      ],
      operations: [0, 1, 2, 3],
      atMs: 30,
      atEvent: undefined,
    })
  })

  test('when two readers see two writes in different orders', () => {
    const history = historyOf(
      ['a', set(1), null, 0, 10],
      ['b', set(2), null, 0, 10],
      ['c', get(), 1, 20, 30],
      ['c', get(), 2, 40, 50],
      ['d', get(), 2, 20, 30],
      ['d', get(), 1, 40, 50],
    )
    expect(violationIn(judgeSequential(history, dictionary)).shape).toBe('contradictory order of writes')
  })

  test('when two compare-and-sets both replace the same value', () => {
    const history = historyOf(
      ['a', write(1), null, 0, 10],
      ['b', cas(1, 2), true, 20, 30],
      ['c', cas(1, 3), true, 20, 30],
    )
    expect(violationIn(judgeSequential(history, casRegister))).toMatchObject({
      shape: 'lost update',
      because: [
        'T1 < T2, because T2 read 1, which T1 wrote',
        'T1 < T3, because T3 read 1, which T1 wrote',
        'T2 < T3, because T2 read the 1 of T1, which T3 overwrote',
        'However T3 < T2, because T3 read the 1 of T1, which T2 overwrote: a contradiction',
      ],
    })
  })

  test('when a read returns a value that was never written', () => {
    expect(violationIn(judgeSequential(historyOf(['a', get(), 7, 0, 10]), dictionary)).shape).toBe('value nobody wrote')
  })

  test('with repeated values, where the report gives the longest valid order and the blocked operation', () => {
    const history = historyOf(
      ['a', write(1), null, 0, 10],
      ['b', write(1), null, 0, 10],
      ['c', read, 1, 20, 30],
      ['c', read, null, 40, 50],
    )
    expect(violationIn(judgeSequential(history, casRegister))).toMatchObject({
      shape: 'no possible order',
      summary: '3 of 4 operations can be ordered, and then no more',
      because: [
        'The longest valid order has length 3. The candidates to continue it are c with T1 (read -> null)',
        'However none of these can come next, and no other order gets further: a contradiction',
      ],
      operations: [3],
      blocked: 3,
    })
  })
})

test('returns unknown when the step budget runs out', () => {
  const history = historyOf(['a', write(1), null, 0, 10], ['b', write(1), null, 0, 10], ['c', read, 1, 20, 30])
  expect(judgeSequential(history, casRegister, { budgetSteps: 1 })).toMatchObject({
    verdict: 'unknown',
    reason: 'sequential: undecided after 1 step',
    reached: { ordered: 0, of: 3 },
  })
})

describe('agrees with a brute-force search of all interleavings', () => {
  const agrees = (history: History, model: Model): void => {
    const judgement = judgeSequential(history, model)
    expect(judgement.verdict).toBe(hasInterleaving(history, model) ? 'ok' : 'violated')
    if (judgement.verdict === 'ok') expect(replays(history, model, judgement.orders![0]!.order)).toBe(true)
  }

  test.each([
    ['unique values', true],
    ['repeated values', false],
  ])('with %s', async (_what, unique) => {
    await fc.assert(
      fc.property(sessionHistory({ unique, maxLength: 6 }), (history) => agrees(history, casRegister)),
      { seed: 1, numRuns: howMany(600) },
    )
  })
})
