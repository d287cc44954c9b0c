import { expect, test } from 'vitest'
import { answers, sales, shops } from './support/shop-sums.ts'
import { gatewayOf, resultOf, sessionsKept, upload, WORKERS, workersOf, worldOf } from './support/world.ts'

const all = { shops, sales }

test('after a gateway loses its disk, clients start over and stages drop the old sessions', () => {
  let restartedSessions = 0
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
    if (session !== undefined && !ended.has(session)) restartedSessions++
  }
  expect(restartedSessions).toBeGreaterThan(5)
})

test('clock-based epochs can collide and leak the sessions of a lost gateway', () => {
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

test('a gateway that crashes with its disk intact keeps its epoch and sessions', () => {
  const world = worldOf([[upload(1, all, { rowsPerBatch: 1 })]])
  world.run(60)
  const { epoch, sessions } = gatewayOf(world).keeper
  const [session] = sessions.keys()
  world.inject({ kind: 'power-loss', node: 'gateway', restartAfterMs: 20 })
  world.run(5_000)
  expect(gatewayOf(world).keeper).toMatchObject({ epoch, ended: new Map([[session, { reason: 'answered' }]]) })
  expect(resultOf(world, 'c1')).toEqual(answers)
})

test('the epoch handshake survives a crash of any node during startup', () => {
  for (const node of ['broker', 'gateway', ...WORKERS])
    for (let atMs = 1; atMs < 80; atMs += 3) {
      const world = worldOf([[upload(1, all)]], { seed: atMs })
      world.run(atMs)
      world.inject({ kind: atMs % 2 === 0 ? 'kill' : 'power-loss', node, restartAfterMs: 5 })
      world.run(5_000)
      expect(resultOf(world, 'c1'), `${node} at ${atMs}`).toEqual(answers)
    }
})
