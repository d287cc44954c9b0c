import { expect, test, vi } from 'vitest'
import { hashPlain } from '../../../sim/encoding/hash.ts'
import { Broadcast } from '../../../sim/network/broadcast.ts'

const table = [{ key: 'a' }, { key: 'b' }]

function openBroadcast(): Broadcast {
  const broadcast = new Broadcast()
  broadcast.setOpen(true)
  return broadcast
}

test('the copies of a message for several receivers are measured once', () => {
  const broadcast = openBroadcast()
  const measure = vi.fn<() => number>(() => 7)
  const copies = [1, 2, 3].map(() => ({ type: 'beat', table }))
  expect(copies.map((copy) => broadcast.sizeOf(copy, measure))).toEqual([7, 7, 7])
  expect(measure).toHaveBeenCalledOnce()
})

test.each([
  ['another value', { type: 'beat', table, term: 2 }],
  ['another field', { type: 'beat', table, other: undefined }],
  ['fewer fields', { type: 'beat', table }],
  ['another type', { type: 'ping', table, term: 1 }],
])('a message with %s gets its own hash', (_, message) => {
  const broadcast = openBroadcast()
  const earlier = { type: 'beat', table, term: 1 }
  broadcast.hashOf(earlier)
  expect(broadcast.hashOf(message)).toBe(hashPlain(message, 0))
})

test('a value that a later handler has changed is hashed again', () => {
  const broadcast = openBroadcast()
  const message = { type: 'beat', items: [1] }
  broadcast.hashOf(message)
  broadcast.setOpen(false)
  message.items.push(2)
  expect(broadcast.hashOf(message)).toBe(hashPlain(message, 0))
  message.items.push(3)
  expect(broadcast.hashOf(message)).toBe(hashPlain(message, 0))
})

test('an instance of a class is refused even after a plain message with the same fields', () => {
  class Beat {
    readonly type = 'beat'
  }
  const broadcast = openBroadcast()
  broadcast.encodingOf({ type: 'beat' })
  expect(() => broadcast.encodingOf(new Beat())).toThrow(TypeError)
})
