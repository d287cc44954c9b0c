import { expect, test } from 'vitest'
import { judgeMonotonic } from '../../../checks/judges/monotonic.ts'
import { historyOf } from '../support/histories.ts'
import { shapesIn, violationIn } from '../support/judgements.ts'

const read = (key?: string) => ({ action: 'read', key })

test('does not compare overlapping reads or reads of different keys', () => {
  const history = historyOf(['a', read('x'), 5, 0, 10], ['b', read('x'), 4, 5, 15], ['b', read('y'), 1, 20, 30])
  expect(judgeMonotonic(history).verdict).toBe('ok')
})

test('rejects a read that returns less than an earlier read', () => {
  const history = historyOf(['a', read(), 3, 0, 5], ['a', read(), 5, 6, 10], ['b', read(), 4, 12, 15])
  expect(violationIn(judgeMonotonic(history))).toMatchObject({
    shape: 'went back',
    because: ['T1 read 5, and returned at 0.010', 'However T2, invoked at 0.012, read 4: a contradiction'],
    operations: [1, 2],
  })
})

test('allows another process to lag when checking per process', () => {
  const history = historyOf(['a', read(), 5, 0, 10], ['b', read(), 4, 12, 15])
  expect(judgeMonotonic(history, { among: 'process' }).verdict).toBe('ok')
  const behind = historyOf(['a', read(), 5, 0, 10], ['b', read(), 4, 12, 15], ['a', read(), 4, 20, 30])
  expect(violationIn(judgeMonotonic(behind, { among: 'process' })).operations).toEqual([0, 2])
})

test('rejects a non-numeric result', () => {
  expect(shapesIn(judgeMonotonic(historyOf(['a', read(), 'x', 0, 10])))).toEqual(['no number'])
})
