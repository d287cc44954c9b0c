import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Follower, SentData } from '../../../explore/playback/edits.ts'
import { Bytes, DeltaLog } from '../../../explore/playback/delta-log.ts'
import { encodePlain } from '../../../sim/encoding/encoding.ts'
import type { AnyPlainData } from '../../../sim/machine/machine.ts'

const key = fc.constantFrom('term', 'log', 'peers', 'x')
const { record } = fc.letrec((tie) => {
  const leaf = fc.oneof(fc.integer({ min: 0, max: 3 }), fc.constantFrom('a', undefined, null, NaN, 7n, true))
  const value = fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    leaf,
    tie('record'),
    fc.array(tie('value'), { maxLength: 5 }),
    fc.array(fc.tuple(leaf, tie('value')), { maxLength: 4 }).map((entries) => new Map(entries)),
    fc.array(leaf, { maxLength: 4 }).map((items) => new Set(items)),
    fc.uint8Array({ maxLength: 4 }),
  )
  return { value, record: fc.dictionary(key, value, { maxKeys: 4 }) }
})
/** A fast comparison key that is sensitive to the order of Maps and Sets. */
const hexOf = (data: AnyPlainData): string => Buffer.from(encodePlain(data)).toString('hex')
const records = fc.array(record, { minLength: 1, maxLength: 12 })

test('returns the state after any event, in any access order', async () => {
  const property = fc.property(records, fc.array(fc.nat(11)), fc.boolean(), (versions, lookups, isSent) => {
    const sent = new SentData()
    const follower = new Follower(sent)
    const log = new DeltaLog(new Bytes(), follower)
    for (const [index, version] of versions.entries()) {
      if (isSent && index % 2 === 0) sent.add(version)
      log.take(index, version)
    }
    for (const lookup of [...lookups, ...versions.keys()].filter((index) => index < versions.length)) {
      expect(hexOf(log.at(lookup)!)).toBe(hexOf(versions[lookup]!))
    }
  })
  await fc.assert(property, { seed: 1, numRuns: 200 })
})

test('stores only the changes when a large state is mutated in place', () => {
  const store = new Bytes()
  const log = new DeltaLog(store, new Follower(new SentData()))
  const state = { term: 0, log: Array.from({ length: 500 }, (_, index) => ({ index, value: 'x' })), votes: new Set() }
  for (let event = 1; event <= 1_000; event++) {
    state.term = event
    if (event % 10 === 0) state.log.push({ index: state.log.length, value: `at ${event}` })
    if (event % 100 === 0) state.log.splice(0, 5)
    log.take(event, state)
  }
  expect(store.size).toBeLessThanOrEqual(1 << 20)
  const middle = log.at(505) as unknown as typeof state
  expect(middle).toMatchObject({ term: 505 })
  expect(middle.log).toHaveLength(500 + 50 - 25)
  expect(middle.log.at(-1)).toEqual({ index: 529, value: 'at 500' })
  log.at(1_000)
  expect(middle.log).toHaveLength(525)
})

test('captures functions, class instances and circular references', () => {
  const log = new DeltaLog(new Bytes(), new Follower(new SentData()))
  const state = {
    count: 1,
    log: function write() {},
    at: new (class Clock {
      ms = 5
    })(),
    self: undefined as unknown,
  }
  state.self = state
  log.take(1, state)
  state.at.ms = 6
  log.take(2, state)
  expect(log.at(1)).toMatchObject({ count: 1, log: '[function write]', at: { ms: 5 }, self: { self: { count: 1 } } })
  expect(log.at(2)).toMatchObject({ at: { ms: 6 } })
})
