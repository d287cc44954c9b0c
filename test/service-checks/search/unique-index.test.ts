import { expect, test } from 'vitest'
import type { Cause } from '../../../service-checks/results/finding-cause.ts'
import { suggestIndex, withTestedIndex } from '../../../service-checks/search/explain/unique-index.ts'

function suggest(matches: string[], row: object, body: object, evidence: object = {}) {
  const suggestion = suggestIndex({
    lookup: { statement: { matches }, source: { code: "WHERE status = 'open'" } },
    insert: {},
    row,
    requests: [{ arguments: { path: [], query: {}, body } }],
    oldValues: [],
    insertsAgain: false,
    isRefusedSerially: false,
    ...evidence,
  } as never)
  return Object.keys(suggestion).join()
}

const EMAIL = { email: 'ann@example.com' }
const AREA = { courier_id: 7, code: 'a1' }
const SEAT = { show_id: 7, seat: 12, guest: 'g1' }
const REFUSED = { isRefusedSerially: true }

test.each<[string, string, ...Parameters<typeof suggest>]>([
  ['an address that the request sends', 'index', ['email'], EMAIL, { ...EMAIL, roles: ['reader'] }],
  ['an address that another row has', 'possibleIndex', ['email'], EMAIL, EMAIL, { oldValues: [EMAIL.email] }],
  ['the parent of items in an array', 'parentKey', ['courier_id'], AREA, { areas: [{ code: 'a1' }] }],
  ['the parent of rows that are replaced', 'parentKey', ['courier_id'], AREA, {}, { insertsAgain: true }],
  ['a parent that may get only one list', 'possibleIndex', ['courier_id'], AREA, { areas: ['a1'] }, REFUSED],
  ['one reference', 'possibleIndex', ['courier_id'], AREA, AREA, REFUSED],
  ['a value of an item', 'possibleIndex', ['courier_id', 'code'], AREA, { areas: ['a1'] }],
  ['a reference and a state', 'index', ['user_id', 'status'], { user_id: 7, status: 'open' }, {}],
  ['two numbers, for which a second request is refused', 'index', ['show_id', 'seat'], SEAT, SEAT, REFUSED],
  ['two numbers, beside which the rows may differ', 'possibleIndex', ['show_id', 'seat'], SEAT, SEAT],
])('a lookup by %s gives %s', (_, expected, ...evidence) => expect(suggest(...evidence)).toBe(expected))

test.each([
  ['postgres', true],
  ['mongodb', false],
])('in %s, an index allows two rows with null: %s', (store, isKept) => {
  const steps = [{ role: 'stale read', to: 'db', statement: { store } }]
  const cause = { kind: 'stale read', steps, data: { table: 'users', index: { columns: ['email'], where: [] } } }
  const tested = withTestedIndex(cause as unknown as Cause, () => [[{ email: null }, { email: null }]])
  expect(tested === (cause as unknown)).toBe(isKept)
})
