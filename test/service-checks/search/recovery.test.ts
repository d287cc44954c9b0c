import { describe, expect, test } from 'vitest'
import type { TrialResult } from '../../../service-checks/search/data/trial.ts'
import { identityOf, idOf } from '../../../service-checks/search/judge/anomaly.ts'
import { call, changesOf, copies, recorded, serial, specWith, type Tables } from './support/records.ts'
import { judged, verdict } from './support/verdicts.ts'

const sold = (count: number): Tables => ({ 'db/sales': copies(count, { item: 'pen' }) })
const then = (response: string, tables: Tables) => ({ later: { call: call(response), changes: changesOf(tables) } })
const ONCE = serial(['a'], sold(1))
const REPEATABLE = [ONCE, serial(['a', 'a'], sold(2))]

describe('the call after a fault', () => {
  test.each<[string, string, TrialResult, TrialResult[]]>([
    [
      'does nothing after several failures',
      'no effect afterwards',
      recorded('lose', ['a 500', 'a 500'], {}, then('a', {})),
      REPEATABLE,
    ],
    [
      'succeeds without an effect, where a late call is refused',
      'no effect afterwards',
      recorded('lose', ['a 500'], {}, then('a', {})),
      [...REPEATABLE, serial(['a 409'])],
    ],
    [
      'does nothing after a leak that had no effect',
      'no effect afterwards',
      recorded('leak', ['a 500'], {}, then('a', {})),
      REPEATABLE,
    ],
    [
      'finds the work done, and a second call changes nothing',
      'pass',
      recorded('lose', ['a'], sold(1), then('a', sold(1))),
      [ONCE, serial(['a', 'a'], sold(1))],
    ],
    [
      'fails, as the second call of an operation without an effect does',
      'pass',
      recorded('lose', ['a'], {}, then('a 500', {})),
      [serial(['a']), serial(['a', 'a 500'])],
    ],
    [
      'has no serial run of two calls to be compared with',
      'pass',
      recorded('lose', ['a'], sold(1), then('a', sold(5))),
      [ONCE],
    ],
    ['is not judged if the data is wrong already', 'lost', recorded('lose', ['a'], {}, then('a 500', {})), REPEATABLE],
  ])('%s: %s', (_, expected, result, references) => {
    expect(verdict(result, references)).toBe(expected)
  })

  test('is told apart from the call of the trial if it hangs', () => {
    const results = [recorded('lose', ['a hangs']), recorded('lose', ['a 500'], {}, then('a hangs', {}))]
    expect(results.map((result) => judged(result, REPEATABLE).anomalies[0]!.symptom)).toMatchObject([
      { isAfterwards: false },
      { isAfterwards: true },
    ])
  })
})

describe('a failure state', () => {
  const spec = specWith({ failureStates: { 'items.status': 'failed' } })
  const item = (line: number, status: string) => ({ order: 1, line, status })
  const failing = (changed: number[], removed: number[]): Tables => ({
    'db/items': {
      key: ['order', 'line'],
      removed: [...changed, ...removed].map((line) => item(line, 'open')),
      added: changed.map((line) => item(line, 'failed')),
    },
  })

  test.each<[string, string, string[], Tables]>([
    ['may be left in several rows', 'pass', ['a 500'], failing([1, 2], [])],
    ['does not excuse the loss of a row with a similar key', 'half done', ['a 500'], failing([1], [2])],
    ['may be left by a failure before a retry succeeds', 'pass', ['a 500', 'a'], { ...failing([1], []), ...sold(1) }],
    ['may not be left by a success', 'lost', ['a'], { ...failing([1], []), ...sold(1) }],
  ])('%s: %s', (_, expected, calls, tables) => {
    expect(verdict(recorded('lose', calls, tables), REPEATABLE, spec)).toBe(expected)
  })
})

test('a warning has the id of the error, but never stands for it', () => {
  const error = judged(recorded('lose', ['a']), REPEATABLE).anomalies[0]!
  const warning = { ...error, warning: [] }
  expect(idOf(specWith(), warning)).toBe(idOf(specWith(), error))
  expect(identityOf(specWith(), warning)).not.toBe(identityOf(specWith(), error))
})
