import { describe, expect, test } from 'vitest'
import { isPlainDeletion, isSignOut } from '../../../service-checks/search/judge/deletion.ts'
import { SerialRuns } from '../../../service-checks/search/judge/serial-runs.ts'
import { call, insert, masksWith, remove, serial, specWith, type Tables, update } from './support/records.ts'

const SESSION_GONE: Tables = { 'db/sessions': remove({ id: 'abc' }) }

/** The serial runs of a POST to `/things/SEGMENT`, and of the call that follows it. */
function runsOf({ tables = SESSION_GONE, segment = 'current', body = {}, second = 'a 401' }) {
  const requests = [{ method: 'POST', arguments: { path: ['', 'things', segment], query: {}, body } }]
  const first = call('a', { ok: true })
  const references = [serial([]), serial([first], tables, { requests }), serial([first, second], tables)]
  return new SerialRuns(specWith(), masksWith(), references)
}

describe('a call is a sign-out', () => {
  test.each([
    ['if it removes a row, and a second one is unauthorized', {}, true],
    ['if it also writes a log', { tables: { ...SESSION_GONE, 'db/log': insert({ text: 'bye' }) } }, true],
    ['not if it changes another table', { tables: { ...SESSION_GONE, 'db/users': update({ n: 1 }, { n: 2 }) } }, false],
    ['not if it presents a code', { body: { code: 'abc' } }, false],
    ['not if its path names the row', { segment: 'abc' }, false],
    ['not if a second one gets another refusal', { second: 'a 409' }, false],
    ['not if a second one succeeds', { second: 'a' }, false],
    ['not if only another operation is unauthorized', { second: 'b 401' }, false],
  ])('%s', (_, setup, expected) => {
    expect(isSignOut('a', runsOf(setup))).toBe(expected)
  })

  test('not if it has never succeeded', () => {
    expect(isSignOut('c', runsOf({}))).toBe(false)
  })
})

test.each([
  [{ id: 'abc' }, 'abc', false],
  [{ id: 'abc' }, 'other', true],
  [{ id: 'ticket:abc' }, 'abc', false],
  [{ id: 'a b' }, 'a%20b', false],
  [{ id: 'a b' }, 'a b', false],
  [{ id: 7, note: '' }, 'other', true],
  [{ id: 7, tags: ['abc'] }, 'abc', true],
])('a POST that removes %j at /things/%s, and is then denied, is a plain deletion: %s', (row, segment, expected) => {
  const runs = runsOf({ tables: { 'db/tickets': remove(row) }, segment, second: 'a 403' })
  expect(isPlainDeletion('a', runs)).toBe(expected)
})
