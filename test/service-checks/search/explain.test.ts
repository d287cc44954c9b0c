import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { violationOf } from '../../../service-checks/reports/operations/finding.ts'
import { applyEdit, argumentsOf, otherValue } from '../../../service-checks/search/data/arguments.ts'
import type { Origin } from '../../../service-checks/search/data/masks.ts'
import type { TrialResult } from '../../../service-checks/search/data/trial.ts'
import { decoded, tokensOf } from '../../../service-checks/search/data/values.ts'
import { findingOf } from '../../../service-checks/search/explain/finding.ts'
import { groupByCause } from '../../../service-checks/search/explain/groups.ts'
import { Adviser } from '../../../service-checks/search/explain/hints.ts'
import { acceptingEntry, knownEntriesFor } from '../../../service-checks/search/explain/known.ts'
import { isProbablyRepaired, missedSteps } from '../../../service-checks/search/explain/result.ts'
import { judge } from '../../../service-checks/search/judge/judge.ts'
import { SerialRuns } from '../../../service-checks/search/judge/serial-runs.ts'
import { resetCheckOf } from '../../../service-checks/search/learn/reset-check.ts'
import { sortCalls } from '../../../service-checks/search/run/fake-effects.ts'
import {
  call,
  exchange,
  insert,
  masksWith,
  NOW,
  profileOf,
  recorded,
  remove,
  sent,
  serial,
  specWith,
  stepsOf,
  type Tables,
  update,
} from './support/records.ts'

const hitAt = (service: string) => ({ hit: { step: 'x', service, isAfterResponse: false } })
const STOCK: Tables = { 'db/stock': update({ n: 100 }, { n: 40 }) }

function anomalyOf(result: TrialResult, references: TrialResult[]) {
  return judge(result, new SerialRuns(specWith(), masksWith(), [serial([]), ...references])).anomalies[0]!
}

describe('an offered option', () => {
  function adviceFor(result: TrialResult, references: TrialResult[], origins: Origin[] = [], idle = serial([])) {
    const profile = profileOf(
      references.filter(({ calls }) => calls.length === 1),
      { idle },
    )
    const runs = new SerialRuns(profile.spec, masksWith(origins), [idle, ...references])
    const { anomalies } = judge(result, runs)
    const { hints, isPossiblyHarmless } = new Adviser(profile, runs, masksWith(origins), anomalies).adviceFor(
      anomalies[0]!,
    )
    return [...hints.map((hint) => Object.values(hint).join(' ')), ...(isPossiblyHarmless ? ['harmless'] : [])]
  }
  const log = { 'db/log': insert({ what: 'sold' }) }

  test('ignores a log that the service itself does without', () => {
    expect(adviceFor(recorded('lose', ['a'], STOCK), [serial(['a'], { ...STOCK, ...log })])).toEqual([
      'ignore db/log best effort',
      'harmless',
    ])
  })

  test.each<[string, TrialResult, TrialResult]>([
    ['rows that a retry has skipped', recorded('lose', ['a 500', 'a'], STOCK), serial(['a'], { ...STOCK, ...log })],
    ['the only effect', recorded('lose', ['a']), serial(['a'], log)],
    ['rows without which the call fails', recorded('lose', ['a 500'], STOCK), serial(['a'], { ...STOCK, ...log })],
    [
      'rows that are read',
      recorded('lose', ['a'], STOCK),
      serial(['a'], { ...STOCK, ...log }, { steps: stepsOf('read log') }),
    ],
    ['a ledger', recorded('lose', ['a'], STOCK), serial(['a'], { ...STOCK, 'db/log': insert({ amount: -60 }) })],
    [
      'an amount from the request',
      recorded('lose', ['a'], STOCK),
      serial(['a'], { ...STOCK, 'db/log': insert({ amount: 5 }) }, sent('POST', { amount: 5 })),
    ],
    [
      'a charge',
      recorded('lose', ['a'], STOCK),
      serial(['a'], { ...STOCK, 'bank/POST /charges': insert({ amount: 5 }) }),
    ],
    [
      'a password',
      recorded('kill', ['a 500'], { 'db/sessions': remove({ id: 1 }) }),
      serial(['a'], { 'db/sessions': remove({ id: 1 }), 'db/users': update({ hash: 'x' }, { hash: 'y' }) }),
    ],
  ])('never ignores %s', (_, result, single) => {
    expect(adviceFor(result, [single])).toEqual([])
  })

  test('never ignores a mail with a generated code', () => {
    const single = serial(['a'], { ...STOCK, 'bank/mails': insert({ text: 'kqz' }) })
    const code: Origin = { path: 'bank/mails.text', kind: 'opaque', source: 'random', after: '', before: '' }
    const advice = [[], [code]].map((origins) => adviceFor(recorded('lose', ['a'], STOCK), [single], origins))
    expect(advice).toEqual([['ignore bank/mails best effort'], []])
  })

  test('ignores the time that a failed call has touched, and not the effect that is missing', () => {
    const touch = { 'db/sessions': update({ seen: null }, { seen: NOW }) }
    const references = [serial(['a'], { ...STOCK, ...touch }), serial(['a', 'a'], { ...STOCK, ...touch })]
    expect(
      adviceFor(recorded('kill', ['a 500'], touch), references, [{ path: 'db/sessions.seen', kind: 'time' }]),
    ).toEqual(['ignore db/sessions.seen touch', 'harmless'])
  })

  test('allows the duplicates and the attempts of an outbox', () => {
    const state = (attempts: number): Tables => ({
      'db/outbox': insert({ attempts }),
      'bank/POST /events': insert(...Array.from({ length: attempts }, () => ({}))),
    })
    const polling = serial([], {}, { steps: stepsOf('read outbox') })
    expect(adviceFor(recorded('lose', ['a'], state(2)), [serial(['a'], state(1))], [], polling)).toEqual([
      'ignore db/outbox.attempts attempt counter',
      'atLeastOnce bank/POST /events',
    ])
  })

  test('does not allow the duplicates that a missing lock causes', () => {
    expect(
      adviceFor(recorded('race', ['a', 'a'], { 'db/t': insert({}, {}) }), [
        serial(['a'], { 'db/t': insert({}) }),
        serial(['a', 'a'], { 'db/t': insert({}) }),
      ]),
    ).toEqual([])
  })

  test('declares a failure state only if the service has reacted to the failure', () => {
    const order = (status: string): Tables => ({ 'db/orders': insert({ status }) })
    const advice = (hasLateWrites: boolean) =>
      adviceFor(recorded('kill', ['a 500'], order('failed'), { hasLateWrites }), [serial(['a'], order('paid'))])
    expect([advice(true), advice(false)]).toEqual([['failureStates db/orders.status failed'], []])
  })
})

describe('an entry of known', () => {
  const once = [serial(['a'], { ...STOCK, 'db/log': insert({}), 'db/mail': insert({}) })]
  const first = anomalyOf(recorded('lose', ['a 500'], { ...STOCK, 'db/log': insert({}) }, hitAt('bank')), once)
  const crash = (shape: string, line: number) =>
    anomalyOf(
      recorded(
        'lose',
        ['a 500'],
        {},
        { crashes: [{ service: 'api', message: shape, shape, frame: `api.mjs:${line}:1` }] },
      ),
      once,
    )
  const accepts = (known: (string | RegExp)[], anomaly = first) =>
    acceptingEntry(specWith({ known }), anomaly) !== undefined

  test.each([
    ['db/mail.subject', true, true],
    ['db/mail.subject', false, false],
    ['db/mailboxes.subject', true, false],
  ])('for %s, with acceptsByTable %s, accepts a row of db/mail: %s', (path, acceptsByTable, isAccepted) => {
    const spec = { ...specWith({ known: [`half done: a (loss at bank) in ${path}`] }), acceptsByTable }
    expect(acceptingEntry(spec, first) !== undefined).toBe(isAccepted)
  })

  test('that a report offers accepts its finding, and not another bug in the operation', () => {
    const entries = knownEntriesFor(specWith(), [first])
    expect(entries).toEqual(['half done: a (loss at bank) in db/mail'])
    const others = [
      recorded('lose', ['a 500'], STOCK, hitAt('bank')),
      recorded('lose', ['a 500'], first.result.changes.tables, hitAt('db')),
      recorded('kill', ['a 500'], first.result.changes.tables),
    ]
    expect(
      [first, ...others.map((result) => anomalyOf(result, once))].map((anomaly) => accepts(entries, anomaly)),
    ).toEqual([true, false, false, false])
  })

  test('for a crash survives a moved line, and does not accept another error', () => {
    const entries = knownEntriesFor(specWith(), [crash('metrics failed', 19)])
    expect([accepts(entries, crash('metrics failed', 25)), accepts(entries, crash('out of range', 19))]).toEqual([
      true,
      false,
    ])
  })

  test('accepts its symptom only under the kind of fault that it needed', () => {
    const { result } = first
    const trials = [
      { kind: 'lose' },
      { kind: 'lose', status: 502 },
      { kind: 'stall' },
      { kind: 'kill' },
      { kind: 'lag' },
      { kind: 'delay' },
    ] as const
    for (const found of [first, crash('metrics failed', 19)]) {
      const anomalies = trials.map((trial) => ({
        ...found,
        result: { ...result, trial: { ...result.trial, ...trial } },
      }))
      for (const accepted of anomalies) {
        const entries = knownEntriesFor(specWith(), [accepted])
        expect(anomalies.filter((anomaly) => accepts(entries, anomaly))).toEqual([accepted])
      }
    }
  })

  test('may be an id or a pattern for it, as before', () => {
    expect([['half done: a'], [/^half done: a$/], [/loss/], ['half done: b']].map((known) => accepts(known))).toEqual([
      true,
      true,
      false,
      false,
    ])
    expect(accepts(['crash: api at api.mjs:19'], crash('x', 19))).toBe(true)
  })
})

test('a race with a worker heads its finding, although two calls show it too', () => {
  const sold = (n: number): Tables => ({ 'db/stock': update({ n: 100 }, { n }) })
  const references = [serial(['a'], sold(99)), serial(['a', 'a'], sold(98))]
  const [twice, once] = [recorded('race', ['a', 'a'], STOCK), recorded('delay', ['a'], STOCK)]
  const anomalies = [twice, once].map((result) => anomalyOf(result, references))
  const adviser = { adviceFor: () => ({ hints: [], isPossiblyHarmless: false }), damageOf: () => 'data' as const }
  const groups = groupByCause(specWith(), adviser, anomalies)
  expect(groups.map((group) => group.map(({ symptom }) => symptom.kind))).toEqual([
    ['depends on schedule', 'no serial order'],
  ])
})

test('a finding shows no credential, in its text or its data', () => {
  const user = {
    'db/users': update({ password_hash: 'old-hash' }, { password_hash: 'new-hash' }),
    'db/keys': insert({ api_token: 'new-token' }),
  }
  const shown = JSON.stringify(
    violationOf(
      findingOf(specWith(), anomalyOf(recorded('kill', ['a 500'], STOCK), [serial(['a'], { ...STOCK, ...user })])),
    ),
  )
  expect(shown).toContain('users.password_hash')
  expect(shown).not.toMatch(/old-hash|new-hash|new-token/)
})

describe('there is no verdict', () => {
  const profile = profileOf([serial(['a'], STOCK)])
  const aimed = { trial: { target: { step: 'x', occurrence: 0 } } }

  test('if more than a fifth of the trials miss their step', () => {
    const trials = (hits: number) => [
      recorded('lose', ['a'], {}, aimed),
      ...Array.from({ length: hits }, () => recorded('lose', ['a'], {}, { ...aimed, ...hitAt('db') })),
    ]
    expect([missedSteps(profile, trials(4)), missedSteps(profile, trials(3))]).toMatchObject([
      [],
      [{ kind: 'steps missed', missed: 1, trials: 4 }],
    ])
  })

  test('if a race vanishes, unless it has a step and background work could have repaired it', () => {
    const race = (more = {}) =>
      anomalyOf(recorded('race', ['a', 'a'], {}, more), [serial(['a'], STOCK), serial(['a', 'a'], STOCK)])
    const polled = profileOf(profile.singles.slice(), { idle: serial([], {}, { steps: stepsOf('read stock') }) })
    expect([
      isProbablyRepaired(profile, [race(aimed)]),
      isProbablyRepaired(polled, [race()]),
      isProbablyRepaired(polled, [race(aimed)]),
    ]).toEqual([false, false, true])
  })
})

describe('after a reset, a call', () => {
  const steps = stepsOf('read settings', 'read stock', 'commit stock')
  const check = resetCheckOf(profileOf([serial([call('a', 1)], STOCK, { steps })]), masksWith())

  test.each<[string, boolean, TrialResult]>([
    ['is as in a new world', true, serial([call('a', 1)], STOCK, { steps })],
    ['has cached what never changes', true, serial([call('a', 1)], STOCK, { steps: steps.slice(2) })],
    ['has cached what an operation changes', false, serial([call('a', 1)], STOCK, { steps: steps.slice(4) })],
    ['is refused', false, serial([call('a 409', 1)], STOCK, { steps })],
    ['has another response', false, serial([call('a', 2)], STOCK, { steps })],
    ['has another effect', false, serial([call('a', 1)], {}, { steps })],
  ])('that %s passes: %s', (_, expected, result) => {
    expect(check.passes(result)).toBe(expected)
  })

  test('that must read again what setup had cached shows that a restart is not enough', () => {
    const after = (id: string) =>
      check.passesAfterRestart(serial([call('a', 1)], STOCK, { steps: [...steps, ...exchange(id, { id: 'extra' })] }))
    expect([after('read users'), after('read stock')]).toEqual([true, false])
  })
})

describe('two calls to a fake', () => {
  const request = (path: string, body: object = {}, headers = {}, method = 'POST', status = 200) => ({
    from: 'api',
    to: 'bank',
    method,
    path,
    headers,
    body: JSON.stringify(body),
    status,
  })

  test.each<[string, number, ReturnType<typeof request>]>([
    ['without a key', 2, request('/x', { id: 1 })],
    ['with a tracing id', 2, request('/x', { requestId: 'k' }, { 'x-request-id': 'k' })],
    ['with an empty key', 2, request('/x', { idempotencyKey: '' })],
    ['with Idempotency-Key', 1, request('/x', {}, { 'idempotency-key': 'k' })],
    ['with webhook-id', 1, request('/x', {}, { 'webhook-id': 'k' })],
    ['with MessageDeduplicationId', 1, request('/', { Entries: [{ MessageDeduplicationId: 'k' }] })],
    ['with ClientRequestToken', 1, request('/', { ClientRequestToken: 'k' })],
    ['with ?requestId', 1, request('/x?requestId=k')],
    ["with the test's own key", 1, request('/x', {}, { 'x-order-ref': 'k' })],
    ['that read', 0, request('/x', {}, {}, 'GET')],
    ['that are refused', 0, request('/x', {}, {}, 'POST', 402)],
    ['that fail', 2, request('/x', {}, {}, 'POST', 500)],
  ])('%s have %d effects', (_, count, one) => {
    expect(sortCalls([one, one], ['X-Order-Ref']).effects).toHaveLength(count)
  })

  test('with different keys both count', () => {
    expect(
      sortCalls(
        ['k', 'l'].map((key) => request('/x', {}, { 'idempotency-key': key })),
        [],
      ).effects,
    ).toHaveLength(2)
  })

  test('that PUT one resource leave the last body', () => {
    const puts = [
      request('/n/1', { n: 20 }, {}, 'PUT'),
      request('/n/2', { n: 5 }, {}, 'PUT'),
      request('/n/1', { n: 10 }, {}, 'PUT'),
    ]
    expect(sortCalls(puts, []).effects.map(({ row }) => row['body'])).toEqual([{ n: 10 }, { n: 5 }])
  })
})

describe('a derived argument', () => {
  test.each([
    [1, 2],
    [true, false],
    ['PT', 'PU'],
    ['009', '010'],
    ['liz@x.test', 'lia@x.test'],
    ['2020-02-29T10:00:00Z', '2020-03-01T10:00:00Z'],
    ['', 'x'],
  ])('for %j is %j', (given, expected) => {
    expect(otherValue(given)).toBe(expected)
  })

  test('can be in the path, the query or a form', () => {
    const given = argumentsOf('/lists/7?at=1', 'application/x-www-form-urlencoded', 'a=x&b=y')
    const edit = {
      change: [
        ['path', '2'],
        ['query', 'at'],
        ['body', 'none'],
      ],
      remove: [['body', 'a']],
      add: { field: ['body', 'c'], value: 'z' },
    }
    expect(applyEdit(given, edit)).toEqual({ path: ['', 'lists', '8'], query: { at: '2' }, body: { b: 'y', c: 'z' } })
  })
})

test('any text can be split, decoded and changed', async () => {
  const texts = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.json(),
    fc.base64String().map((text) => `eyJ${text}`),
  )
  await fc.assert(
    fc.property(texts, (text) => {
      expect(tokensOf(text).join('')).toBe(text)
      expect(decoded(text)).not.toBeUndefined()
      expect(otherValue(text)).not.toBe(text)
    }),
  )
})

test('a time of day is masked as a whole, and other numbers between colons one by one', () => {
  expect(tokensOf('Thu, 31 Dec 2026 12:38:59 GMT')).toContain('12:38:59')
  expect(tokensOf('12:38:590')).toEqual(['12', ':', '38', ':', '590'])
})
