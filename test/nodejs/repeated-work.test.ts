import crypto from 'node:crypto'
import { Script } from 'node:vm'
import { afterEach, expect, test, vi } from 'vitest'
import { DERIVED_KEYS } from '../../nodejs/modules/derived-keys.ts'
import { withinTime } from '../../nodejs/host/searches.ts'

afterEach(() => void vi.restoreAllMocks())

test('a match gets a time limit unless the very same one has ended before', () => {
  const limited = vi.spyOn(Script.prototype, 'runInContext')
  const text = 'a text that is long enough for a limit'
  const isLimited = (expression: RegExp, method = 'exec', input = text): boolean => {
    limited.mockClear()
    expect(withinTime(expression, method, input, () => 7)).toEqual({ value: 7 })
    return limited.mock.calls.length > 0
  }
  expect([isLimited(/(a+)+/y), isLimited(/(a+)+/y)]).toEqual([true, false])
  expect(isLimited(/(b+)+/y)).toBe(true)
  expect(isLimited(/(a+)+/g)).toBe(true)
  expect(isLimited(Object.assign(/(a+)+/y, { lastIndex: 2 }))).toBe(true)
  expect(isLimited(/(a+)+/y, 'split')).toBe(true)
  expect(isLimited(/(a+)+/y, 'exec', `${text}!`)).toBe(true)
})

test('a key is derived once, and each caller gets its own copy', () => {
  const items = ['password', Buffer.from('salt'), 3, 16, 'sha256'] as const
  const expected = crypto.pbkdf2Sync(...items)
  const derive = vi.spyOn(crypto, 'pbkdf2Sync')
  DERIVED_KEYS.pbkdf2Sync(...items).fill(0)
  expect(DERIVED_KEYS.pbkdf2Sync(...items)).toEqual(expected)
  expect(derive).toHaveBeenCalledOnce()
})

test('other arguments derive other keys, or throw as in Node', () => {
  const calls: Parameters<typeof crypto.scryptSync>[] = [
    ['a', 'b', 8, { N: 2 }],
    ['a', 'c', 8, { N: 2 }],
    ['a', 'b', 9, { N: 2 }],
    ['a', 'b', 8, Object.create({ N: 4 })],
    ['a', 'b', 8, Object.create({ N: 8 })],
    ['a', Buffer.from('xbx').subarray(1, 2), 8, { N: 2 }],
    ['a', Buffer.from('xbx').subarray(0, 1), 8, { N: 2 }],
  ]
  for (const items of calls) expect(DERIVED_KEYS.scryptSync(...items)).toEqual(crypto.scryptSync(...items))
  expect(() => DERIVED_KEYS.scryptSync('a', 'b', '8', { N: 2 })).toThrow(/keylen/)
})
