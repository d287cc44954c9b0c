import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { KeyUse } from '../../../service-checks/search/data/masks.ts'
import type { Spec } from '../../../service-checks/search/data/spec.ts'
import { isBookkeeping, usesOfRoute } from '../../../service-checks/search/data/table-use.ts'
import type { MockStep, TrialResult } from '../../../service-checks/search/data/trial.ts'
import { SeverityRules } from '../../../service-checks/search/explain/severity.ts'
import { SideEffects } from '../../../service-checks/search/explain/side-effects.ts'
import { judge } from '../../../service-checks/search/judge/judge.ts'
import { SerialRuns } from '../../../service-checks/search/judge/serial-runs.ts'
import { excusesOf } from '../../../service-checks/search/learn/excuses.ts'
import { ageText } from '../../../stores/databases/data/ageing.ts'
import {
  cached,
  call,
  changesOf,
  exchange,
  HOUR,
  insert,
  iso,
  masksWith,
  MINUTE,
  NOW,
  profileOf,
  randomAt,
  recorded,
  serial,
  specWith,
  type Tables,
  update,
} from './support/records.ts'
import { verdict } from './support/verdicts.ts'

const SOLD: Tables = { 'db/stock': update({ n: 10 }, { n: 9 }) }
const laterCall = (text: string, tables: Tables) => ({ later: { call: call(text), changes: changesOf(tables) } })

describe('a key that expires, beside a row', () => {
  const withKey = (value: unknown, lifetimeMs = HOUR): Tables =>
    value === undefined ? SOLD : { ...SOLD, 'cache/k': cached('k', value, lifetimeMs) }

  test.each<[KeyUse, 'race' | 'lose', string[], number | undefined, string]>([
    ['counter', 'race', ['a', 'a'], 1, 'no serial order'],
    ['counter', 'race', ['a', 'a'], 2, 'pass'],
    ['counter', 'lose', ['a'], 1, 'lost'],
    ['counter', 'lose', ['a 500'], 1, 'pass'],
    ['rate limit', 'race', ['a', 'a'], 1, 'no serial order'],
    ['rate limit', 'lose', ['a'], 1, 'pass'],
    ['credential', 'lose', ['a'], undefined, 'lost'],
    ['cache', 'lose', ['a'], undefined, 'pass'],
    ['cache', 'lose', ['a'], 1, 'lost'],
  ])('as a %s, in a %s of %j that leaves %s instead of 2: %s', (use, kind, calls, value, expected) => {
    const masks = masksWith([], { expiring: [{ table: 'cache/k', use, lifetimeMs: HOUR }] })
    const references = [
      serial(
        calls.map(() => 'a'),
        withKey(2),
      ),
    ]
    expect(verdict(recorded(kind, calls, withKey(value)), references, specWith(), masks)).toBe(expected)
  })

  test.each([
    [HOUR, 'pass'],
    [HOUR + 1, 'lost'],
  ])('that was not deleted and lives for %i ms: %s', (lifetimeMs, expected) => {
    const key = cached('k', 'old', lifetimeMs)
    const cleared = serial(['a'], { ...SOLD, 'cache/k': { ...key, removed: key.added, added: [] } })
    expect(verdict(recorded('lose', ['a'], SOLD), [cleared])).toBe(expected)
  })

  test.each([
    [['commit k', 'commit stock'], 1, 'rate limit'],
    [['commit k', 'commit stock'], 30, undefined],
    [['commit stock', 'read k', 'commit k'], 1, 'counter'],
    [['commit stock', 'commit k'], 1, undefined],
  ])('that the steps %j change by %i is used as: %s', (texts, amount, use) => {
    const steps = texts.flatMap((text) => exchange(text, { to: text.endsWith(' k') ? 'cache' : 'db' }))
    const profile = profileOf([serial(['a'], withKey(amount), { steps })])
    expect(excusesOf(profile, [], [serial(['a', 'a'], withKey(2 * amount))]).expiring?.[0]?.use).toBe(use)
  })

  test.each([
    ['kqzwxv', 'credential'],
    ['others', undefined],
  ])('with a random value, if the response has %s, is used as: %s', (token, use) => {
    const profile = profileOf([serial([call('a', { token })], withKey('kqzwxv'))])
    expect(excusesOf(profile, ['cache/k.value', 'response/a.token'].map(randomAt), []).expiring?.[0]?.use).toBe(use)
  })
})

describe('a lease that a failed call leaves in a row', () => {
  const job = (after: Record<string, unknown>): Tables => ({
    'db/jobs': update({ state: 'open', leased: null }, after),
  })
  const LEASED = job({ leased: iso(NOW) })
  const DONE = job({ state: 'done' })

  test.each([
    ['is taken over by the next call', LEASED, laterCall('a', DONE), 'pass'],
    ['keeps the next call out', LEASED, laterCall('a 409', LEASED), 'half done'],
    ['has no time', job({ leased: true }), laterCall('a', DONE), 'half done'],
    ['comes with a part of the work', job({ leased: iso(NOW), state: 'half' }), laterCall('a', DONE), 'half done'],
  ])('and that %s', (_, tables, later, expected) => {
    const masks = masksWith([{ kind: 'time', path: 'db/jobs.leased' }])
    expect(verdict(recorded('lose', ['a 500'], tables, later), [serial(['a'], DONE)], specWith(), masks)).toBe(expected)
  })

  const ageing = { fromMs: NOW, untilMs: NOW + MINUTE, byMs: MINUTE }

  test.each([
    ['"2023-11-14 23:13:25.5+01"', '"2023-11-14 23:12:25.5+01"'],
    [`${NOW},${NOW / 1000}`, `${NOW - MINUTE},${NOW / 1000 - 60}`],
    ['2023-11-15T22:13:25Z 0000000007', '2023-11-15T22:13:25Z 0000000007'],
  ])('ages from %s to %s', (text, aged) => {
    expect(ageText(text, ageing)).toBe(aged)
  })

  test('keeps the length of any text as it ages', async () => {
    const part = fc.oneof(fc.string(), fc.constantFrom(iso(NOW), '0000-99-99 99:99:99', String(NOW)))
    await fc.assert(
      fc.property(fc.array(part), (parts) => ageText(parts.join(''), ageing).length === parts.join('').length),
    )
  })
})

function grade(result: TrialResult, single: TrialResult, options: Partial<Spec> = {}) {
  const spec = { ...specWith(), ...options }
  const masks = masksWith([{ kind: 'time', path: 'db/users.seen' }])
  const runs = new SerialRuns(spec, masks, [serial([]), single])
  const unread = new SideEffects(profileOf([single], {}, spec), runs, []).unread()
  const [anomaly] = new SeverityRules(runs, masks, unread).grade(judge(result, runs)).anomalies
  return anomaly === undefined ? 'pass' : (anomaly.warning?.[0]!.kind ?? anomaly.symptom.kind)
}

describe('a write before the work of a failed call', () => {
  const steps = [
    ...exchange('commit users', { key: 'UPDATE users SET seen = $1, credits = $2' }),
    ...exchange('commit stock', { key: 'UPDATE stock SET n = 9' }),
  ]
  const user = (credits: number): Tables => ({
    'db/users': update({ seen: null, credits: 5 }, { seen: iso(NOW), credits }),
  })
  const shared = { tableUses: usesOfRoute('b', true, steps) }

  test.each<[string, number, string, Partial<Spec>, string]>([
    ['is a time that other routes set too', 5, 'a', shared, 'pass'],
    ['may turn out to be shared', 5, 'a', { tableUses: 'later' }, 'bookkeeping'],
    ['is made by this route alone', 5, 'a', {}, 'half done'],
    ['takes a credit', 4, 'a', shared, 'half done'],
    ['makes the next call fail', 5, 'a 401', shared, 'half done'],
    ['is listed in strict', 5, 'a', { ...shared, strict: ['users'] }, 'half done'],
  ])('that %s', (_, credits, next, options, expected) => {
    const whole = { ...user(credits), ...SOLD }
    const result = recorded('lose', ['a 500'], user(credits), laterCall(next, next === 'a' ? whole : user(credits)))
    expect(grade(result, serial(['a'], whole, { steps }), options)).toBe(expected)
  })

  test.each([
    [2, true, false],
    [3, true, true],
    [3, false, false],
  ])('in %i of ten writing routes, as a stamp: %s, is bookkeeping: %s', (count, isStamp, expected) => {
    const uses = Array.from({ length: 10 }, (_, index) =>
      usesOfRoute(`r${index}`, false, index < count ? steps : steps.slice(2)),
    )
    expect(isBookkeeping({ table: 'db/users', column: 'seen', isStamp }, uses.flat())).toBe(expected)
  })
})

test.each<[string, MockStep['effect'], string, Tables, number, string, Partial<Spec>?]>([
  ['a charge without its order', 'evident', 'a 500', {}, 1, 'half done'],
  ['an ignored charge without its order', 'evident', 'a 500', {}, 1, 'pass', { ignore: ['mocks/charge'] }],
  ['an unknown call before a failure', 'possible', 'a 500', {}, 1, 'mock'],
  ['such a call in strict', 'possible', 'a 500', {}, 1, 'half done', { strict: ['mocks'] }],
  ['a lookup before a failure', 'none', 'a 500', {}, 1, 'pass'],
  ['a repeated charge', 'evident', 'a', SOLD, 2, 'repeated'],
  ['a call that the service does without', 'evident', 'a', SOLD, 0, 'mock'],
  ['a call that the service fails without', 'evident', 'a 500', SOLD, 0, 'half done'],
])('with a mock, %s', (...[, effect, answer, tables, calls, expected, options]) => {
  const step = { id: 'mock 0', table: 'mocks/charge', canFail: true, effect }
  const trial = { target: { step: calls === 0 ? step.id : 'insert', occurrence: 0 } }
  const result = recorded('lose', [answer], tables, { trial, mockSteps: Array.from({ length: calls }, () => step) })
  expect(grade(result, serial(['a'], SOLD, { mockSteps: [step] }), options)).toBe(expected)
})

test.each([
  ['bank', 'pass'],
  ['db', 'half done'],
])('a reversal without its charge, after a fault at %s: %s', (service, expected) => {
  const spec = specWith({ compensations: { 'bank/POST /charges': 'bank/POST /reversals' } })
  const hit = { step: '', service, isAfterResponse: false }
  const result = recorded('lose', ['a 500'], { 'bank/POST /reversals': insert({}) }, { hit })
  expect(verdict(result, [serial(['a'], { 'bank/POST /charges': insert({}) })], spec)).toBe(expected)
})
