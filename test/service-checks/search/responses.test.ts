import { describe, expect, test } from 'vitest'
import type { Spec } from '../../../service-checks/search/data/spec.ts'
import type { CallResult } from '../../../service-checks/search/data/trial.ts'
import { call, masksWith, recorded, remove, sent, serial, specWith, type Tables, update } from './support/records.ts'
import { judged, verdict } from './support/verdicts.ts'

const TAKEN: Tables = { 'db/seats': update({ free: 1 }, { free: 0 }) }
const [WON, LOST] = [call('a', 'won'), call('a', 'lost')]
const CLAIMS = [serial([WON], TAKEN), serial([WON, LOST], TAKEN)]

describe('a refusal that writes', () => {
  const spec = specWith()
  const refusal: Spec = {
    ...spec,
    operations: { ...spec.operations, a: { ...spec.operations['a']!, expectedStatus: 401 } },
  }

  test('may give both callers the response of the first, unlike another write', () => {
    const result = recorded('race', [WON, WON], TAKEN)
    expect([verdict(result, CLAIMS, refusal), verdict(result, CLAIMS)]).toEqual([
      'pass (response differs)',
      'same response',
    ])
  })

  test('may get its status where each serial order gives one call another, unless the data is wrong', () => {
    const references = [serial(['a', 'b 409'], TAKEN), serial(['b', 'a 429'], TAKEN)]
    const verdicts = [
      verdict(recorded('race', ['a', 'b'], TAKEN), references, refusal),
      verdict(recorded('race', ['a', 'b'], TAKEN), references),
      verdict(recorded('race', ['a', 'b'], {}), references, refusal),
    ]
    expect(verdicts).toEqual(['pass (response differs)', 'both succeed', 'no serial order'])
  })
})

test('two winners are shown with the serial responses in their order', () => {
  expect(judged(recorded('race', [WON, WON], TAKEN), CLAIMS).anomalies[0]!.differences).toMatchObject([
    { now: '200 "won"', serial: '200 "won", then 200 "lost"' },
  ])
})

test.each<[string, boolean, CallResult, string[]]>([
  ['is known data, as the right one is,', false, call('b', 0), ['0', '1']],
  ['is not known data', true, call('b', 0), ['1']],
  ['is known data, but the right one is not', true, call('b', 0), ['0']],
  ['is a refusal', false, call('b 404'), ['1']],
])('a wrong response that %s needs twins: %s', (_, isUnexplained, response, texts) => {
  const masks = masksWith(texts.map((text) => ({ path: 'response/b', kind: 'data', text })))
  const result = recorded('race', ['a', response], TAKEN)
  const references = [serial(['a'], TAKEN), serial(['a', call('b', 1)], TAKEN)]
  const { anomalies } = judged(result, references, specWith({}, { b: { read: true } }), masks)
  expect(anomalies[0]!.differences).toMatchObject([{ isUnexplained }])
})

test('a write may be refused with any status', () => {
  expect(verdict(recorded('race', [WON, 'a 404'], TAKEN), CLAIMS)).toBe('pass')
})

describe('two successes that remove one row', () => {
  const GONE: Tables = { 'db/codes': remove({ id: 'c1', uses: 1 }) }
  const requests = (...all: ReturnType<typeof sent>[]) => ({ requests: all.flatMap((one) => one.requests) })

  test.each<[string, string, object, unknown, Tables?]>([
    ['send only DELETE', 'pass (double deletion)', requests(sent('DELETE'), sent('DELETE', { code: 'c1' })), 'yes'],
    ['also redeem a code', 'both succeed', requests(sent('DELETE'), sent('POST', { code: 'c1' })), 'yes'],
    ['return a count that equals a number in it', 'pass (double deletion)', sent('POST'), { removed: 1 }],
    ['present nothing', 'pass (double deletion)', sent('POST'), 'yes'],
    ['in fact change nothing', 'both succeed', sent('DELETE'), undefined, {}],
  ])('and %s: %s', (_, expected, request, body, tables = GONE) => {
    const references = [serial([call('a', body)], tables, request), serial([call('a', body), 'a 404'], tables)]
    expect(verdict(recorded('race', [call('a', body), call('a', body)], tables), references)).toBe(expected)
  })

  test.each([
    ['a', 'b'],
    ['b', 'a'],
  ])('fail in the order %s, %s if only one is a deletion', (first, second) => {
    const references = [serial(['a'], GONE, sent('DELETE')), serial(['b'], TAKEN), serial(['a', 'b 404'], GONE)]
    expect(verdict(recorded('race', [first, second], GONE), references)).toBe('both succeed')
  })
})
