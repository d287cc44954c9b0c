import { describe, expect, test } from 'vitest'
import { entriesOf } from '../../../../checks/linearizability/calls/entry.ts'
import { onceInsertedSet } from '../../../../checks/linearizability/specialists/sets/set.ts'
import type { History } from '../../../../checks/history.ts'
import { set } from '../../../../checks/models/set.ts'
import type { SetInput } from '../../../../checks/models/set.ts'
import { brokenHistory, diceOf, playedHistory } from '../../support/dice.ts'
import type { Dice } from '../../support/dice.ts'
import { historyOf } from '../../support/histories.ts'
import { holdAgainstBruteForce } from '../../support/hold-against.ts'
import { judgedBy } from '../../support/judged.ts'
import { growing, membership } from '../../support/plays.ts'
import { sized } from '../../../support/extended.ts'

const add = (value: unknown): SetInput => ({ action: 'add', value })
const remove = (value: unknown): SetInput => ({ action: 'remove', value })
const contains = (value: unknown): SetInput => ({ action: 'contains', value })
const read: SetInput = { action: 'read' }

const checkHistory = (history: History<SetInput, unknown>) => judgedBy(onceInsertedSet, set, history)

describe('agrees with brute force on small histories and gives valid evidence', () => {
  test('values that are added, removed and looked up', () => {
    const count = sized(2500, 10_000)
    const tally = holdAgainstBruteForce(onceInsertedSet, membership, { seed: 1, count, length: 8 })
    expect(tally.violated).toBeGreaterThan(count / 10)
    expect(tally.left).toBeLessThan(count / 4)
  })

  test('adds and reads of the whole set', () => {
    const count = sized(2500, 10_000)
    const tally = holdAgainstBruteForce(onceInsertedSet, growing, { seed: 2, count, length: 8 })
    expect(tally.violated).toBeGreaterThan(count / 5)
    expect(tally.left).toBeLessThan(count / 50)
  })
})

describe('rejects', () => {
  test('a value that is in the set and was never added', () => {
    expect(checkHistory(historyOf(['c1', contains(1), true, 0, 10]))).toEqual(['violated', 0])
    expect(checkHistory(historyOf(['c1', read, [1], 0, 10]))).toEqual(['violated', 0])
  })

  test('a value that is lost', () => {
    const history = historyOf(['c1', add(1), true, 0, 10], ['c1', add(2), true, 11, 12], ['c2', read, [2], 20, 30])
    expect(checkHistory(history)).toEqual(['violated', 0, 2])
  })

  test('a value that comes back after it was removed', () => {
    const history = historyOf(
      ['c1', add(1), true, 0, 10],
      ['c2', remove(1), true, 20, 30],
      ['c3', contains(1), false, 40, 50],
      ['c3', contains(1), true, 60, 70],
    )
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 3])
  })

  test('a value that is found and then missing while its add is pending', () => {
    const history = historyOf(
      ['c1', add(1), true, 0, 100],
      ['c2', contains(1), true, 10, 20],
      ['c2', contains(1), false, 30, 40],
    )
    expect(checkHistory(history)).toEqual(['violated', '0 open', 1, 2])
  })

  test('two reads that each miss a value seen by the other', () => {
    const history = historyOf(
      ['c1', add(1), true, 0, 100],
      ['c2', add(2), true, 0, 100],
      ['c3', read, [1], 10, 20],
      ['c4', read, [2], 10, 20],
    )
    expect(checkHistory(history)).toEqual(['violated', '0 open', '1 open', 2, 3])
  })

  test('a read that has a later value but not an earlier one', () => {
    const history = historyOf(
      ['c1', add(1), true, 0, 10],
      ['c1', add(2), true, 20, 90],
      ['c2', read, [2], 5, 30],
      ['c2', read, [1, 2], 40, 50],
    )
    expect(checkHistory(history)).toEqual(['violated', 0, 2, '1 open'])
  })
})

describe('accepts', () => {
  test('a crashed add that appears late or never', () => {
    const history = historyOf(
      ['c1', add(1), undefined, 0],
      ['c2', add(2), undefined, 0],
      ['c3', read, [], 10, 20],
      ['c3', read, [2], 30, 40],
    )
    expect(checkHistory(history)).toEqual(['ok', 2, 1, 3])
  })

  test('a remove that does not report whether the value was present', () => {
    const history = historyOf(
      ['c1', add(1), null, 0, 30],
      ['c2', remove(1), null, 10, 20],
      ['c3', contains(1), true, 40, 50],
    )
    expect(checkHistory(history)).toEqual(['ok', 1, 0, 2])
  })

  test('a concurrent add and remove of one value', () => {
    const history = historyOf(
      ['c1', add(1), true, 0, 50],
      ['c2', remove(1), true, 10, 60],
      ['c3', contains(1), false, 5, 70],
      ['c4', contains(1), true, 20, 40],
    )
    expect(checkHistory(history)[0]).toBe('ok')
  })
})

describe('falls back to the general search for', () => {
  test('a value added twice, or removes mixed with reads of the whole set', () => {
    expect(checkHistory(historyOf(['c1', add(1), true, 0, 10], ['c1', add(1), true, 20, 30]))).toEqual(['left'])
    expect(checkHistory(historyOf(['c1', remove(1), true, 0, 10], ['c1', read, [], 20, 30]))).toEqual(['left'])
  })
})

test('checks long valid and invalid histories', () => {
  const unique = {
    ...growing,
    ask: (dice: Dice, serial: number): SetInput => (dice(20) === 0 ? read : add(serial)),
  }
  const history = playedHistory(unique, diceOf(3), 1500)
  expect(onceInsertedSet(entriesOf(history), set)).toMatchObject({ verdict: 'ok' })
  const broken = onceInsertedSet(entriesOf(brokenHistory(unique, history, diceOf(4))), set)!
  expect(broken.verdict).toBe('violated')
  expect(broken.steps).toBeLessThan(30 * history.length)
})
