import { expect, test } from 'vitest'
import type { CallResult } from '../../../service-checks/search/data/trial.ts'
import { idOf } from '../../../service-checks/search/judge/anomaly.ts'
import { call, insert, masksWith, recorded, serial, specWith, type Tables } from './support/records.ts'
import { judged } from './support/verdicts.ts'

const rows = (count: number): Tables => ({ 'db/seats': insert(...Array.from({ length: count }, () => ({ n: 1 }))) })
const booked = call('a', { seats: 1 })
const REFERENCES = [serial([]), serial([booked], rows(1)), serial([booked, 'a 409'], rows(1))]
const lagging = (calls: CallResult[], tables: Tables) =>
  recorded('lag', calls, tables, { trial: { operations: calls.map(({ operation }) => operation) } })

test.each<[string, boolean, CallResult[], Tables]>([
  ['behaves as usual', true, [booked], rows(1)],
  ['asks its client to try again', true, [call('a 503')], {}],
  ['asks its client to try again after a wrong write', false, [call('a 503')], rows(2)],
  ['fails after its write, with its usual body', false, [call('a 500', booked.body)], rows(1)],
  ['fails after its write', false, [call('a 500')], rows(1)],
  ['is refused', false, [call('a 404')], {}],
  ['returns old data', false, [call('a', { seats: 0 })], rows(1)],
  ['loses its effect', false, [booked], {}],
  ['is refused the second time', true, [booked, call('a 409')], rows(1)],
  ['does not see the first call', false, [booked, booked], rows(2)],
])('under lag, an operation that %s passes: %s', (_name, passes, calls, tables) => {
  const { anomalies } = judged(lagging(calls, tables), REFERENCES)
  expect(anomalies.map(({ symptom }) => symptom.kind)).toEqual(passes ? [] : ['stale read'])
})

test('under lag, a call may return what any of its serial runs returns', () => {
  const late = call('a', { seats: 0 })
  expect(judged(lagging([late], rows(1)), [...REFERENCES, serial([late], rows(1))]).anomalies).toEqual([])
})

test.each<[string, string[], Tables, string[]]>([
  ['seems to come before the first', ['a', 'b'], rows(3), []],
  ['leaves what no order does', ['a', 'b'], rows(4), ['race: b || replica lag']],
  ['fails', ['a', 'b 500'], rows(1), ['race: b || replica lag']],
  ['follows one that fails', ['a 500', 'b'], rows(1), ['race: a || replica lag']],
])('under lag, a second operation that %s (%j)', (_, calls, tables, expected) => {
  const references = [...REFERENCES, serial(['b'], rows(1)), serial(['a', 'b'], rows(2)), serial(['b', 'a'], rows(3))]
  const result = lagging(
    calls.map((text) => call(text)),
    tables,
  )
  expect(judged(result, references).anomalies.map((anomaly) => idOf(specWith(), anomaly))).toEqual(expected)
})

test.each([
  [['0', '1'], false],
  [['1'], true],
  [['0'], true],
])('under lag, if twins have shown %j to be data, an old response may be generated: %s', (texts, isUnexplained) => {
  const masks = masksWith(texts.map((text) => ({ path: 'response/a.seats', kind: 'data', text })))
  const [anomaly] = judged(lagging([call('a', { seats: 0 })], rows(1)), REFERENCES, specWith(), masks).anomalies
  expect(anomaly!.differences).toMatchObject([{ now: '{"seats":0}', serial: '{"seats":1}', isUnexplained }])
})
