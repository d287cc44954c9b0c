import { describe, expect, test } from 'vitest'
import { EARLIER_IDS, type Origin } from '../../../service-checks/search/data/masks.ts'
import { Comparer } from '../../../service-checks/search/judge/comparer.ts'
import { fingerprintOf } from '../../../service-checks/search/judge/rows.ts'
import {
  cached,
  changesOf,
  HOUR,
  insert,
  iso,
  keyed,
  masksWith,
  MINUTE,
  NOW,
  remove,
  SECOND,
  specWith,
  type Tables,
  update,
} from './support/records.ts'

const ID = 710_100_001
const id = (path: string, first = ID): Origin => ({ path, kind: 'id', first })
const random = (path: string, after = '', before = ''): Origin => ({
  path,
  kind: 'opaque',
  source: 'random',
  after,
  before,
})
const value = (v: unknown): Tables => ({ 'db/t': insert({ v }) })
const V = 'db/t.v'
const base64 = (json: unknown) => Buffer.from(JSON.stringify(json)).toString('base64url')
const token = (role: string, signature: string) => `${base64({ alg: 'HS256' })}.${base64({ role })}.${signature}`

function compare(actual: Tables, serial: Tables, masks = masksWith(), options = {}, more = {}) {
  return new Comparer(specWith(options), masks).allDifferences(changesOf(actual, more), changesOf(serial, more))
}
const counted = (...args: Parameters<typeof compare>) => compare(...args).filter(({ excuse }) => excuse === undefined)

describe('two values', () => {
  test.each<[string, boolean, unknown, unknown, Origin[]]>([
    ['numbers that look like ids', false, 750_004_096, 750_008_192, []],
    ['numbers that look like times', false, NOW / 1000, NOW / 1000 + 1, []],
    ['dates without an origin', false, iso(NOW), iso(NOW + 1), []],
    ['ids', true, ID, ID + 5, [id(V)]],
    ['ids in text', true, `Sale ORD-${ID}`, `Sale ORD-${ID + 5}`, [id(V)]],
    ['ids with other data', false, `${ID} x 2`, `${ID} x 3`, [id(V)]],
    ['old ids', false, ID - 2, ID - 1, [id(V)]],
    ['numbers beyond the counter', false, ID + 100_000, ID + 100_001, [id(V)]],
    ['an id and null', false, ID, null, [id(V)]],
    ['times at a path of ids', false, NOW, NOW + 1, [id(V)]],
    ['random values', true, 'abc', 'xyz', [random(V)]],
    ['random values at another path', false, 'abc', 'xyz', [random('db/t.w')]],
    ['random parts', true, 'code ab, or code cd, bye', 'code x, or code y, bye', [random(V, 'code ', ',')]],
    ['random starts', true, 'ab.png of a.png', 'x.png of a.png', [random(V, '', '.png')]],
    ['data after a random start', false, 'ab.png of a.png', 'x.png of b.png', [random(V, '', '.png')]],
    ['data before a random end', false, '5 code ab', '6 code cd', [random(V, 'code ')]],
    ['data without the context', false, 'plain', 'other', [random(V, 'code ')]],
    ['an empty part and a random one', false, 'code ', 'code x', [random(V, 'code ')]],
    ['data among random values', false, '9', 'abc', [random(V), { path: V, kind: 'data', text: '9' }]],
    ['data among ids', false, ID, ID + 1, [id(V), { path: V, kind: 'data', text: `${ID}` }]],
    [
      'the sides of a coin',
      true,
      true,
      false,
      [random(V), { path: V, kind: 'data', text: 'false' }, { path: V, kind: 'varying', text: 'false' }],
    ],
    ['durations', true, '3 ms', '17 ms', [{ ...random(V, '', ' ms'), source: 'elapsed' } as Origin]],
    ['words in place of a duration', false, 'slow', 'fast', [{ ...random(V), source: 'elapsed' } as Origin]],
    ['replicas', true, 'by api-1', 'by api-2', [{ path: V, kind: 'replica', names: ['api-1', 'api-2'] }]],
    [
      'a replica and another name',
      false,
      'by api-1',
      'by me',
      [{ path: V, kind: 'replica', names: ['api-1', 'api-2'] }],
    ],
    ['lists in another order', true, [1, 2, 3], [3, 1, 2], []],
    ['lists with other items', false, [1, 2], [1, 1], []],
    ['JSON with fields in another order', true, '{"a":1,"b":2,"c":3}', { c: 3, a: 1, b: 2 }, []],
    [
      'objects with random keys',
      true,
      { k1: 1, k2: 2 },
      { k4: 2, k3: 1 },
      [{ path: V, kind: 'map' }, random(`${V}.(key)`)],
    ],
    ['the values of random keys', false, { k1: 1 }, { k2: 2 }, [{ path: V, kind: 'map' }, random(`${V}.(key)`)]],
    ['cursors', true, base64([ID]), base64([ID + 1]), [id(V)]],
    ['signatures', true, token('user', 'aa'), token('user', 'bb'), [random(`${V}.signature`)]],
    ['roles in tokens', false, token('user', 'aa'), token('admin', 'bb'), [random(`${V}.signature`)]],
  ])('%s are equal: %s', (_, isEqual, one, other, origins) => {
    expect(compare(value(one), value(other), masksWith(origins)).length === 0).toBe(isEqual)
  })

  test.each([
    ['the key that a counter has just issued', true, keyed({ id: ID }), keyed({ id: ID + 1 })],
    ['a key that it issued during setup', false, keyed({ id: ID - 1 }), keyed({ id: ID + 1 })],
    ['a reference', false, insert({ id: ID }), insert({ id: ID + 1 })],
    ['the key of an updated row', false, update({ id: ID, n: 0 }, { n: 1 }), update({ id: ID + 1, n: 0 }, { n: 1 })],
  ])('where old data equals %s, that value is new: %s', (_, isNew, one, other) => {
    const masks = masksWith([id('db/t.id', ID - EARLIER_IDS)])
    const differences = compare({ 'db/t': one }, { 'db/t': other }, masks, {}, { oldValues: [`${ID - 1}`, `${ID}`] })
    expect(differences.length === 0).toBe(isNew)
  })

  test('a row that only one side has changed is named by its key', () => {
    const changed = { 'db/t': update({ n: 1 }, { n: 2 }) }
    expect([compare(changed, {}), compare({}, changed)]).toMatchObject([[{ row: 'id 1' }], [{ row: 'id 1' }]])
  })

  test('a value from setup is not a new one, as a whole or as a part', () => {
    const masks = masksWith([random(V, 'to '), random('db/t.w'), id('db/t.x')])
    const differs = (one: object, other: object) =>
      compare(
        { 'db/t': insert({ ...one }) },
        { 'db/t': insert({ ...other }) },
        masks,
        {},
        { oldValues: ['old-uuid', `${ID}`] },
      ).length > 0
    expect([
      differs({ v: 'to old-uuid' }, { v: 'to new' }),
      differs({ w: 'old-uuid' }, { w: 'new' }),
      differs({ x: `#${ID}` }, { x: `#${ID + 1}` }),
    ]).toEqual([true, true, true])
  })

  test('replacing a short value with a random one is a change, unless it is a side of a coin', () => {
    const rotated = { 'db/t': update({ v: 'none' }, { v: 'abc' }) }
    expect(compare(rotated, {}, masksWith([random(V)]))).toMatchObject([{ now: '"<new>"', serial: '"none"' }])
    expect(compare(rotated, {}, masksWith([random(V), { path: V, kind: 'varying', text: 'none' }]))).toEqual([])
  })

  test('a value that no twin has explained is marked', () => {
    const masks = masksWith([
      { path: V, kind: 'data', text: '1' },
      { path: V, kind: 'data', text: '2' },
    ])
    const marks = [
      [1, 2],
      [1, 3],
      [3, 1],
    ].map(([one, other]) => compare(value(one), value(other), masks)[0]!.isUnexplained)
    expect(marks).toEqual([false, true, true])
    expect([1, 3].map((v) => compare(value(v), {}, masks)[0]!.isUnexplained)).toEqual([false, true])
    expect(compare(value(ID), {}, masksWith([id(V)]))[0]!.isUnexplained).toBe(false)
  })
})

describe('times', () => {
  const masks = masksWith([{ path: V, kind: 'time' }])
  const LATER = NOW + 20 * MINUTE + 3
  const at = (startMs: number, v: unknown) => changesOf(value(v), { period: [startMs, startMs + 100] })
  const slot = (ms: number, count: number) => iso((Math.floor(ms / (30 * MINUTE)) + count) * 30 * MINUTE)

  test.each<[string, boolean, unknown, unknown]>([
    ['the present', true, iso(NOW + 50), iso(LATER + 10)],
    ['the present in seconds', true, NOW / 1000, Math.floor(LATER / 1000)],
    ['the present in microseconds', true, NOW * 1000, LATER * 1000],
    ['the present in another zone', true, '2023-11-14 23:13:20+01', iso(LATER)],
    ['an hour ahead', true, NOW + HOUR, LATER + HOUR + 4 * SECOND],
    ['an hour ahead and a minute more', false, NOW + HOUR, LATER + HOUR + MINUTE],
    ['an hour ahead and a minute less', false, NOW + HOUR, LATER + HOUR - MINUTE],
    ['the same fixed time', true, iso(NOW + HOUR), iso(NOW + HOUR)],
    ['the next half hour', true, slot(NOW, 1), slot(LATER, 1)],
    ['the next half hour and the one after', false, slot(NOW, 1), slot(LATER, 2)],
    ['small numbers', false, 5, 6],
    ['lists', true, [NOW + HOUR, NOW], [LATER, LATER + HOUR]],
    ['lists with one other time', false, [NOW + HOUR, NOW], [LATER, LATER + 2 * HOUR]],
  ])('%s are equal in trials 20 minutes apart: %s', (_, isEqual, one, other) => {
    expect(new Comparer(specWith(), masks).differences(at(NOW, one), at(LATER, other)).length === 0).toBe(isEqual)
  })

  test('refreshing a time is no effect, but extending it is', () => {
    const effect = (afterMs: number) => {
      const tables = { 'db/t': update({ v: iso(NOW - 2050 + HOUR) }, { v: iso(LATER + afterMs) }) }
      return new Comparer(specWith(), masks).differences(
        changesOf(tables, { period: [LATER, LATER + 9] }),
        changesOf({}),
      )
    }
    expect(effect(HOUR)).toEqual([])
    expect(effect(2 * HOUR)).toMatchObject([{ column: 'v', now: '"<time +120m>"', serial: '"<time +60m>"' }])
  })

  test('rows that differ only in their times are paired in order', () => {
    const rows = (...times: number[]) => changesOf({ 'db/t': insert(...times.map((ms) => ({ v: NOW + ms }))) })
    expect(new Comparer(specWith(), masks).differences(rows(4001, 1), rows(8002, 4002))).toEqual([])
    expect(new Comparer(specWith(), masks).differences(rows(1, 1), rows(1, HOUR))).toMatchObject([{ column: 'v' }])
  })
})

describe('new ids', () => {
  const masks = masksWith([id('db/orders.id'), id('db/lines.order'), random('db/lines.process')])
  const shop = (orders: [number, string][], lines: [number, string, string?][]): Tables => ({
    'db/orders': keyed(...orders.map(([n, customer]) => ({ id: ID + n, customer }))),
    'db/lines': insert(...lines.map(([n, item, process = 'p']) => ({ order: ID + n, item, process }))),
  })
  const right = shop(
    [
      [0, 'a'],
      [1, 'b'],
    ],
    [
      [0, 'pen'],
      [1, 'ink'],
    ],
  )
  const wrong = shop(
    [
      [0, 'a'],
      [1, 'b'],
    ],
    [
      [1, 'pen'],
      [1, 'ink'],
    ],
  )

  test('may be renamed, and the random id of a process may differ', () => {
    expect(
      compare(
        shop(
          [
            [7, 'a'],
            [3, 'b'],
          ],
          [
            [3, 'ink', 'q'],
            [7, 'pen', 'r'],
          ],
        ),
        right,
        masks,
      ),
    ).toEqual([])
  })

  test('must connect the same rows', () => {
    expect(compare(wrong, right, masks)).toEqual([
      {
        table: 'db/lines',
        column: 'order',
        isReference: true,
        now: '{"customer":"b","id":"<new>"}',
        serial: '{"customer":"a","id":"<new>"}',
      },
    ])
  })

  test('are not followed in a table that may have duplicates', () => {
    expect(compare(wrong, right, masks, { atLeastOnce: ['lines'] })).toEqual([])
  })

  test('are followed although another table has an excused difference', () => {
    expect(counted({ ...wrong, 'cache/k': cached('k', '1') }, right, masks)).toMatchObject([{ isReference: true }])
    expect(counted({ ...wrong, 'cache/k': cached('k', '1'), 'db/x': insert({}) }, right, masks)).toMatchObject([
      { table: 'db/x' },
    ])
  })

  test('connect rows by a random key too', () => {
    expect(compare(wrong, right, masksWith([random('db/orders.id'), random('db/lines.order')]))).toHaveLength(1)
  })

  test('from a counter in Redis connect nothing, because two counters can issue the same one', () => {
    const rows = (a: number, b: number): Tables => ({ 'cache/x': insert({ a, b }) })
    const counterIds = [
      { path: 'cache/x.a', first: 1 },
      { path: 'cache/x.b', first: 1 },
    ]
    expect(
      compare(rows(1, 1), rows(1, 2), masksWith([{ path: 'cache/x.b', kind: 'data', text: '1' }], { counterIds })),
    ).toEqual([])
  })

  test.each([
    ['ignored', masks, { ignore: ['lines.order'] }],
    ['repeatable', masks, { atLeastOnce: ['lines'] }],
    ['excused', masksWith(masks.origins, { paths: [{ path: 'db/lines', reason: 'idle' }] }), {}],
    ['excused by column', masksWith(masks.origins, { paths: [{ path: 'db/lines.order', reason: 'idle' }] }), {}],
  ])('are not followed into %s data', (_, given, options) => {
    expect(compare(wrong, right, given, options)).toEqual([])
  })
})

describe('rows', () => {
  test('are reported as extra, missing, repeated or changed', () => {
    expect(compare({ 'db/t': keyed({ id: 1 }) }, { 'db/t': keyed({ id: 2 }) })).toMatchObject([
      { now: '{"id":1}', isDuplicate: false },
      { serial: '{"id":2}', now: undefined },
    ])
    expect(compare({ 'db/t': insert({ v: 1 }, { v: 1 }) }, value(1))).toMatchObject([{ isDuplicate: true }])
    expect(compare({ 'db/t': remove({ id: 1 }) }, {})).toMatchObject([{ now: undefined, serial: '{"id":1}' }])
    expect(compare(value({ a: 1, b: [1] }), value({ a: 1, b: [2], c: 3 })).map(({ column }) => column)).toEqual([
      'v.b',
      'v.c',
    ])
  })

  test('without a key are compared with the most similar one', () => {
    const rows = (n: number): Tables => ({ 'db/t': insert({ a: 1, b: 1, n }, { a: 2, b: 2, n }) })
    expect(
      compare(rows(1), { 'db/t': insert(...[...rows(2)['db/t']!.added].reverse()) }).map(({ column }) => column),
    ).toEqual(['n', 'n'])
  })

  test.each<[object, number]>([
    [{}, 2],
    [{ ignore: ['t.v'] }, 1],
    [{ ignore: ['T'] }, 0],
    [{ ignore: ['db'] }, 0],
    [{ ignore: ['public.t.*'] }, 0],
    [{ ignore: ['tt', 'v'] }, 2],
  ])('with %j have %d differences', (options, count) => {
    expect(
      compare({ 'db/t': insert({ v: 1, w: 1 }) }, { 'db/t': insert({ v: 2, w: 2 }) }, masksWith(), options),
    ).toHaveLength(count)
  })

  test('may repeat under atLeastOnce, but not be missing or different', () => {
    const check = (...ids: number[]) =>
      compare({ 'db/t': insert(...ids.map((v) => ({ v }))) }, value(ID), masksWith([id(V)]), { atLeastOnce: ['t'] })
        .length
    expect([check(ID, ID), check(ID, ID + 1), check(), check(ID, 5)]).toEqual([0, 0, 1, 1])
  })

  test('in Redis can be named by their key', () => {
    const keys = { 'cache/seen:*': { ...cached('seen:1', 'x'), canExpire: true } }
    expect(compare(keys, {}, masksWith(), { ignore: ['seen:1'] })).toEqual([])
    expect(compare(keys, {}, masksWith(), { strict: ['seen:1'] })).toMatchObject([{ excuse: undefined }])
  })
})

describe('excuses', () => {
  const idle = (more = {}) =>
    masksWith([], {
      paths: [
        { path: V, reason: 'idle', ...more },
        { path: V, reason: 'reads' },
      ],
    })
  const heartbeat = masksWith([], { idleRows: [{ table: 'db/t', fingerprint: fingerprintOf('{"v":"beat"}') }] })
  const key = { 'cache/k': cached('k', '1') }

  test.each<[string, number, Tables, Tables, ReturnType<typeof masksWith>, object?]>([
    ['a column that changes when idle', 0, value(1), value(2), idle()],
    ['the same under strict', 1, value(1), value(2), idle(), { strict: ['t'] }],
    ['the same column under strict', 1, value(1), value(2), idle(), { strict: ['t.v'] }],
    ['its whole row', 1, value(1), {}, idle()],
    ['a drift', 0, value('10.0'), value(14), idle({ maxDrift: 4 })],
    ['more than a drift', 1, value(10), value(15), idle({ maxDrift: 4 })],
    ['null for a drifting number', 1, value(null), value(1), idle({ maxDrift: 4 })],
    ['a row of an excused table', 0, value(1), {}, masksWith([], { paths: [{ path: 'db/t', reason: 'idle' }] })],
    [
      'the row that an operation adds there',
      1,
      {},
      value(1),
      masksWith([], { paths: [{ path: 'db/t', reason: 'idle', exceptRows: [fingerprintOf('{"v":1}')] }] }),
    ],
    ['a heartbeat', 0, value('beat'), {}, heartbeat],
    ['a heartbeat under strict', 1, value('beat'), {}, heartbeat, { strict: ['t'] }],
    ['another row beside heartbeats', 1, value('order'), {}, heartbeat],
    ['a heartbeat in another table', 1, { 'db/u': insert({ v: 'beat' }) }, {}, heartbeat],
    ['an expiring key', 0, key, {}, masksWith()],
    ['an expiring key that is essential', 1, key, {}, masksWith([], { essential: ['cache/k'] })],
    [
      'a key that has lost its expiry',
      1,
      { 'cache/k': { ...key['cache/k'], added: [{ key: 'k', value: '1' }] } },
      key,
      masksWith(),
    ],
    ['an SQL column named expires', 1, { 'db/t': insert({ expires: true }) }, {}, masksWith()],
  ])('%s counts as %d differences', (_, count, actual, serial, masks, options) => {
    expect(counted(actual, serial, masks, options)).toHaveLength(count)
  })

  test('the first excuse for a path gives the reason', () => {
    expect(compare(value(1), value(2), idle())[0]!.excuse).toBe('idle')
  })

  test('strict unmasks the column that it names, and compares which random values repeat', () => {
    const strict = { strict: ['t.v'] }
    const fromClock = masksWith([{ ...random(V), source: 'clock' } as Origin])
    expect(
      [strict, { strict: ['t'] }].map((options) => counted(value('x'), value('y'), fromClock, options).length),
    ).toEqual([1, 0])
    const rows = (...values: string[]): Tables => ({ 'db/t': insert(...values.map((v) => ({ v }))) })
    const check = (actual: Tables, options: object) =>
      counted(actual, rows('x', 'y'), masksWith([random(V)]), options).length
    expect([check(rows('p', 'q'), strict), check(rows('p', 'p'), strict), check(rows('p', 'p'), {})]).toEqual([0, 1, 0])
    expect(
      counted(
        value('api-1'),
        value('api-2'),
        masksWith([{ path: V, kind: 'replica', names: ['api-1', 'api-2'] }]),
        strict,
      ),
    ).toHaveLength(1)
  })
})
