import { expect, test } from 'vitest'
import { trackerOf } from '../../../stores/contract/change-tracker.ts'
import { type DataAccess, mayRead, mayTouch, unionOf } from '../../../stores/contract/data-access.ts'
import type { Comparison } from '../../../stores/contract/row-filters.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'

function reading(comparison: Comparison, value: string): DataAccess {
  const rows = [{ table: 't', reads: [[{ column: 'c', comparison, values: [value] }]], writes: [] }]
  return { effect: 'read', reads: ['t'], writes: [], changed: [], rows }
}

test.each<[Comparison, string, stored: unknown, boolean]>([
  ['integer', '7', 7, true],
  ['integer', '7', 8, false],
  ['integer', '7', null, false],
  ['integer', '7', undefined, true],
  ['integer', '7', [7], true],
  ['integer', '9007199254740993', '9007199254740992', false],
  ['text', 'ada', 'Ada', false],
  ['caseless', 'ada', 'Ada  ', true],
  ['caseless', 'ada', 'Adá', true],
  ['caseless', 'ada', 'Bob', false],
  ['uuid', 'a'.repeat(32), 'AAAAAAAA-aaaa-aaaa-aaaa-aaaaaaaaaaaa', true],
  ['uuid', 'a'.repeat(32), 'baaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa', false],
])('a filter for the %s %s may touch the value %j: %s', (comparison, value, stored, expected) => {
  expect(mayTouch(reading(comparison, value), 'T', { c: stored })).toBe(expected)
})

test('a table stays filtered only if every request filters it', () => {
  const scan: DataAccess = { effect: 'read', reads: ['t'], writes: [], changed: [] }
  const both = unionOf([reading('integer', '1'), reading('integer', '2')])
  expect([1, 2, 3].map((c) => mayTouch(both, 't', { c }))).toEqual([true, true, false])
  expect(mayTouch(unionOf([both, scan]), 't', { c: 3 })).toBe(true)
  expect(mayTouch(unionOf([both, { ...scan, reads: 'all' }]), 't', { c: 3 })).toBe(true)
  expect(mayTouch(unionOf([both, scan]), 'u', { c: 3 })).toBe(false)
})

test('a plain insert writes rows and reads none', () => {
  const rows = [{ table: 't', reads: [], writes: [[]] }]
  const insert: DataAccess = { effect: 'commit', reads: ['t'], writes: ['t'], changed: ['t'], rows }
  expect([mayRead(insert, 't', {}), mayTouch(insert, 't', {})]).toEqual([false, true])
  expect(mayRead({ ...insert, rows: undefined }, 't', {})).toBe(true)
})

test('a service that has only snapshots is tracked by comparing them', async () => {
  let rows: StoredRow[] = [{ n: 1 }, { n: 1 }, { n: 2 }]
  const snapshot = async () => ({ tables: { t: { rows }, same: { rows: [{ n: 1 }] } } })
  const tracker = await trackerOf({ snapshot }, await snapshot())
  rows = [{ n: 2 }, { n: 3 }, { n: 1 }]
  expect(await tracker.changes()).toEqual({
    tables: { t: { key: [], removed: [{ n: 1 }], added: [{ n: 3 }] } },
    held: 0,
  })
  expect(tracker.reset).toBeUndefined()
})
