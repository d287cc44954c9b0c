import { describe, expect, test } from 'vitest'
import type { TableChanges } from '../../../service-checks/search/data/trial.ts'
import { cached, HOUR, masksWith, MINUTE, recorded, serial, specWith, type Tables, update } from './support/records.ts'
import { judged, verdict } from './support/verdicts.ts'

const DAY = 24 * HOUR
const SOLD: Tables = { 'db/stock': update({ n: 10 }, { n: 9 }) }

describe('a cache that is all that an operation changes', () => {
  const RIGHT = cached('price', 12)
  const STALE = cached('price', 10)
  const judgedWith = (key: TableChanges | undefined, lifetimeMs: number, table = 'cache/price') => {
    const masks = masksWith([], { essential: ['cache/price'], caches: [{ table, lifetimeMs }] })
    const result = recorded('race', ['a', 'a'], key === undefined ? {} : { 'cache/price': key })
    return judged(result, [serial(['a', 'a'], { 'cache/price': RIGHT })], specWith(), masks)
  }
  const permanent = { key: 'price', value: 10 }

  test.each<[string, boolean, TableChanges | undefined, number]>([
    ['is right', true, RIGHT, HOUR],
    ['is missing', true, undefined, HOUR],
    ['is stale for a minute', true, STALE, MINUTE],
    ['is stale for longer', false, STALE, MINUTE + 1],
    ['lacks its value for an hour', false, { ...RIGHT, added: [{ key: 'price', expires: true }] }, HOUR],
    ['has a key too many for an hour', false, { ...RIGHT, added: [...RIGHT.added, ...cached('old', 1).added] }, HOUR],
    ['is stale and has lost its expiry', false, { ...STALE, added: [permanent] }, MINUTE],
    ['has one key without an expiry', false, { ...RIGHT, added: [...RIGHT.added, { key: 'old', value: 1 }] }, MINUTE],
  ])('and %s after a race passes: %s', (_, passes, key, lifetimeMs) => {
    expect(judgedWith(key, lifetimeMs).anomalies.length === 0).toBe(passes)
  })

  test('is reported with its lifetime, whether it passes or not', () => {
    expect(judgedWith(STALE, MINUTE).excused).toMatchObject([{ excuse: 'expires', lifetimeMs: MINUTE }])
    expect(judgedWith(STALE, HOUR).anomalies[0]!.differences).toMatchObject([{ lifetimeMs: HOUR }])
  })

  test('does not excuse another key that is missing', () => {
    expect(judgedWith(undefined, MINUTE, 'cache/other').anomalies).toHaveLength(1)
  })
})

describe('a key that lives for a day', () => {
  const keys = (values: Record<string, number>): Tables => ({
    ...SOLD,
    ...Object.fromEntries(Object.entries(values).map(([key, value]) => [`cache/${key}`, cached(key, value, DAY)])),
  })
  const race = (tables: Tables) => recorded('race', ['a', 'b'], tables)
  const orders = (first: Tables, second: Tables) => [serial(['a', 'b'], first), serial(['b', 'a'], second)]

  test.each<[string, string, Tables]>([
    ['has the value of one order, and a second key that of the other', 'pass', keys({ price: 1, rank: 2 })],
    ['is wrong for both orders', 'no serial order', keys({ price: 3, rank: 1 })],
    ['is wrong for both orders, as is a second key', 'no serial order', keys({ price: 3, rank: 3 })],
  ])('and %s: %s', (_, expected, tables) => {
    expect(verdict(race(tables), orders(keys({ price: 1, rank: 1 }), keys({ price: 2, rank: 2 })))).toBe(expected)
  })

  test('is the only one to be reported if a second key is right for some order', () => {
    const references = orders(keys({ price: 1, rank: 1 }), keys({ price: 2, rank: 2 }))
    const [anomaly] = judged(race(keys({ price: 3, rank: 2 })), references).anomalies
    expect(anomaly!.differences.map(({ table }) => table)).toEqual(['cache/price'])
  })

  test('may be missing beside others of its pattern', () => {
    const prices = (...names: string[]): Tables => ({
      ...SOLD,
      'cache/price:*': { ...cached('', 1, DAY), added: names.flatMap((name) => cached(name, 1).added) },
    })
    const both = prices('price:1', 'price:2')
    expect(verdict(race(prices('price:1')), orders(both, both))).toBe('pass')
  })

  test('may be wrong if it also changes while the system is idle', () => {
    const masks = masksWith([], { paths: [{ path: 'cache/price', reason: 'idle' }] })
    const references = orders(keys({ price: 1 }), keys({ price: 1 }))
    expect(verdict(race(keys({ price: 3 })), references, specWith(), masks)).toBe('pass')
  })
})
