import { expect, test } from 'vitest'
import type { Pipeline } from '../../../nodes/pipeline/declaration/pipeline.ts'
import type { BrokerMessage } from '../../../nodes/broker/messages.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import { answers, sales, shops, shopSums } from './support/shop-sums.ts'
import { resultOf, sessionsKept, upload, WORKERS, workersOf, worldOf } from './support/world.ts'

/** Joins each sale with its shop's name before aggregating. */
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

test('a broadcast join streams batches through any instance without storing them', () => {
  const many = Array.from({ length: 200 }, (_, place) => ['abc'[place % 3]!, '1'])
  const world = worldOf([[upload(1, { shops, sales: many })]], { pipeline })
  const takers = new Set<string>()
  let maxKept = 0
  world.rule<BrokerMessage>(({ message, to }) => {
    if (message.type === 'basic.deliver' && message.consumer === 'named') takers.add(to)
    return 'pass'
  })
  for (let atMs = 100; atMs <= 5_000; atMs += 20) {
    world.run(atMs)
    for (const { store } of workersOf(world))
      for (const { kept } of store.keepers.get('named')!.sessions.values())
        maxKept = Math.max(maxKept, kept.lists.get('sold')?.length ?? 0)
  }
  expect(resultOf(world, 'c1')).toHaveProperty('best', [
    ['Harbour', '67'],
    ['Old Town', '67'],
  ])
  expect([...takers].sort()).toEqual(WORKERS)
  expect(maxKept).toBe(0)
})

test('rows that arrive before the table wait and spill to disk, except with bug P12', () => {
  const closed = Array.from({ length: 50 }, (_, place) => [`closed ${place}`, 'Closed'])
  const tableLast = (bug?: string): readonly [PlainData, number] => {
    const uploads = [[upload(1, { sales, shops: [...closed, ...shops] }, { rowsPerBatch: 1 })]]
    const world = worldOf(uploads, { pipeline, options: { bug, rowsInMemory: 5 } })
    let maxOnDisk = 0
    for (let atMs = 20; atMs <= 8_000; atMs += 20) {
      world.run(atMs)
      for (const node of WORKERS) maxOnDisk = Math.max(maxOnDisk, world.node(node).disk.list('runs/named/').length)
    }
    return [resultOf(world, 'c1'), maxOnDisk]
  }
  const [right, maxOnDisk] = tableLast()
  expect(right).toEqual(answers)
  expect(maxOnDisk).toBeGreaterThan(2)
  expect(tableLast('P12')[0]).not.toEqual(answers)
})

test('a broadcast join stays exact under crashes and frees its table afterwards', () => {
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
