import { describe, expect, test } from 'vitest'
import type { BrokerState } from '../../../nodes/broker/state/state.ts'
import { DISK_IS_FULL } from '../../../nodes/pipeline/keeping/room.ts'
import type { World } from '../../../sim/world.ts'
import { answers, sales, shops, shopSums } from './support/shop-sums.ts'
import { gatewayOf, resultOf, sessionsKept, upload, WORKERS, workersOf, worldOf } from './support/world.ts'

const FOREVER_MS = 1e9
const manySales = Array.from({ length: 6_000 }, () => ['a', '1'])
const large = upload(1, { shops, sales: manySales }, { rowsPerBatch: 100 })
const ofLarge = { best: [['Old Town', '6000']], refused: [] }
const small = (atMs: number): ReturnType<typeof upload> => upload(1, { shops, sales }, { atMs })
/** Without self-checks, no restart of a session hides a lost batch. */
const options = { selfChecks: false, deliveryLimit: 1_000 }

const brokerOf = (world: World): BrokerState => world.state<BrokerState>('broker')!
const parkedIn = (world: World): number => workersOf(world).reduce((all, { tally }) => all + tally.parked, 0)

function limitDisk(world: World, node: string, capacityBytes: number): void {
  world.inject({ kind: 'small-disk', node, capacityBytes, forMs: FOREVER_MS })
}

/** The workers join, and are then away for two seconds while the first upload runs. */
function withAbsentWorkers(world: World): World {
  world.run(100)
  for (const node of WORKERS) world.inject({ kind: 'kill', node, restartAfterMs: 2_000 })
  world.run(2_000)
  return world
}

function withFullBroker(world: World): World {
  limitDisk(world, 'broker', 48 * 1024)
  expect(brokerOf(withAbsentWorkers(world)).alarm).toBe('disk')
  return world
}

describe('a pipeline whose broker has filled up', () => {
  const late = { ...large, atMs: 200 }

  test.each([false, true])('finishes when the workers return (self-checks: %s)', (selfChecks) => {
    const world = withFullBroker(worldOf([[late]], { options: { ...options, selfChecks } }))
    world.run(20_000)
    expect(world.findings).toEqual([])
    expect(resultOf(world, 'c1')).toEqual(ofLarge)
    expect(parkedIn(world)).toBeGreaterThan(0)
    for (const { parking } of workersOf(world)) expect([...parking.waiting, ...parking.taken]).toEqual([])
  })

  test('stays full if the workers do not park their batches', () => {
    const world = withFullBroker(worldOf([[late]], { options: { ...options, bug: 'broker-deadlock' } }))
    world.run(20_000)
    expect([resultOf(world, 'c1'), brokerOf(world).alarm]).toEqual([undefined, 'disk'])
  })

  test('loses no parked batch in a power loss', () => {
    const world = withFullBroker(worldOf([[late]], { options }))
    world.run(2_101)
    world.run(5_000, () => parkedIn(world) > 4)
    world.run(world.nowMs + 30)
    expect(workersOf(world).flatMap(({ parking }) => parking.waiting)).not.toEqual([])
    for (const node of WORKERS) world.inject({ kind: 'power-loss', node, restartAfterMs: 30 })
    world.run(20_000)
    expect(resultOf(world, 'c1')).toEqual(ofLarge)
  })

  test('frees the space of an abandoned upload, and serves the next', () => {
    const world = withFullBroker(worldOf([[late], [small(8_000)]], { options }))
    world.inject({ kind: 'kill', node: 'c1', restartAfterMs: FOREVER_MS })
    world.run(20_000)
    expect(resultOf(world, 'c2')).toEqual(answers)
    expect([brokerOf(world).messages.size, sessionsKept(world)]).toEqual([0, 0])
  })

  test('finishes after a memory alarm', () => {
    const world = withAbsentWorkers(worldOf([[late]], { options, broker: { memoryBytes: 10_000 } }))
    expect(brokerOf(world).alarm).toBe('memory')
    world.run(20_000)
    expect(resultOf(world, 'c1')).toEqual(ofLarge)
  })

  test("fails the session if the workers' disks have no room either, and serves the next", () => {
    const world = worldOf([[late], [small(10_000)]], { options })
    for (const node of WORKERS) limitDisk(world, node, 19 * 1024)
    withFullBroker(world).run(20_000)
    expect(world.findings).toEqual([])
    expect(resultOf(world, 'c1')).toContain(DISK_IS_FULL)
    expect(resultOf(world, 'c2')).toEqual(answers)
  })

  test('is avoided by a gateway that limits its backlog', () => {
    const world = worldOf([[late]], { options: { ...options, maxBacklogBytes: 8_000 } })
    limitDisk(world, 'broker', 48 * 1024)
    expect(gatewayOf(withAbsentWorkers(world)).backlog.held.size).toBeGreaterThan(0)
    expect(brokerOf(world).log.liveBytes).toBeLessThan(16_000)
    world.run(20_000)
    expect(resultOf(world, 'c1')).toEqual(ofLarge)
  })
})

describe('a node with a small disk', () => {
  const distinct = Array.from({ length: 3_000 }, (_, place) => [`shop ${place}`.padEnd(60, '.'), '1'])
  const everySale = { from: 'sales', compare: () => 0, line: () => [] }
  const pipeline = { ...shopSums, answers: { ...shopSums.answers, everySale } }

  test.each([
    ['w1', 50_000],
    ['w1', 200],
    ['gateway', 50_000],
    ['gateway', 200],
  ])('%s fails a session that does not fit, and frees its space (rows in memory: %i)', (node, rowsInMemory) => {
    const tooLarge = upload(1, { shops, sales: distinct }, { rowsPerBatch: 100 })
    const world = worldOf([[tooLarge], [small(5_000)]], { pipeline, options: { ...options, rowsInMemory } })
    limitDisk(world, node, 64 * 1024)
    world.run(8_000)
    expect(world.findings).toEqual([])
    expect(resultOf(world, 'c1')).toContain(DISK_IS_FULL)
    expect(resultOf(world, 'c2')).toMatchObject(answers)
    for (const { store } of [gatewayOf(world), ...workersOf(world)].filter(
      (_, place) => place === (node === 'w1' ? 1 : 0),
    ))
      expect(store.journal.length).toBeLessThan(24 * 1024)
  })

  test('takes a session whose batches are larger than the disk, if its rows fit', () => {
    const repeated = Array.from({ length: 6_000 }, (_, place) => distinct[place % 50]!)
    const world = worldOf([[upload(1, { shops, sales: repeated }, { rowsPerBatch: 100 })]], { options })
    for (const node of WORKERS) limitDisk(world, node, 48 * 1024)
    world.run(10_000)
    expect(resultOf(world, 'c1')).toHaveProperty('best.0.1', '120')
  })
})

test('a pipeline remembers only its latest sessions', () => {
  const uploads = Array.from({ length: 110 }, (_, place) => upload(place, { shops: [], sales: [] }))
  const world = worldOf([uploads], { options: { ...options, maxEndedSessions: 100 } })
  world.run(60_000)
  expect(resultOf(world, 'c1', 109)).toEqual({ best: [], refused: [] })
  expect(gatewayOf(world).keeper.ended.size).toBe(100)
})
