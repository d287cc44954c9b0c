import { expect, test } from 'vitest'
import { itemOf } from '../../../nodes/dht/state/items.ts'
import { NOTHING, write } from '../../../nodes/versions/siblings.ts'

const written = (actor: string, value: string) => write(NOTHING, NOTHING.clock, actor, value)

test('the items of one store share an equal clock, and keep their own values', () => {
  const store = new Map()
  const one = itemOf(store, 'a', written('n1', 'x'))
  const other = itemOf(store, 'b', written('n1', 'y'))
  expect(other.siblings.clock).toBe(one.siblings.clock)
  expect([one.siblings, other.siblings]).toEqual([written('n1', 'x'), written('n1', 'y')])
  expect(itemOf(new Map(), 'b', written('n1', 'y')).siblings.clock).not.toBe(one.siblings.clock)
})

test('clocks that only read alike are not shared', () => {
  const store = new Map()
  const twoWriters = { clock: new Map(Object.entries({ a: 1, b: 1 })), versions: [] }
  const oneWriter = { clock: new Map([['a:1 b', 1]]), versions: [] }
  expect(itemOf(store, 'a', twoWriters).siblings).toEqual(twoWriters)
  expect(itemOf(store, 'b', oneWriter).siblings).toEqual(oneWriter)
})
