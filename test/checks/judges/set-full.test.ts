import { describe, expect, test } from 'vitest'
import { judgeSetFull } from '../../../checks/judges/sets/set-full.ts'
import { historyOf, withOutcome } from '../support/histories.ts'
import { figureIn, shapesIn, violationIn } from '../support/judgements.ts'

const read = { action: 'read' }
const add = (value: unknown) => ({ action: 'add', value })

describe('the set checker accepts', () => {
  test('a final read that contains every added value', () => {
    const history = historyOf(
      ['a', add(1), null, 0, 10],
      ['b', add(2), null, 5, 40],
      ['c', read, [1], 20, 30],
      ['c', read, new Set([2, 1]), 50, 60],
    )
    const judgement = judgeSetFull(history)
    expect(judgement.verdict).toBe('ok')
    expect(figureIn(judgement, 'stable')).toBe(2)
  })

  test('an indeterminate add that appears late or never', () => {
    const history = historyOf(
      ['a', add(1), null, 0],
      ['b', add(2), null, 0],
      ['c', read, [], 10, 20],
      ['c', read, [1], 30, 40],
    )
    const judgement = judgeSetFull(history)
    expect(judgement.verdict).toBe('ok')
    expect([figureIn(judgement, 'stable'), figureIn(judgement, 'never read')]).toEqual([1, 1])
  })

  test('a stale read, unless fresh reads are required', () => {
    const history = historyOf(['a', add(1), null, 0, 10], ['c', read, [], 35, 40], ['c', read, [1], 50, 60])
    const judgement = judgeSetFull(history)
    expect(judgement.verdict).toBe('ok')
    expect([figureIn(judgement, 'stale'), figureIn(judgement, 'stable latency, longest')]).toEqual([1, 25])
    expect(violationIn(judgeSetFull(history, { fresh: true }))).toMatchObject({
      shape: 'stale read',
      because: [
        'T1 added 1, and returned at 0.010',
        'However T2, invoked at 0.035, read the set without it: a contradiction',
      ],
    })
  })

  test('overlapping reads that disagree about a new value', () => {
    const history = historyOf(['a', add(1), null, 0], ['b', read, [1], 10, 40], ['c', read, [], 20, 30])
    expect(judgeSetFull(history).verdict).toBe('ok')
  })
})

describe('the set checker rejects', () => {
  test('the loss of an acknowledged value', () => {
    const history = historyOf(
      ['a', add(1), null, 0, 10],
      ['a', add(2), null, 20, 30],
      ['c', read, [1, 2], 40, 50],
      ['c', read, [2], 60, 70],
      ['c', read, [2], 80, 90],
    )
    expect(violationIn(judgeSetFull(history))).toMatchObject({
      shape: 'lost value',
      summary: '1 value was lost: 1',
      because: [
        'T1 added 1, and returned at 0.010',
        'However T2, invoked at 0.080, read the set without it, and no later read has it: a contradiction',
      ],
      operations: [0, 4],
    })
  })

  test('the loss of an unacknowledged value that a read has seen', () => {
    const history = historyOf(['a', add(1), null, 0], ['b', read, [1], 10, 20], ['c', read, null, 30, 40])
    expect(violationIn(judgeSetFull(history)).because).toEqual([
      'T2 read 1, which T1 added, and returned at 0.020',
      'However T3, invoked at 0.030, read the set without it, and no later read has it: a contradiction',
    ])
  })

  test('a value that was never added', () => {
    const history = historyOf(['a', add(1), null, 0, 10], ['b', read, [1, 7], 20, 30])
    expect(violationIn(judgeSetFull(history))).toMatchObject({
      shape: 'value nobody added',
      because: ['T1 read 7, which nobody added: a contradiction'],
    })
  })

  test('the value of a failed add', () => {
    const history = withOutcome(historyOf(['a', add(1), null, 0, 10], ['b', read, [1], 20, 30]), 0, 'fail')
    expect(violationIn(judgeSetFull(history))).toMatchObject({
      shape: 'value of a failed add',
      because: ['T1 failed to add 1', 'However T2 read 1: a contradiction'],
    })
  })

  test('a value read before it was added', () => {
    const history = historyOf(['b', read, [1], 0, 10], ['a', add(1), null, 20, 30], ['b', read, [1], 40, 50])
    expect(violationIn(judgeSetFull(history))).toMatchObject({ shape: 'value from the future', operations: [0, 1] })
  })

  test('a duplicate value', () => {
    const history = historyOf(['a', add(1), null, 0, 10], ['b', read, [1, 1], 20, 30])
    expect(violationIn(judgeSetFull(history))).toMatchObject({ shape: 'value twice in a set' })
  })

  test('a result that is not a set', () => {
    expect(shapesIn(judgeSetFull(historyOf(['b', read, 'abc', 20, 30])))).toEqual(['no set'])
  })
})

test('returns unknown when no read of the set succeeded', () => {
  const history = historyOf(['a', add(1), null, 0, 10], ['b', read, null, 20])
  expect(judgeSetFull(history)).toMatchObject({
    verdict: 'unknown',
    reason: 'set-full: values were added, but no read of the set succeeded',
  })
})
