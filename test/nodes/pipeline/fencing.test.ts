import { describe, expect, test } from 'vitest'
import type { WorkerState } from '../../../nodes/pipeline/worker/state.ts'
import type { World } from '../../../sim/world.ts'
import { answers, sales, shops } from './support/shop-sums.ts'
import { gatewayOf, resultOf, startCopy, upload, worldOf } from './support/world.ts'

const tables = { shops, sales }
const SUPERSEDED = expect.stringContaining('replaced by another process')

/** A client in the middle of its upload, and another one that begins later. */
function busy(bug?: string): World {
  const uploads = [[upload(1, tables, { rowsPerBatch: 1 })], [upload(1, tables, { rowsPerBatch: 1, atMs: 3_000 })]]
  const world = worldOf(uploads, { options: { bug } })
  world.run(100)
  return world
}

function endings(world: World): readonly string[] {
  return [...gatewayOf(world).keeper.ended.values()].map(({ reason }) => reason)
}

describe('a worker slot is bound to one disk', () => {
  test('losing the disk makes clients restart their sessions', () => {
    const world = busy()
    world.inject({ kind: 'kill', node: 'w1', disk: 'empty', restartAfterMs: 50 })
    world.run(10_000)
    expect(world.findings).toEqual([])
    expect([resultOf(world, 'c1'), resultOf(world, 'c2')]).toEqual([answers, answers])
    expect(endings(world)).toEqual(['answered', 'answered'])
  })

  test('a second copy takes the slot and the first exits, except with bug W05', () => {
    const withCopy = (bug?: string): World => {
      const world = busy(bug)
      startCopy(world, 'copy', { bug })
      world.run(150)
      // Break the first copy's connection, so that the broker switches to the second.
      world.inject({ kind: 'stream-reset', from: ['w1'], to: ['broker'] })
      world.run(10_000)
      return world
    }
    const world = withCopy()
    expect([resultOf(world, 'c1'), resultOf(world, 'c2')]).toEqual([answers, answers])
    expect([world.node('w1').exitReason, world.node('copy').exitReason]).toEqual([SUPERSEDED, undefined])
    expect(resultOf(withCopy('W05'), 'c1')).toBeUndefined()
  })

  test('a partitioned copy that never learns of its replacement does not affect later sessions', () => {
    const world = busy()
    world.inject({ kind: 'partition', groups: [['w1'], ['broker']], forMs: 2_500 })
    world.rule(({ message, to }) => {
      const isAnswer = message.type === 'basic.deliver' && (message as { consumer?: string }).consumer === 'shops.inbox'
      return isAnswer && to === 'w1' ? 'drop' : 'pass'
    })
    startCopy(world, 'copy')
    world.run(2_800)
    expect(resultOf(world, 'c1')).toEqual(answers)
    world.inject({ kind: 'kill', node: 'copy', restartAfterMs: 1_000 })
    world.run(3_500)
    const { place, store } = world.state<WorkerState>('w1')!
    expect(place.aside.size).toBeGreaterThan(0)
    const { epoch } = gatewayOf(world).keeper
    for (const keeper of store.keepers.values()) expect(keeper.epoch).toBeLessThan(epoch)
    world.inject({ kind: 'kill', node: 'w1', forGood: true })
    world.run(10_000)
    expect(resultOf(world, 'c2')).toEqual(answers)
    expect(endings(world)).toEqual(['answered', 'answered'])
  })

  test('a worker restored from an old disk exits', () => {
    const world = busy()
    world.inject({ kind: 'kill', node: 'w1', restartAfterMs: 50 })
    world.run(1_000)
    expect(resultOf(world, 'c1')).toEqual(answers)
    world.inject({ kind: 'kill', node: 'w1', disk: 'old', restartAfterMs: 50 })
    world.run(2_000)
    expect(world.node('w1').exitReason).toEqual(SUPERSEDED)
  })

  test("a gateway that lost its disk recovers the latest epoch from the workers' claims", () => {
    let learned = 0
    for (let seed = 1; seed <= 8; seed++) {
      const world = worldOf([[upload(1, tables, { atMs: 1_000 })]], { seed })
      world.run(500)
      const before = gatewayOf(world).keeper.epoch
      world.inject({ kind: 'kill', node: 'gateway', disk: 'empty', restartAfterMs: 50 })
      world.run(8_000)
      expect(resultOf(world, 'c1')).toEqual(answers)
      const { epoch } = gatewayOf(world).keeper
      expect(epoch).toBeGreaterThan(before)
      if (epoch === before + 1) learned++
    }
    expect(learned).toBeGreaterThan(0)
  })
})
