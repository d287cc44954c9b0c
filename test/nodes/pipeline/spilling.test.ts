import { expect, test } from 'vitest'
import { shopSums } from './support/shop-sums.ts'
import { resultOf, upload, WORKERS, workersOf, worldOf } from './support/world.ts'

/** Forty shops with three sales each, in distant batches. The last shops have the highest totals. */
const ids = Array.from({ length: 40 }, (_, place) => `s${place}`)
const tables = {
  shops: ids.map((id) => [id, `Shop ${id}`]),
  sales: [1, 10, 100].flatMap((factor) => ids.map((id, place) => [id, String(factor * place)])),
}
const answers = {
  best: [
    ['Shop s39', '4329'],
    ['Shop s38', '4218'],
  ],
  refused: [],
}
const options = { rowsInMemory: 4, journalBytes: 2_000 }

test('keys that do not fit in memory spill to disk and are merged at the end', () => {
  const world = worldOf([[upload(1, tables, { rowsPerBatch: 10 })]], { options })
  const onDisk = new Set<string>()
  let maxInMemory = 0
  for (let atMs = 20; atMs <= 5_000; atMs += 20) {
    world.run(atMs)
    for (const { store } of workersOf(world))
      for (const { step, sessions } of store.keepers.values())
        for (const { kept, runs } of sessions.values()) {
          maxInMemory = Math.max(maxInMemory, kept.merged.size)
          for (const from of runs.keys()) onDisk.add(`${step} of ${from}`)
        }
  }
  expect(world.findings).toEqual([])
  expect(resultOf(world, 'c1')).toEqual(answers)
  expect([...onDisk].sort()).toEqual(['named of shops', 'sums of of_batch'])
  expect(maxInMemory).toBeLessThanOrEqual(4)
  for (const node of WORKERS) expect(world.node(node).disk.list('runs/')).toEqual([])
})

test('spilled rows are neither lost nor duplicated when a worker crashes', () => {
  for (const node of WORKERS)
    for (let atMs = 20; atMs < 260; atMs += 40) {
      const world = worldOf([[upload(1, tables, { rowsPerBatch: 10 })]], { options, seed: atMs })
      world.run(atMs)
      world.inject({ kind: atMs % 80 === 20 ? 'kill' : 'power-loss', node, restartAfterMs: 30 })
      world.run(8_000)
      expect(world.findings).toEqual([])
      expect(resultOf(world, 'c1'), `${node} at ${atMs}`).toEqual(answers)
      expect(world.node(node).disk.list('runs/')).toEqual([])
    }
})

test('an error while merging spilled rows fails only its own session', () => {
  const { sums } = shopSums.stages
  const merge: typeof sums.merge = (one, other) => {
    if (one.amount + other.amount > 4_300) throw new RangeError('the sum is too large')
    return sums.merge(one, other)
  }
  const pipeline = { ...shopSums, stages: { ...shopSums.stages, sums: { ...sums, merge } } }
  const few = { shops: tables.shops, sales: [['s1', '5']] }
  const world = worldOf([[upload(1, tables, { rowsPerBatch: 10 }), upload(2, few)]], { pipeline, options })
  world.run(10_000)
  expect(resultOf(world, 'c1', 1)).toBe('sums: the sum is too large')
  expect(resultOf(world, 'c1', 2)).toEqual({ best: [['Shop s1', '5']], refused: [] })
  for (const node of WORKERS) expect(world.node(node).disk.list('runs/')).toEqual([])
})
