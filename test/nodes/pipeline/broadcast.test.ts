import { expect, test } from 'vitest'
import type { Pipeline } from '../../../nodes/pipeline/declaration/pipeline.ts'
import type { BrokerMessage } from '../../../nodes/broker/messages.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import { answers, sales, shops, shopSums } from './support/shop-sums.ts'
import { resultOf, sessionsKept, upload, WORKERS, workersOf, worldOf } from './support/world.ts'

/** Each sale gets the name of its shop before anything is summed up. */
const { sold, named, of_batch, sums, best } = shopSums.stages
const pipeline: Pipeline = {
  ...shopSums,
  stages: {
    sold,
    named: { ...named, from: 'sold', broadcast: true, instances: 2 },
    of_batch: { ...of_batch, from: 'named' },
    sums,
    best: { ...best, from: 'sums' },
  },
}

test('a join with a broadcast table gives batches on as they come, and any instance takes any of them', () => {
  const many = Array.from({ length: 200 }, (_, place) => ['abc'[place % 3]!, '1'])
  const world = worldOf([[upload(1, { shops, sales: many })]], { pipeline })
  const takers = new Set<string>()
  let mostKept = 0
  world.rule<BrokerMessage>(({ message, to }) => {
    if (message.type === 'basic.deliver' && message.consumer === 'named') takers.add(to)
    return 'pass'
  })
  for (let atMs = 100; atMs <= 5_000; atMs += 20) {
    world.run(atMs)
    for (const { store } of workersOf(world))
      for (const { kept } of store.keepers.get('named')!.sessions.values())
        mostKept = Math.max(mostKept, kept.lists.get('sold')?.length ?? 0)
  }
  expect(resultOf(world, 'c1')).toHaveProperty('best', [
    ['Harbour', '67'],
    ['Old Town', '67'],
  ])
  expect([...takers].sort()).toEqual(WORKERS)
  expect(mostKept).toBe(0)
})

test('what comes before the table waits for it, on the disk where it is much, unless the join has the bug P12', () => {
  const closed = Array.from({ length: 50 }, (_, place) => [`closed ${place}`, 'Closed'])
  const tableLast = (bug?: string): readonly [PlainData, number] => {
    const uploads = [[upload(1, { sales, shops: [...closed, ...shops] }, { rowsPerBatch: 1 })]]
    const world = worldOf(uploads, { pipeline, options: { bug, rowsInMemory: 5 } })
    let mostOnDisk = 0
    for (let atMs = 20; atMs <= 8_000; atMs += 20) {
      world.run(atMs)
      for (const node of WORKERS) mostOnDisk = Math.max(mostOnDisk, world.node(node).disk.list('runs/named/').length)
    }
    return [resultOf(world, 'c1'), mostOnDisk]
  }
  const [right, mostOnDisk] = tableLast()
  expect(right).toEqual(answers)
  expect(mostOnDisk).toBeGreaterThan(2)
  expect(tableLast('P12')[0]).not.toEqual(answers)
})

test('such a join loses and doubles nothing where a node crashes, and forgets its table in the end', () => {
  for (const tables of [
    { shops, sales },
    { sales, shops },
  ])
    for (const [place, node] of ['broker', 'gateway', ...WORKERS].entries())
      for (let atMs = 15 + 5 * place; atMs < 250; atMs += 30) {
        const kind = atMs % 20 < 10 ? 'kill' : 'power-loss'
        const world = worldOf([[upload(1, tables)]], { pipeline, seed: atMs, options: { rowsInMemory: 5 } })
        world.run(atMs)
        world.inject({ kind, node, restartAfterMs: 30 })
        world.run(6_000)
        expect(world.findings).toEqual([])
        expect(resultOf(world, 'c1'), `${kind} of ${node} at ${atMs}`).toEqual(answers)
        expect(sessionsKept(world)).toBe(0)
        for (const worker of WORKERS) expect(world.node(worker).disk.list('runs/')).toEqual([])
      }
})
