import { describe, expect, test } from 'vitest'
import type { CallResult, TrialResult } from '../../../service-checks/search/data/trial.ts'
import { idOf } from '../../../service-checks/search/judge/anomaly.ts'
import {
  cached,
  call,
  changesOf,
  HOUR,
  insert,
  iso,
  keyed,
  masksWith,
  MINUTE,
  NOW,
  recorded,
  remove,
  sent,
  serial,
  specWith,
  type Tables,
  update,
} from './support/records.ts'
import { judged, verdict } from './support/verdicts.ts'

const stock = (n: number): Tables => ({ 'db/stock': update({ n: 10 }, { n }) })
const sale = (count: number): Tables => ({
  'db/sales': insert(...Array.from({ length: count }, () => ({ item: 'pen' }))),
})
const sold = (count: number): Tables => ({ ...stock(10 - count), ...sale(count) })
/** `a` sells one item each time. */
const REPEATABLE = [serial(['a'], sold(1)), serial(['a', 'a'], sold(2))]
/** `a` sells one item, and then refuses. */
const ONLY_ONCE = [serial(['a'], sold(1)), serial(['a', 'a 409'], sold(1))]

describe('a race', () => {
  test.each<[string, string, string[], Tables, TrialResult[]]>([
    ['ends like a serial order', 'pass', ['a', 'a'], sold(2), REPEATABLE],
    ['loses an update', 'no serial order', ['a', 'a'], { ...stock(9), ...sale(2) }, REPEATABLE],
    ['drops an acknowledged call', 'no serial order', ['a', 'a'], sold(1), REPEATABLE],
    ['refuses one call, which leaves no trace', 'pass', ['a', 'a 409'], sold(1), REPEATABLE],
    ['refuses both calls', 'pass', ['a 409', 'a 409'], {}, REPEATABLE],
    ['refuses a call that takes effect', 'no serial order', ['a', 'a 409'], sold(2), REPEATABLE],
    ['answers 503 to a call that takes effect', 'pass', ['a', 'a 503'], sold(2), REPEATABLE],
    ['answers 503 to a call without an effect', 'pass', ['a', 'a 503'], sold(1), REPEATABLE],
    ['answers 500, which no serial order does', 'server error', ['a', 'a 500'], sold(1), ONLY_ONCE],
    [
      'answers 500, as a serial order does',
      'pass',
      ['a 500', 'a'],
      sold(1),
      [ONLY_ONCE[0]!, serial(['a', 'a 500'], sold(1))],
    ],
    ['refuses the second call', 'pass', ['a 409', 'a'], sold(1), ONLY_ONCE],
    ['acknowledges both calls of what works once', 'both succeed', ['a', 'a'], sold(1), ONLY_ONCE],
    ['runs twice what works once', 'no serial order', ['a', 'a'], sold(2), ONLY_ONCE],
  ])('that %s: %s', (_, expected, calls, tables, references) => {
    expect(verdict(recorded('race', calls, tables), references)).toBe(expected)
  })

  const pair = [
    serial(['a'], stock(1)),
    serial(['b'], stock(2)),
    serial(['a', 'b'], stock(3)),
    serial(['b', 'a 500'], stock(2)),
  ]

  test.each<[string[], number, string]>([
    [['a', 'b'], 3, 'pass'],
    [['b', 'a'], 3, 'pass'],
    [['a', 'b'], 4, 'no serial order'],
    [['a', 'b 409'], 1, 'pass'],
    [['a 409', 'b'], 2, 'pass'],
    [['a 500', 'b'], 2, 'pass'],
    [['a', 'b 500'], 1, 'server error'],
  ])('of two operations with the calls %j and the result %d: %s', (calls, n, expected) => {
    expect(verdict(recorded('race', calls, stock(n)), pair)).toBe(expected)
  })

  test('is explained by the nearest serial run that has the same winners', () => {
    const [anomaly] = judged(recorded('race', ['b', 'a'], stock(2)), pair).anomalies
    expect(anomaly).toMatchObject({
      serial: pair[2],
      differences: [{ table: 'db/stock', column: 'n', row: 'id 1', before: '10', now: '2', serial: '3' }],
    })
    expect(idOf(specWith(), anomaly!)).toBe('race: a || b')
  })

  test('shows the earlier value of what `observe` returns', () => {
    const seats = (n: number): Tables => ({ observe: insert({ n }) })
    const references = [serial([], seats(10)), serial(['a'], seats(9)), serial(['a', 'a'], seats(8))]
    const before = (n: number) =>
      judged(recorded('race', ['a', 'a'], seats(n)), references).anomalies[0]!.differences[0]!.before
    expect([before(9), before(10)]).toEqual(['10', '10'])
  })

  test.each<[string, string, number, string[], string | undefined]>([
    ['a wrong value for a minute', 'pass', MINUTE, ['a', 'a'], '1'],
    ['a wrong value for an hour', 'pass', HOUR, ['a', 'a'], '1'],
    ['a wrong value for a day', 'no serial order', 24 * HOUR, ['a', 'a'], '1'],
    ['the right value for a day', 'pass', 24 * HOUR, ['a', 'a'], '2'],
    ['no key', 'pass', 24 * HOUR, ['a', 'a'], undefined],
    ['a count of a failed call', 'pass', 24 * HOUR, ['a', 'a 503'], '3'],
  ])('that leaves %s in an expiring key: %s', (_, expected, lifetimeMs, calls, value) => {
    const quota = (count?: string): Tables =>
      count === undefined ? {} : { 'cache/quota': cached('quota', count, lifetimeMs) }
    const references = [serial(['a'], { ...sold(1), ...quota('1') }), serial(['a', 'a'], { ...sold(2), ...quota('2') })]
    expect(verdict(recorded('race', calls, { ...sold(2), ...quota(value) }), references)).toBe(expected)
  })

  test('may leave a long-lived value that one of the orders leaves', () => {
    const price = (value: string): Tables => ({ ...stock(9), 'cache/price': cached('price', value, 24 * HOUR) })
    const references = [
      serial(['a'], stock(9)),
      serial(['b']),
      serial(['a', 'b'], price('12')),
      serial(['b', 'a'], stock(9)),
    ]
    expect(verdict(recorded('race', ['a', 'b'], price('12')), references)).toBe('pass')
    const [stale] = judged(recorded('race', ['a', 'b'], price('10')), references).anomalies
    expect(stale!.differences).toMatchObject([{ column: 'value', now: '"10"', serial: '"12"' }])
  })
})

describe('two calls that both remove a row', () => {
  const gone: Tables = { 'db/codes': remove({ id: 'c1', member: 'm' }) }
  const random = masksWith([{ path: 'response/a.token', kind: 'opaque', source: 'random', after: '', before: '' }])

  test.each<[string, string, object, unknown, Tables?]>([
    ['a DELETE', 'pass (double deletion)', sent('DELETE'), undefined],
    ['a DELETE that returns the row', 'pass (double deletion)', sent('DELETE'), { member: 'm' }],
    ['a logout', 'pass (double deletion)', sent('POST', { all: null, note: '' }), { ok: true }],
    ['a logout with a token and no answer', 'pass (double deletion)', sent('POST', { token: 'c1' }), {}],
    ['a code for a token', 'both succeed', sent('POST'), { token: 'new' }],
    ['a DELETE for a token', 'both succeed', sent('DELETE'), { token: 'new' }],
    ['a code for a cookie', 'both succeed', { ...sent('POST'), setsCookie: true }, undefined],
    ['a code for a yes', 'both succeed', sent('POST', { code: 'c1' }), { valid: true }],
    ['a code in the query for a yes', 'both succeed', sent('GET', undefined, { code: 'c1' }), { valid: true }],
    ['a code for its data', 'both succeed', sent('POST'), { member: 'm' }],
    ['an unknown protocol for the data', 'both succeed', {}, { member: 'm' }],
    ['a token that also changes a password', 'both succeed', sent('DELETE'), undefined, stock(9)],
    ['a token that also adds a row', 'both succeed', sent('DELETE'), undefined, sale(1)],
  ])('as %s: %s', (_, expected, request, body, more) => {
    const tables = { ...gone, ...more }
    const references = [serial([call('a', body)], tables, request), serial([call('a', body), 'a 404'], tables)]
    expect(verdict(recorded('race', [call('a', body), call('a', body)], tables), references, specWith(), random)).toBe(
      expected,
    )
  })

  test('may both return the number of rows that the first has removed', () => {
    const references = [serial([call('a', 1)], gone, sent('DELETE')), serial([call('a', 1), call('a', 0)], gone)]
    expect(verdict(recorded('race', [call('a', 1), call('a', 1)], gone), references)).toBe('pass (response differs)')
  })

  test('fail if the operation removes a field of a row', () => {
    const unset = { 'db/users': { key: ['id'], removed: [{ id: 1, code: 'c1' }], added: [{ id: 1 }] } }
    const references = [serial(['a'], unset, sent('DELETE')), serial(['a', 'a 404'], unset)]
    expect(verdict(recorded('race', ['a', 'a'], unset), references)).toBe('both succeed')
  })

  test('fail if only one of the two operations is a deletion', () => {
    const references = [
      serial(['a'], gone, sent('DELETE')),
      serial(['b'], stock(9)),
      serial(['a', 'b 404'], gone),
      serial(['b', 'a 409'], stock(9)),
    ]
    expect(verdict(recorded('race', ['a', 'b'], gone), references)).toBe('both succeed')
  })
})

describe('the responses of a race', () => {
  const read = specWith({}, { b: { read: true } })
  const references = [
    serial(['a'], stock(9)),
    serial([call('b', 10)]),
    serial(['a', call('b', 9)], stock(9)),
    serial([call('b', 10), 'a'], stock(9)),
  ]
  const duringJob = { hit: { step: 'x', service: 'db', isAfterResponse: true } }

  test.each<readonly [string, string, CallResult, object]>([
    ['the earlier state', 'pass', call('b', 10), {}],
    ['the later state', 'pass', call('b', 9), {}],
    ['a state in between', 'wrong response', call('b', 0), {}],
    ['a job in progress', 'pass (response differs)', call('b', 0), duringJob],
    ['404', 'wrong response', call('b 404'), {}],
    ['404 during a job', 'wrong response', call('b 404'), duringJob],
    ...[409, 423, 429, 503].map((status) => [`${status}`, 'pass', call(`b ${status}`), {}] as const),
  ])('a read that returns %s: %s', (_, expected, response, more) => {
    expect(verdict(recorded('race', ['a', response], stock(9), more), references, read)).toBe(expected)
  })

  test('a wrong read is shown with the responses that are possible', () => {
    const { anomalies } = judged(
      recorded('race', ['a', call('b', 0)], stock(9)),
      [...references, serial(['c', call('b', 7)])],
      read,
    )
    expect(anomalies[0]!.differences).toMatchObject([{ table: 'response/b', now: '200 0', serial: '200 10 or 200 9' }])
  })

  const claim = [serial([call('a', 'won')], stock(0)), serial([call('a', 'won'), call('a', 'lost')], stock(0))]

  test.each([
    [['lost', 'won'], false, 'pass'],
    [['won', 'won'], false, 'same response'],
    [['won', 'won'], true, 'pass (response differs)'],
    [['lost', 'lost'], false, 'pass (response differs)'],
    [['won', 'other'], false, 'pass (response differs)'],
  ])('writes that return %j (retryable: %s): %s', (bodies, retryable, expected) => {
    const calls = bodies.map((body) => call('a', body))
    expect(verdict(recorded('race', calls, stock(0)), claim, specWith({}, { a: { retryable } }))).toBe(expected)
  })
})

describe('a fault', () => {
  test.each<[string[], Tables, string]>([
    [['a'], sold(1), 'pass'],
    [['a'], {}, 'lost'],
    [['a'], stock(9), 'lost'],
    [['a'], sold(2), 'repeated'],
    [['a'], { ...stock(7), ...sale(1) }, 'repeated'],
    [['a'], { ...stock(8.5), ...sale(1) }, 'lost'],
    [['a'], { ...stock(11), ...sale(1) }, 'lost'],
    [['a'], { ...stock(9), ...sale(3) }, 'repeated'],
    [['a 500'], {}, 'pass'],
    [['a 500'], sold(1), 'pass'],
    [['a 500'], stock(9), 'half done'],
    [['a 402'], {}, 'pass'],
    [['a 402'], sold(1), 'refused but done'],
    [['a 402'], sale(1), 'half done'],
    [['a 500', 'a 409'], sold(1), 'pass'],
    [['a 500', 'a'], sold(1), 'pass'],
    [['a 500', 'a'], {}, 'lost'],
    [['a 500', 'a'], sold(2), 'repeated'],
  ])('after the calls %j (case %#)', (calls, tables, expected) => {
    for (const kind of ['lose', 'stall', 'kill'] as const)
      expect(verdict(recorded(kind, calls, tables), REPEATABLE)).toBe(expected)
  })

  test('a retry must not repeat the effect', () => {
    expect(verdict(recorded('retry', ['a', 'a'], sold(1)), REPEATABLE)).toBe('pass')
    expect(verdict(recorded('retry', ['a', 'a'], sold(2)), REPEATABLE)).toBe('repeated')
  })

  test('the state of two serial calls is a repetition, whatever it looks like', () => {
    expect(verdict(recorded('lose', ['a'], stock(3)), [serial(['a'], stock(5)), serial(['a', 'a'], stock(3))])).toBe(
      'repeated',
    )
  })

  test('a read need not have its side effect', () => {
    expect(verdict(recorded('lose', ['a']), REPEATABLE, specWith({}, { a: { read: true } }))).toBe('pass')
  })

  test('a half-done write says what remains, and whether a retry repairs it', () => {
    const found = (calls: string[], tables: Tables) =>
      judged(recorded('kill', calls, stock(9), { later: { call: call('a'), changes: changesOf(tables) } }), REPEATABLE)
        .anomalies[0]
    expect(found(['a 500'], sold(1))).toMatchObject({
      remains: [{ table: 'db/stock' }],
      differences: [{ table: 'db/sales' }],
      retry: { repairs: true, isUndeclared: true },
    })
    expect(found(['a 500'], stock(8))!.retry).toEqual({ response: '200', repairs: false, isUndeclared: false })
    expect(found(['a 500', 'a 500'], sold(1))!.retry!.isUndeclared).toBe(false)
    expect(found(['a'], sold(1))).toMatchObject({ retry: { isUndeclared: false } })
    expect(found(['a'], sold(1))!.remains).toBeUndefined()
  })

  test('a retry may schedule its next attempt a few minutes later, but a race may not', () => {
    const due = (minutes: number): Tables => ({ 'db/jobs': insert({ due: iso(NOW + minutes * MINUTE + 7) }) })
    const check = (result: TrialResult) =>
      verdict(
        result,
        [serial(['a'], due(1)), serial(['a', 'a'], due(1))],
        specWith(),
        masksWith([{ path: 'db/jobs.due', kind: 'time' }]),
      )
    expect(
      [recorded('lose', ['a'], due(8)), recorded('lose', ['a'], due(16)), recorded('race', ['a', 'a'], due(2))].map(
        check,
      ),
    ).toEqual(['pass', 'lost', 'no serial order'])
  })

  describe('in a saga', () => {
    const order = (status: string) => keyed({ id: 7, status })
    const calls = (charges: number, refunds: number): Tables => ({
      'bank/POST /charges': insert(...Array.from({ length: charges }, () => ({}))),
      ...(refunds > 0 && { 'bank/POST /refunds': insert(...Array.from({ length: refunds }, () => ({}))) }),
    })
    const references = [serial(['a'], { 'db/orders': order('paid'), ...calls(1, 0) })]
    const declared = specWith({
      failureStates: { 'orders.status': ['failed', 'void'] },
      compensations: { 'bank/POST /charges': 'bank/POST /refunds' },
    })

    test.each<[string, Tables, string]>([
      ['a 500', { 'db/orders': order('failed'), ...calls(1, 1) }, 'pass'],
      ['a 402', { 'db/orders': order('void') }, 'pass'],
      ['a 500', { 'db/orders': update({ status: 'open' }, { status: 'failed' }) }, 'pass'],
      ['a 500', { 'db/orders': { ...order('failed'), removed: [{ id: 8 }] } }, 'half done'],
      ['a 500', { 'db/orders': { ...insert({ status: 'failed' }), removed: [{ id: 8 }] } }, 'half done'],
      ['a 500', { 'db/orders': order('failed'), ...calls(1, 0) }, 'half done'],
      ['a 500', { 'db/orders': order('failed'), ...calls(1, 2) }, 'half done'],
      ['a 500', { 'db/orders': order('pending'), ...calls(1, 1) }, 'half done'],
      ['a 500', { 'db/orders': keyed({ id: 7, note: 'failed' }) }, 'half done'],
      ['a', { 'db/orders': order('paid'), ...calls(2, 1) }, 'repeated'],
    ])('%s (case %#)', (response, tables, expected) => {
      expect(verdict(recorded('kill', [response], tables), references, declared)).toBe(expected)
    })

    test('nothing may remain unless it is declared', () => {
      expect(verdict(recorded('kill', ['a 500'], { 'db/orders': order('failed') }), references)).toBe('half done')
    })
  })
})

describe('recovery', () => {
  const then = (response: string, tables: Tables) => ({ later: { call: call(response), changes: changesOf(tables) } })
  const failsTwice = [ONLY_ONCE[0]!, serial(['a', 'a 500'], sold(1))]
  const limited = [ONLY_ONCE[0]!, serial(['a', 'a 429'], sold(1))]
  // A second call is tried both before and after background work, with different results.
  const mixed = (response: string) => [...REPEATABLE, serial(['a', response], sold(1))]
  const tooLate = [...ONLY_ONCE, serial(['a 409'], {}, { trial: { pauseMs: 1 } })]

  test.each<[string, string, TrialResult, TrialResult[]?]>([
    [
      'a second call fails, as it sometimes does serially',
      'pass',
      recorded('lose', ['a'], sold(1), then('a 500', sold(1))),
      mixed('a 500'),
    ],
    [
      'a limit sometimes refuses a second call',
      'pass',
      recorded('lose', ['a 500'], {}, then('a 429', {})),
      mixed('a 429'),
    ],
    [
      'a leak has used up what is not always repeatable',
      'pass',
      recorded('leak', ['a 500'], sold(5), then('a 500', sold(5))),
      mixed('a 409'),
    ],
    ['a service stays down', 'outage', recorded('kill', ['a 500'], {}, { outage: 'api exited' })],
    ['a call hangs', 'hang', recorded('lose', ['a hangs'])],
    ['the next call hangs', 'hang', recorded('lose', ['a 500'], {}, then('a hangs', {}))],
    ['a lock stays', 'open transaction', recorded('lose', ['a 500'], {}, { holdsLock: true })],
    [
      'a lock stays, as it does serially',
      'pass',
      recorded('lose', ['a 500'], {}, { holdsLock: true }),
      [{ ...REPEATABLE[0]!, holdsLock: true }],
    ],
    ['the next call works', 'pass', recorded('lose', ['a 500'], {}, then('a', sold(1)))],
    ['the next call repeats the effect', 'pass', recorded('lose', ['a 500'], sold(1), then('a', sold(2)))],
    ['the next call fails', 'keeps failing', recorded('lose', ['a 500'], {}, then('a 500', {}))],
    ['a second call fails', 'keeps failing', recorded('lose', ['a'], sold(1), then('a 500', sold(1)))],
    [
      'a second call fails, as it does serially',
      'pass',
      recorded('lose', ['a'], sold(1), then('a 500', sold(1))),
      failsTwice,
    ],
    ['a second call is refused', 'pass', recorded('lose', ['a'], sold(1), then('a 409', sold(1))), ONLY_ONCE],
    ['the next call does nothing', 'no effect afterwards', recorded('lose', ['a 500'], {}, then('a', {}))],
    ['a second call does nothing', 'no effect afterwards', recorded('lose', ['a'], sold(1), then('a', sold(1)))],
    ['the next call is refused', 'no effect afterwards', recorded('lose', ['a 500'], {}, then('a 409', {})), ONLY_ONCE],
    [
      'a second call is refused, and so has no effect',
      'pass',
      recorded('lose', ['a'], sold(1), then('a 409', sold(1))),
    ],
    ['a job has taken away the chance', 'pass', recorded('lose', ['a 500'], {}, then('a 409', {})), tooLate],
    ['a limit has counted the retries', 'pass', recorded('lose', ['a 500', 'a 500'], {}, then('a 429', {}))],
    ['a limit of one has counted the failure', 'pass', recorded('lose', ['a 500'], {}, then('a 429', {})), limited],
    ['one failure trips a limit', 'no effect afterwards', recorded('lose', ['a 500'], {}, then('a 429', {}))],
    ['the data is wrong already', 'half done', recorded('lose', ['a 500'], stock(9), then('a 500', {}))],
    ['the loser of a race is refused again', 'pass', recorded('race', ['a 409', 'a 409'], {}, then('a 500', {}))],
    ['a pool is exhausted', 'keeps failing', recorded('leak', ['a 500', 'a 500'], sold(5), then('a 500', sold(5)))],
    ['some calls of a leak got through', 'pass', recorded('leak', ['a 500', 'a 500'], sold(5), then('a', sold(6)))],
    [
      'a leak has used up what works once',
      'pass',
      recorded('leak', ['a 500'], sold(5), then('a 500', sold(5))),
      failsTwice,
    ],
  ])('when %s: %s', (_, expected, result, references = REPEATABLE) => {
    expect(verdict(result, references)).toBe(expected)
  })

  test.each([
    ['api.mjs:19:7', 'crash: api at api.mjs:19'],
    [undefined, 'crash: api: boom'],
  ])('a crash at %s is reported alongside the data', (frame, id) => {
    const crashes = [{ service: 'api', message: 'boom 1', shape: 'boom', frame }]
    const { anomalies } = judged(recorded('lose', ['a 500'], stock(9), { crashes }), REPEATABLE)
    expect(anomalies.map((anomaly) => idOf(specWith(), anomaly))).toEqual([id, 'half done: a'])
  })
})

describe('timing and order', () => {
  const idsOf = (...args: Parameters<typeof judged>) => judged(...args).anomalies.map((one) => idOf(specWith(), one))

  test.each<[string, Tables, string]>([
    ['a', sold(1), 'pass'],
    ['a', stock(9), 'depends on schedule'],
    ['a 500', {}, 'pass'],
    ['a 500', stock(9), 'half done'],
  ])('a delayed call %s (case %#)', (response, tables, expected) => {
    expect(verdict(recorded('delay', [response], tables), REPEATABLE)).toBe(expected)
  })

  test.each<[string, Tables, string[]]>([
    ['a', sold(1), []],
    ['a', { ...stock(5), ...sale(1) }, ['race: a || background']],
    ['a', { ...sold(1), 'db/log': insert({}) }, []],
    ['a', stock(9), []],
    ['a', { ...stock(4), ...sale(1) }, []],
    ['a 409', stock(5), []],
  ])('a job that runs during %s may change only what the call does not (case %#)', (response, tables, expected) => {
    const late = [
      serial(['a'], { ...stock(4), ...sale(1) }, { trial: { pauseMs: 1 } }),
      serial(['a 409'], stock(5), { trial: { pauseMs: 2 } }),
    ]
    expect(idsOf(recorded('background', [response], tables), [...REPEATABLE, ...late])).toEqual(expected)
  })

  test.each([
    [true, true, 2, ['order: a, b']],
    [true, true, 1, []],
    [true, false, 2, []],
    [false, true, 2, []],
  ])('with anyOrder %s and %s, the results 1 and %d', (a, b, n, expected) => {
    const spec = specWith({}, { a: { anyOrder: a }, b: { anyOrder: b } })
    expect(idsOf(serial(['b', 'a'], stock(n)), [serial(['a', 'b'], stock(1))], spec)).toEqual(expected)
  })

  test('an operation is not compared with itself for its order, nor without the other order', () => {
    const spec = specWith({}, { a: { anyOrder: true }, b: { anyOrder: true } })
    expect(idsOf(serial(['a', 'a'], stock(1)), [serial(['a', 'a'], stock(2))], spec)).toEqual([])
    expect(idsOf(serial(['a', 'b'], stock(1)), [], spec)).toEqual([])
  })

  test.each([
    ['a 500', { startsInTurn: true }, ['race: start-up']],
    ['a', { startsInTurn: true }, []],
    ['a 500', {}, []],
  ])('%s after a joint start, against a success with %j', (response, trial, expected) => {
    expect(idsOf(serial([response]), [serial(['a'], sold(1), { trial })])).toEqual(expected)
  })
})

test('two serial orders may differ by seconds in a time, but not by minutes as a retry may', () => {
  const due = (ms: number): Tables => ({ 'db/jobs': insert({ due: iso(NOW + ms + 7) }) })
  const spec = specWith({}, { a: { anyOrder: true }, b: { anyOrder: true } })
  const masks = masksWith([{ path: 'db/jobs.due', kind: 'time' }])
  const verdicts = [3000, MINUTE].map((ms) =>
    verdict(serial(['b', 'a'], due(ms)), [serial(['a', 'b'], due(0))], spec, masks),
  )
  expect(verdicts).toEqual(['pass', 'depends on order'])
})
