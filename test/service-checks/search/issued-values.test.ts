import { describe, expect, test } from 'vitest'
import type { Origin } from '../../../service-checks/search/data/masks.ts'
import type { CallResult, TrialResult } from '../../../service-checks/search/data/trial.ts'
import { call, insert, masksWith, randomAt, recorded, serial, specWith, type Tables } from './support/records.ts'
import { judged, verdict } from './support/verdicts.ts'

const PATHS = ['db/links.token', 'db/log.token', 'response/a.token', 'response/a.trace', 'response/b.token']
const RANDOM = masksWith(PATHS.map(randomAt), { paths: [{ path: 'db/log', reason: 'reads' }] })
const [FIRST, SECOND, THIRD] = ['token-1', 'token-2', 'token-3']
const link = (token: string): Tables => ({ 'db/links': insert({ token }) })
const returning = (...tokens: string[]) => tokens.map((token) => call('a', { token }))
const race = (calls: CallResult[], tables: Tables, more = {}) => recorded('race', calls, tables, more)

/** A second call gets the link that the first has created. */
const REUSES = [serial(returning(FIRST), link(FIRST)), serial(returning(FIRST, FIRST), link(FIRST))]
/** A second call replaces the link of the first. */
const REPLACES = [REUSES[0]!, serial(returning(FIRST, SECOND), link(SECOND))]
const NEVER_STORES = [serial(returning(FIRST), link(THIRD)), serial(returning(FIRST, SECOND), link(THIRD))]
const TWO_LINKS = race(returning(FIRST, SECOND), link(SECOND))

describe('a random value in the response to a race', () => {
  test.each<[string, string, TrialResult, TrialResult[]]>([
    ['is stored for both callers', 'pass', race(returning(THIRD, THIRD), link(THIRD)), REUSES],
    ['is stored for only one caller', 'value not stored', TWO_LINKS, REUSES],
    ['is replaced, as it is serially', 'pass', TWO_LINKS, REPLACES],
    ['is replaced, as it is in one of two serial runs', 'pass', TWO_LINKS, [...REUSES, ...REPLACES]],
    ['is stored for neither caller', 'value not stored', race(returning(FIRST, SECOND), link(THIRD)), REPLACES],
    ['is never stored serially', 'pass', race(returning(FIRST, SECOND), link(THIRD)), NEVER_STORES],
    ['is stored, although it is not serially', 'pass', race(returning(FIRST, FIRST), link(FIRST)), NEVER_STORES],
    ['is too short to be recognised', 'pass', race(returning('ab', 'cd'), link('cd')), REUSES],
    [
      'belongs to a refusal',
      'pass',
      race([call('a 409', { token: FIRST }), ...returning(SECOND)], link(SECOND)),
      REUSES,
    ],
    [
      'is only in a log that is left out',
      'value not stored',
      race(returning(FIRST, SECOND), { ...link(SECOND), 'db/log': insert({ token: FIRST }) }),
      REUSES,
    ],
    [
      'is in a field that serial runs do not store',
      'pass (response differs)',
      race([call('a', { token: FIRST, trace: THIRD }), ...returning(FIRST)], link(FIRST)),
      REUSES,
    ],
    [
      'comes from another operation than the one that stores it',
      'pass (response differs)',
      race([...returning(FIRST), call('b', { token: THIRD })], link(FIRST)),
      [serial([...returning(FIRST), call('b', {})], link(FIRST))],
    ],
  ])('that %s: %s', (_, expected, result, references) => {
    expect(verdict(result, references, specWith(), RANDOM)).toBe(expected)
  })

  test('need not be stored if the operation is a read', () => {
    expect(verdict(TWO_LINKS, REUSES, specWith({}, { a: { read: true } }), RANDOM)).toBe('pass')
  })

  test('is reported with its operation and its field', () => {
    expect(judged(TWO_LINKS, REUSES, specWith(), RANDOM).anomalies).toMatchObject([
      { symptom: { operation: 'a' }, serial: REUSES[1], differences: [{ table: 'response/a', column: 'token' }] },
    ])
  })

  test.each([
    ['writes nothing', 'value not stored', [0]],
    ['writes again', 'pass', [1]],
    ['writes again in only one of two runs', 'value not stored', [1, 0]],
  ])(
    'may be the id of a replica, unless a second serial call writes nothing. One that %s: %s',
    (_, expected, orders) => {
      const spread = race(returning(FIRST, SECOND), link(SECOND), { trial: { isSpread: true } })
      const singles = [REUSES[0]!, { ...REUSES[0]!, order: 7 }]
      const pairs = orders.map((order) => ({ ...REUSES[1]!, order }))
      expect(verdict(spread, [...singles, ...pairs], specWith(), RANDOM)).toBe(expected)
    },
  )

  test('is checked on one replica even if a second serial call writes again', () => {
    expect(verdict(TWO_LINKS, [REUSES[0]!, { ...REUSES[1]!, order: 1 }], specWith(), RANDOM)).toBe('value not stored')
  })
})

test.each<[string, string, number, (path: string) => Origin]>([
  ['an id of a sequence', 'value not stored', 710_100_001, (path) => ({ path, kind: 'id', first: 710_100_001 })],
  ['a value of a small counter', 'pass', 500_001, (path) => ({ path, kind: 'id', first: 500_001 })],
  ['a hash of the time', 'pass', 500_001, (path) => ({ path, kind: 'opaque', source: 'clock', after: '', before: '' })],
])('%s that a race returns but does not store: %s', (_, expected, first, originAt) => {
  const [one, other] = [`${first}`, `${first + 1}`]
  const references = [serial(returning(one), link(one)), serial(returning(one, one), link(one))]
  const result = race(returning(one, other), link(other))
  expect(verdict(result, references, specWith(), masksWith(PATHS.map(originAt)))).toBe(expected)
})
