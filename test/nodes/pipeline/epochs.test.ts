import { expect, test } from 'vitest'
import { answers, sales, shops } from './support/shop-sums.ts'
import { gatewayOf, resultOf, sessionsKept, upload, WORKERS, workersOf, worldOf } from './support/world.ts'

const all = { shops, sales }

test('a gateway that has lost its disk has its clients begin anew, and stages forget what they had', () => {
  let begunAnew = 0
  for (let atMs = 10; atMs < 300; atMs += 10) {
    const world = worldOf([[upload(1, all, { rowsPerBatch: 1 })]], { seed: atMs, options: { rowsInMemory: 2 } })
    world.run(atMs)
    const before = gatewayOf(world).keeper
    const session = [...before.sessions.keys()][0]
    world.inject({ kind: 'kill', node: 'gateway', disk: 'empty', restartAfterMs: 20 })
    world.run(8_000)
    expect(world.findings).toEqual([])
    expect(resultOf(world, 'c1'), `lost at ${atMs}`).toEqual(answers)
    expect(sessionsKept(world)).toBe(0)
    const { epoch, ended } = gatewayOf(world).keeper
    expect(epoch).not.toBe(before.epoch)
    for (const { store } of workersOf(world))
      for (const keeper of store.keepers.values()) expect(keeper.epoch).toBe(epoch)
    for (const worker of WORKERS) expect(world.node(worker).disk.list('runs/')).toEqual([])
    if (session !== undefined && !ended.has(session)) begunAnew++
  }
  expect(begunAnew).toBeGreaterThan(5)
})

test('what a lost gateway has left stays where epochs are equal, as those of clocks may be', () => {
  const left = (bug?: string): number => {
    const world = worldOf([[upload(1, all, { rowsPerBatch: 1 })]], { options: { bug } })
    world.run(60)
    world.inject({ kind: 'kill', node: 'c1', forGood: true })
    world.inject({ kind: 'kill', node: 'gateway', disk: 'empty', restartAfterMs: 20 })
    world.run(10_000)
    return sessionsKept(world)
  }
  expect(left()).toBe(0)
  expect(left('as-published-clock')).toBeGreaterThan(0)
})

test('a gateway that only crashes keeps its epoch, and its sessions go on', () => {
  const world = worldOf([[upload(1, all, { rowsPerBatch: 1 })]])
  world.run(60)
  const { epoch, sessions } = gatewayOf(world).keeper
  const [session] = sessions.keys()
  world.inject({ kind: 'power-loss', node: 'gateway', restartAfterMs: 20 })
  world.run(5_000)
  expect(gatewayOf(world).keeper).toMatchObject({ epoch, ended: new Map([[session, { reason: 'answered' }]]) })
  expect(resultOf(world, 'c1')).toEqual(answers)
})

test('a gateway hears the epoch of every stage, though workers crash before anything has begun', () => {
  for (const node of ['broker', 'gateway', ...WORKERS])
    for (let atMs = 1; atMs < 80; atMs += 3) {
      const world = worldOf([[upload(1, all)]], { seed: atMs })
      world.run(atMs)
      world.inject({ kind: atMs % 2 === 0 ? 'kill' : 'power-loss', node, restartAfterMs: 5 })
      world.run(5_000)
      expect(resultOf(world, 'c1'), `${node} at ${atMs}`).toEqual(answers)
    }
})
