import { expect, test } from 'vitest'
import { dhtBalance, dhtMerkle } from '../../bench/dht/dht.ts'
import { gossipRounds } from '../../bench/dht/dht-gossip.ts'

test('an event reaches all nodes in about log₂ N gossip intervals, and later under message loss', () => {
  for (const nodes of [8, 32]) {
    const [none, many] = [0, 0.3].map((loss) =>
      median([...gossipRounds(nodes, loss, 8, 1), ...gossipRounds(nodes, loss, 8, 2)]),
    )
    expect(none).toBeLessThan(1.5 * Math.log2(nodes))
    expect(many).toBeGreaterThan(none!)
    expect(many).toBeLessThan(3 * Math.log2(nodes))
  }
})

test('a joining node takes about 1/N of the keys, and no other keys move', () => {
  const figures = new Map(dhtBalance().map(({ name, value }) => [name, value]))
  expect(figures.get('table-moved-256-tokens')).toBeCloseTo(1, 1)
  expect(figures.get('table-balance-256-tokens')).toBeLessThan(1.2)
  for (const [name, value] of figures) if (name.includes('elsewhere')) expect(value).toBe(0)
})

test('equal replicas exchange one digest, and small differences cost far less than a full list', () => {
  const [equal, one, ten] = dhtMerkle().map(({ value }) => value)
  expect(equal).toBe(60)
  expect(one).toBeLessThan(10_000)
  expect(ten).toBeLessThan(60_000)
})

function median(values: readonly number[]): number {
  return [...values].sort((one, other) => one - other)[values.length >> 1]!
}
