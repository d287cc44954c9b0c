import { describe, expect, test } from 'vitest'
import { instantLabel, isSameInstant, type Period, timeOf } from '../../../service-checks/search/data/instants.ts'
import { allOrigins, type Origin } from '../../../service-checks/search/data/masks.ts'
import { pathOf, shortPath } from '../../../service-checks/search/data/paths.ts'
import { decoded, valuesIn } from '../../../service-checks/search/data/values.ts'
import { Comparer } from '../../../service-checks/search/judge/comparer.ts'
import { fingerprintOf } from '../../../service-checks/search/judge/rows.ts'
import {
  cached,
  changesOf,
  HOUR,
  insert,
  keyed,
  masksWith,
  MINUTE,
  NOW,
  randomAt,
  SECOND,
  specWith,
  type Tables,
  update,
} from './support/records.ts'

const ID = 710_100_001
const V = 'db/t.v'
const value = (v: unknown): Tables => ({ 'db/t': insert({ v }) })
const differences = (actual: Tables, serial: Tables, masks = masksWith(), options = {}, more = {}) =>
  new Comparer(specWith(options), masks).differences(changesOf(actual, more), changesOf(serial, more))

describe('a path with origins of several kinds', () => {
  const seen: Origin = { path: V, kind: 'varying', text: 'seen' }

  test.each<[string, unknown, unknown, Origin[]]>([
    ['times', NOW, NOW + 50, [{ path: V, kind: 'time' }]],
    [
      'the ids of each of its counters',
      ID,
      ID + 500_000,
      [ID, ID + 500_000].map((first) => ({ path: V, kind: 'id', first })),
    ],
    ['the keys of a map', { k1: 1 }, { k2: 1 }, [{ path: V, kind: 'map' }, randomAt(`${V}.(key)`)]],
  ])('masks %s', (_, one, other, origins) => {
    expect(differences(value(one), value(other), masksWith([seen, ...origins]))).toEqual([])
    expect(differences(value(one), value(other), masksWith([seen]))).not.toEqual([])
  })

  test('does not take null for a random value', () => {
    expect(differences(value(null), value('abc'), masksWith([randomAt(V)]))).toHaveLength(1)
  })

  test('loses only its data to a counter that issues its values', () => {
    const other: Origin = { path: 'db/t.w', kind: 'data', text: '1' }
    const masks = masksWith([{ path: V, kind: 'data', text: '1' }, seen, other], {
      counterIds: [{ path: V, first: 1 }],
    })
    expect(allOrigins(masks)).toEqual([seen, other, { path: V, kind: 'id', first: 1 }])
  })
})

test.each<[string, boolean, unknown]>([
  ['a time', false, NOW],
  ['a value of setup', false, 'old-value'],
  ['a text with a time in it', true, `due ${NOW}`],
])('an extra row with %s needs twins: %s', (_, isUnexplained, v) => {
  const masks = masksWith([{ path: V, kind: 'time' }])
  expect(differences(value(v), {}, masks, {}, { oldValues: ['old-value'] })).toMatchObject([{ isUnexplained }])
})

test('an ignored field leaves no trace, and the order of the others does not matter', () => {
  const rows = (...added: object[]): Tables => ({ 'db/t': insert(...added.map((row) => ({ ...row }))) })
  const [one, other] = [rows({ a: 1, b: 2, v: 1 }), rows({ b: 2, a: 1 }, { a: 1, b: 2 })]
  expect(differences(other, one, masksWith(), { ignore: ['t.v'] })).toMatchObject([{ isDuplicate: true }])
  const [masked] = new Comparer(specWith({ ignore: ['t.v'] }), masksWith()).maskedRows(changesOf(one), 'db/t')
  expect(Object.keys(masked!.value as object)).toEqual(['a', 'b'])
})

describe('a time that differs', () => {
  const masks = masksWith(['db/t.at', 'db/t.v', 'db/t.v.due', 'db/t.v.sent'].map((path) => ({ path, kind: 'time' })))

  test.each<[string, (ms: number) => object, string, string]>([
    ['beside another time', (ms) => ({ at: NOW - HOUR, v: ms }), 'v', '"<time +60m>"'],
    ['in an object', (ms) => ({ v: { due: ms } }), 'v.due', '"<time +60m>"'],
    ['in a list of objects', (ms) => ({ v: [{ due: ms }] }), 'v', '[{"due":"<time +60m>"}]'],
    [
      'before an earlier time in a list',
      (ms) => ({ v: [{ sent: NOW }, { due: ms }] }),
      'v',
      '[{"due":"<time +60m>"},{"sent":"<time>"}]',
    ],
  ])('%s is shown in its column', (_, rowAt, column, now) => {
    const [one, other] = [HOUR, 2 * HOUR].map((ms) => ({ 'db/t': insert({ ...rowAt(NOW + ms) }) }))
    expect(differences(one!, other!, masks)).toMatchObject([{ column, now }])
  })

  test.each([
    [400, '<time>'],
    [90 * SECOND, '<time +90s>'],
    [-5 * MINUTE, '<time -5m>'],
    [72 * HOUR, '<time +3d>'],
  ])('by %i ms from the clock is shown as %s', (distanceMs, label) => {
    expect(instantLabel({ ms: NOW + distanceMs, periods: [[NOW, NOW]] })).toBe(label)
  })
})

describe('two times', () => {
  const FULL_HOUR = Math.floor(NOW / HOUR) * HOUR
  const instant = (ms: number, ...clocksMs: number[]) => ({ ms, periods: clocksMs.map((at): Period => [at, at]) })
  const areSame = (...[one, other]: ReturnType<typeof instant>[]) => [
    isSameInstant(one!, other!, SECOND),
    isSameInstant(other!, one!, SECOND),
  ]

  test('are compared with a rounded clock only if both are rounded', () => {
    const rounded = instant(FULL_HOUR, FULL_HOUR + 10 * MINUTE + 7)
    const nextHour = (offsetMs: number) => instant(FULL_HOUR + HOUR + offsetMs, FULL_HOUR + HOUR + 50 * MINUTE + 7)
    expect([areSame(rounded, nextHour(0)), areSame(rounded, nextHour(1))]).toEqual([
      [true, true],
      [false, false],
    ])
  })

  test('are the same if any period in which one may have been computed fits', () => {
    expect(areSame(instant(NOW + 1, NOW - HOUR, NOW), instant(NOW + MINUTE + 1, NOW + MINUTE))).toEqual([true, true])
  })

  test('do not include a date that does not exist', () => {
    expect(timeOf('2023-13-45 00:00:00', NOW)).toBeUndefined()
  })
})

describe('a random value that connects rows', () => {
  const masks = masksWith(['db/teams.code', 'db/members.team'].map(randomAt))
  const teams = (key: string[], memberOf: string): Tables => ({
    'db/teams': { ...insert({ code: 'x', name: 'red' }, { code: 'y', name: 'blue' }), key },
    'db/members': insert({ team: memberOf }),
  })

  test.each<[string, boolean, string[]]>([
    ['the whole key', true, ['code']],
    ['a part of the key', false, ['code', 'name']],
    ['no part of the key', false, ['name']],
  ])('and is %s is followed: %s', (_, isFollowed, key) => {
    expect(differences(teams(key, 'x'), teams(key, 'y'), masks)).toMatchObject(
      isFollowed ? [{ table: 'db/members' }] : [],
    )
  })

  test('is followed whatever the order of the tables', () => {
    const reversed = Object.fromEntries(Object.entries(teams(['code'], 'x')).reverse())
    expect(differences(reversed, teams(['code'], 'x'), masks)).toEqual([])
  })
})

describe('an option that names one Redis key of a pattern', () => {
  const queue = (...keys: string[]): Tables => ({
    'cache/queue:*': { ...insert(...keys.map((key) => ({ key, value: 'job' }))), canExpire: true },
  })

  test('allows duplicates of only that key', () => {
    const countFor = (key: string) =>
      differences(queue(key, key), queue(key), masksWith(), { atLeastOnce: ['queue:a'] }).length
    expect([countFor('queue:a'), countFor('queue:b')]).toEqual([0, 1])
  })

  test('leaves the other expiring keys out', () => {
    const countFor = (key: string) =>
      differences({ 'cache/seen:*': cached(key, 1) }, {}, masksWith(), { strict: ['seen:1'] }).length
    expect([countFor('seen:1'), countFor('seen:2')]).toEqual([1, 0])
  })
})

test('a row that may repeat is also allowed fewer times than in the serial run', () => {
  const twice = { 'db/t': insert({ v: 1 }, { v: 1 }) }
  expect([['t'], []].map((atLeastOnce) => differences(value(1), twice, masksWith(), { atLeastOnce }).length)).toEqual([
    0, 1,
  ])
})

test.each([
  ['idle', 0],
  ['recurring', 0],
  ['reads', 1],
] as const)(
  'a row of an idle system with a column that is left out as %s counts as %i differences',
  (reason, count) => {
    const masks = masksWith([], {
      paths: [{ path: 'db/t.beats', reason }],
      idleRows: [{ table: 'db/t', fingerprint: fingerprintOf('{"roles":["worker"]}') }],
    })
    expect(differences({ 'db/t': insert({ roles: ['worker'], beats: 7 }) }, {}, masks)).toHaveLength(count)
  },
)

test.each<[unknown, string[]]>([
  ['short', []],
  ['for customer-7', ['for customer-7', 'customer-7']],
  [{ id: 'order-1', 'user-123': 5 }, ['order-1', 'user-123']],
  ['["order-1"]', ['order-1']],
])('the values by which %j can be recognised are %j', (given, expected) => {
  expect([...valuesIn(given)]).toEqual(expected)
})

test('a text that only begins like base64 of JSON stays as it is', () => {
  expect([decoded('eyJhIjoxfQ'), decoded('eyJhbc')]).toEqual([{ a: 1 }, 'eyJhbc'])
})

test('a path is written without its store only if there is no other', () => {
  const { services } = specWith()
  const { cache: _cache, ...oneStore } = services
  const paths = [
    shortPath({ services: oneStore }, V),
    shortPath({ services: oneStore }, 'bank/mails'),
    shortPath({ services }, V),
  ]
  expect(paths).toEqual(['t.v', 'bank/mails', V])
})

test('the path of a whole response has no column', () => {
  expect(pathOf({ table: 'response/a', column: '' })).toBe('response/a')
})

test('times in several columns are compared column by column', () => {
  const masks = masksWith(['db/t.from', 'db/t.to'].map((path) => ({ path, kind: 'time' })))
  const period = (fromMs: number, toMs: number): Tables => ({ 'db/t': insert({ from: NOW + fromMs, to: NOW + toMs }) })
  expect(differences(period(1, HOUR), period(HOUR, 1), masks).map(({ column }) => column)).toEqual(['from', 'to'])
})

test('rows that differ only in their times are paired in order, however they are stored', () => {
  const rows = (...times: number[]): Tables => ({ 'db/t': insert(...times.map((ms) => ({ v: NOW + ms }))) })
  const masks = masksWith([{ path: V, kind: 'time' }])
  expect(differences(rows(4001, 1), rows(4002, 8002), masks)).toEqual([])
  expect(differences(rows(1, 4001), rows(8002, 4002), masks)).toEqual([])
})

test('a time of setup is masked although twins have shown it to be data', () => {
  const masks = masksWith([
    { path: V, kind: 'time' },
    { path: V, kind: 'data', text: `${NOW - 2050}` },
  ])
  expect(differences({ 'db/t': update({ v: NOW - 2050 }, { v: NOW + 50 }) }, {}, masks)).toEqual([])
})

test.each([
  ['a row of the operation and one of the timer', 1, 'own'],
  ['two rows of the timer', 0, 'tock'],
])('in a table that grows while the system is idle, %s count as %i differences', (_, count, v) => {
  const masks = masksWith([], { paths: [{ path: 'db/t', reason: 'idle', exceptRows: [fingerprintOf('{"v":"own"}')] }] })
  expect(differences(value('tick'), value(v), masks)).toHaveLength(count)
})

test('a drift does not cover a number that is missing', () => {
  const masks = masksWith([], { paths: [{ path: V, reason: 'idle', maxDrift: 4 }] })
  expect([0, ''].map((v) => differences(value(v), value(1), masks).length)).toEqual([0, 1])
})

describe('the ids in Redis keys', () => {
  const masks = masksWith(['db/orders.id', 'cache/last:*.value'].map((path) => ({ path, kind: 'id', first: ID })))
  const pointingTo = (id: number, expires: boolean): Tables => ({
    'db/orders': keyed({ id: ID, item: 'pen' }, { id: ID + 1, item: 'ink' }),
    'cache/last:*': { key: ['key'], removed: [], added: [{ key: 'last:a', value: id, expires }], canExpire: true },
  })

  test.each<[string, boolean, boolean, string[]]>([
    ['stay', true, false, []],
    ['expire', false, true, []],
    ['may repeat', false, false, ['last:a']],
  ])('that %s are followed: %s', (_, isFollowed, expires, atLeastOnce) => {
    const found = differences(pointingTo(ID, expires), pointingTo(ID + 1, expires), masks, { atLeastOnce })
    expect(found).toHaveLength(isFollowed ? 1 : 0)
  })
})
