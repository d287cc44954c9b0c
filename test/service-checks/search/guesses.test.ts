import { describe, expect, test } from 'vitest'
import type { TrialResult } from '../../../service-checks/search/data/trial.ts'
import { describeGuess } from '../../../service-checks/search/explain/guesses.ts'
import { findMildFault } from '../../../service-checks/search/explain/mild-faults.ts'
import { missedSteps } from '../../../service-checks/search/explain/result.ts'
import { SeverityRules } from '../../../service-checks/search/explain/severity.ts'
import { chooseSymptom } from '../../../service-checks/search/judge/guesses.ts'
import { SerialRuns } from '../../../service-checks/search/judge/serial-runs.ts'
import { describeReceived, sortCalls } from '../../../service-checks/search/run/fake-effects.ts'
import {
  cached,
  call,
  changesOf,
  insert,
  iso,
  masksWith,
  NOW,
  profileOf,
  recorded,
  remove,
  SECOND,
  serial,
  specWith,
  type Tables,
  update,
} from './support/records.ts'
import { judged } from './support/verdicts.ts'

const PAID: Tables = { 'db/orders': update({ state: 'open' }, { state: 'paid' }) }

function outcomeOf(result: TrialResult, references: TrialResult[], options = {}, masks = masksWith()): string {
  const { anomalies, guessed = [] } = judged(result, references, specWith(options), masks)
  return [...anomalies.map(({ symptom }) => symptom.kind), ...guessed.map(({ rule }) => `guess: ${rule}`)].join()
}

describe.each(['reading call', 'overwriting call', 'idempotency key', 'mail key', 'mock lookup'] as const)(
  'a %s',
  (reason) => {
    const made = (length: number) => ({
      changes: changesOf(PAID, { uncountedCalls: Array.from({ length }, () => ({ table: 'bank/send', reason })) }),
    })

    test.each([
      [1, {}, ''],
      [2, {}, `guess: ${reason}`],
      [2, { strict: ['bank'] }, `guess: ${reason}`],
      [2, { strict: ['bank/send.(calls)'] }, 'no serial order'],
      [2, { ignore: ['bank/send.(calls)'] }, ''],
      [2, { atLeastOnce: ['bank/send'] }, ''],
    ])('that a race makes %i times, with %j: %s', (count, options, expected) => {
      const references = [serial(['a', 'a'], PAID, made(1))]
      expect(outcomeOf(recorded('race', ['a', 'a'], PAID, made(count)), references, options)).toBe(expected)
    })
  },
)

describe('a GET to a provider', () => {
  const made = (length: number, tables: Tables) => {
    const uncountedCalls = Array.from({ length }, () => ({ table: 'bank/send', reason: 'reading call' as const }))
    return { changes: changesOf(tables, { uncountedCalls }) }
  }
  const references = [serial(['a'], PAID, made(1, PAID))]

  test.each([
    [0, {}, 'guess: reading call'],
    [0, { atLeastOnce: ['bank/send'] }, 'guess: reading call'],
    [0, { strict: ['bank/send.(calls)'] }, 'lost'],
    [2, { strict: ['bank/send.(calls)'] }, 'repeated'],
  ])('that a successful call makes %i times after a fault, with %j: %s', (count, options, expected) => {
    expect(outcomeOf(recorded('lose', ['a'], PAID, made(count, PAID)), references, options)).toBe(expected)
  })

  test('is what remains of a failed call, if strict names it', () => {
    const spec = specWith({ strict: ['bank/send.(calls)'] })
    const { anomalies } = judged(recorded('lose', ['a 500'], {}, made(1, {})), references, spec)
    expect(anomalies).toMatchObject([{ symptom: { kind: 'half done' }, remains: [{ table: 'bank/send', now: '1' }] }])
  })
})

test.each([
  ['race', ['a', 'b'], 'no serial order'],
  ['serial', ['a', 'b'], 'depends on order'],
  ['background', ['a'], 'overwritten by background'],
  ['lag', ['a'], 'stale read'],
  ['delay', ['a'], 'depends on schedule'],
  ['delay', ['a 500'], 'half done'],
  ['lose', ['a'], 'lost'],
  ['lose', [], 'lost'],
  ['lose', ['a 500'], 'half done'],
  ['retry', ['a 500', 'a'], 'lost'],
] as const)('an overruled guess in a %s trial with the calls %j has the symptom "%s"', (kind, calls, expected) => {
  expect(chooseSymptom(specWith(), recorded(kind, [...calls])).kind).toBe(expected)
})

test.each([
  ['x-idempotency-key', [], 1, [{ table: 'mail/mails', reason: 'mail key' }]],
  ['x-idempotency-key', ['X-Idempotency-Key'], 1, []],
  ['message-id', [], 2, []],
])('two mails with one %s, and the declared keys %j', (header, declared, rowCount, uncounted) => {
  const mail = { from: 'a', to: ['b'], subject: 'Hi', text: '', html: '', headers: { [header]: '7' }, attachments: [] }
  const { tables, uncountedCalls } = describeReceived('mail', [], [mail, mail], declared)
  expect([tables['mail/mails']!.added.length, uncountedCalls]).toEqual([rowCount, uncounted])
})

describe('the order of a list', () => {
  const queues = (left: string, right = left): Tables => ({
    'db/desks': update({ left: [], right: [] }, { left: [...left], right: [...right] }),
  })
  const ORDERS = [serial(['a', 'b'], queues('ab')), serial(['b', 'a'], queues('ba'))]
  const [LEFT, RIGHT] = ['desks.left.(order)', 'desks.right.(order)']

  test.each([
    ['ba', {}, ''],
    ['ab', {}, 'guess: list order,guess: list order'],
    ['ab', { strict: ['desks'] }, 'guess: list order,guess: list order'],
    ['ab', { strict: [LEFT] }, 'guess: list order'],
    ['ab', { strict: [LEFT, RIGHT] }, 'no serial order'],
    ['ba', { strict: [LEFT, RIGHT] }, ''],
    ['ab', { ignore: [LEFT] }, ''],
    ['a', { ignore: [LEFT] }, 'no serial order'],
  ])('that a race leaves as %s beside ba, with %j: %s', (left, options, expected) => {
    expect(outcomeOf(recorded('race', ['a', 'b'], queues(left, 'ba')), ORDERS, options)).toBe(expected)
  })

  test('is shown if a fault loses nothing else', () => {
    const reversed = { 'db/desks': update({ left: [1, 2] }, { left: [2, 1] }) }
    expect(outcomeOf(recorded('lose', ['a']), [serial(['a'], reversed)])).toBe('guess: list order')
  })

  test.each([
    ['db/desks', [], ''],
    ['db/desks.left', [], ''],
    ['db/desks.right', [], 'guess: list order'],
    ['db/desks.left', ['desks.left'], 'guess: list order'],
  ])('beside an idle system that keeps changing %s, with %j strict: %s', (path, strict, expected) => {
    const reversed = { 'db/desks': update({ left: [1, 2] }, { left: [2, 1] }) }
    const masks = masksWith([], { paths: [{ path, reason: 'idle' }] })
    expect(outcomeOf(recorded('lose', ['a']), [serial(['a'], reversed)], { strict }, masks)).toBe(expected)
  })

  test('is an error with strict, even in a log', () => {
    const logged = (...tags: string[]): Tables => ({ ...PAID, 'db/log': insert({ tags }) })
    const references = [serial([]), serial(['a'], logged('x', 'y'))]
    const spec = specWith({ strict: ['log.tags.(order)'] })
    const unread = { logs: [{ table: 'db/log' }], sortKeys: [] }
    const rules = new SeverityRules(new SerialRuns(spec, masksWith(), references), masksWith(), unread)
    const { anomalies } = rules.grade(judged(recorded('lose', ['a'], logged('y', 'x')), references, spec))
    expect(anomalies.map(({ warning }) => warning)).toEqual([undefined])
  })
})

test.each([
  [4, {}, ''],
  [60, {}, 'guess: shifted time'],
  [60, { strict: ['meters.until.(time)'] }, 'lost'],
  [4, { strict: ['meters.until.(time)'] }, ''],
  [60, { ignore: ['meters.until.(time)'] }, ''],
  [600, { ignore: ['meters.until.(time)'] }, 'lost'],
])('a time that a fault shifts by %i s, with %j: %s', (seconds, options, expected) => {
  const until = (ms: number): Tables => ({ 'db/meters': update({ until: null }, { until: iso(ms) }) })
  const masks = masksWith([{ path: 'db/meters.until', kind: 'time' }])
  const result = recorded('lose', ['a'], until(NOW + seconds * SECOND))
  expect(outcomeOf(result, [serial(['a'], until(NOW))], options, masks)).toBe(expected)
})

describe('a job that a call interrupts', () => {
  const BILLED = { ...PAID, 'db/bills': insert({ cents: 500 }) }

  test.each([
    ['adds its row', {}, '', BILLED],
    ['omits its row', {}, 'guess: interrupted job', PAID],
    ['omits its row', { strict: ['bills'] }, 'guess: interrupted job', PAID],
    ['omits its row', { strict: ['bills.(job)'] }, 'overwritten by background', PAID],
    ['omits its row', { ignore: ['bills.(job)'] }, '', PAID],
    ['leaves a key that expires', {}, 'guess: expires', { ...BILLED, 'cache/lock': cached('lock', '1') }],
  ])('and that %s, with %j: %s', (_, options, expected, tables) => {
    expect(outcomeOf(recorded('background', ['a'], tables), [serial(['a'], BILLED)], options)).toBe(expected)
  })
})

test.each([
  [{ error: 'down' }, 'guess: error body'],
  [{ ok: false }, 'guess: error body'],
  [{ ok: true }, 'lost'],
  [{}, 'lost'],
])('a 200 with %j and no effect: %s', (body, expected) => {
  expect(outcomeOf(recorded('lose', [call('a', body)]), [serial([call('a', { ok: true })], PAID)])).toBe(expected)
})

test.each([
  [201, 'same response'],
  [200, 'guess: response differs'],
])('two callers who get one number with status %i: %s', (status, expected) => {
  const got = (number: number) => call(`a ${status}`, { number })
  const at = (last: number): Tables => ({ 'db/series': update({ last: 40 }, { last }) })
  const references = [serial([got(41)], at(41)), serial([got(41), got(42)], at(42))]
  expect(outcomeOf(recorded('race', [got(42), got(42)], at(42)), references)).toBe(expected)
})

describe('two equal responses with status 201 are only a guess', () => {
  test.each([
    ['if they show records', { items: [] }, (calls: number) => ({ last: 40 + calls })],
    ['if the counter takes larger steps', {}, (calls: number) => ({ last: 40 + 5 * calls })],
    ['if other data changes too', {}, (calls: number) => ({ last: 40 + calls, label: `call ${calls}` })],
  ])('%s', (_, rest, rowAfter) => {
    const got = (number: number) => call('a 201', { number, ...rest })
    const after = (calls: number): Tables => ({ 'db/series': update({ last: 40, label: '' }, rowAfter(calls)) })
    const references = [serial([got(41)], after(1)), serial([got(41), got(42)], after(2))]
    expect(outcomeOf(recorded('race', [got(42), got(42)], after(2)), references)).toBe('guess: response differs')
  })
})

test('two different responses are not two winners, although a counter has advanced', () => {
  const got = (number: number) => call('a 201', { number })
  const at = (last: number): Tables => ({ 'db/series': update({ last: 40 }, { last }) })
  const references = [serial([got(41)], at(41)), serial([got(41), got(42)], at(42))]
  expect(outcomeOf(recorded('race', [got(42), got(43)], at(42)), references)).toBe('guess: response differs')
})

test.each([
  [403, 'both succeed'],
  [404, 'guess: double deletion'],
])('two POSTs that remove the row in their path, where a second gets %i: %s', (status, expected) => {
  const gone = { 'db/tickets': remove({ id: 48 }) }
  const won = call('a', { ok: true })
  const requests = [{ method: 'POST', arguments: { path: ['', 'tickets', '48'], query: {} } }]
  const references = [serial([won], gone, { requests }), serial([won, `a ${status}`], gone)]
  expect(outcomeOf(recorded('race', [won, won], gone), references)).toBe(expected)
})

test.each([
  [{ webhookId: 7 }, {}],
  [{ idempotent: false }, {}],
  [{}, { 'client-token': 'account' }],
])('a call with the body %j and the headers %j has no idempotency key', (body, headers) => {
  const request = {
    from: 'api',
    to: 'bank',
    method: 'POST',
    path: '/events',
    headers,
    body: JSON.stringify(body),
    status: 200,
  }
  expect(sortCalls([request, request], []).effects).toHaveLength(2)
})

describe('a fault is mild', () => {
  function reasonOf(result: TrialResult, whole: Tables) {
    const references = [serial([]), serial(['a'], whole)]
    const runs = new SerialRuns(specWith(), masksWith(), references)
    return findMildFault(judged(result, references).anomalies[0]!, runs)?.[0]!.kind
  }
  const NOTE = { 'db/notes': insert({ order_id: 7 }) }

  test.each<[string, string, Tables, boolean, string?]>([
    ['if a retry repairs it', 'a 500', NOTE, true, 'retry repairs'],
    ['not if the damage stays', 'a 500', NOTE, false],
    ['not after a refusal', 'a 400', NOTE, true],
    ['not with an amount', 'a 500', { 'db/ledger': insert({ cents: 500 }) }, true],
    ['not with a call', 'a 500', { 'bank/POST /ship': insert({}) }, true],
  ])('%s', (_, response, rest, isRepaired, expected = undefined) => {
    const whole = { ...PAID, ...rest }
    const later = { call: call('a'), changes: changesOf(isRepaired ? whole : PAID) }
    expect(reasonOf(recorded('lose', [response], PAID, { later }), whole)).toBe(expected)
  })

  test.each([
    ['api<db COMMIT', 'commit reply'],
    ['api>db SELECT orders', undefined],
  ])('after a false refusal at %s: %s', (step, expected) => {
    expect(reasonOf(recorded('lose', ['a 400'], PAID, { trial: { target: { step, occurrence: 0 } } }), PAID)).toBe(
      expected,
    )
  })
})

test.each([true, false])('one race in ten prevents a pass if its hold has timed out: %s', (hasTimedOut) => {
  const aimed = {
    trial: { target: { step: 's', occurrence: 0 } },
    hit: { step: 's', service: 'db', isAfterResponse: false },
  }
  const race = recorded('race', ['a', 'a'], PAID, aimed)
  const races = [{ ...race, hasTimedOut }, ...Array.from({ length: 9 }, () => race)]
  expect(missedSteps(profileOf([serial(['a'], PAID)]), races)).toHaveLength(Number(hasTimedOut))
})

test.each([
  ['value', '"hunter2"'],
  ['value.password', '"123456"'],
])('a guess leaves out the %s %s', (column, now) => {
  const difference = { table: 'cache/users:*', column, now, serial: '1' }
  const guess = describeGuess(specWith(), recorded('race', ['a', 'a']), { rule: 'expires', difference })
  expect(JSON.stringify(guess)).not.toContain(JSON.parse(now))
})
