import { expect, test } from 'vitest'
import { eventually } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import type { FaultMenu } from '../../../explore/scenario/scenario.ts'
import { isSurvivable } from '../../../explore/shrinking/claims.ts'
import type { Context, Disk } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'

const bytes = (length: number): Uint8Array => new Uint8Array(length)
const idle = () => ({ start: () => ({}), onMessage: () => {} })

/** Runs `work` in the first handler of a node whose disk holds 100 bytes. */
function onSmallDisk<T>(work: (disk: Disk) => T): T {
  const machine = () => ({ ...idle(), start: (ctx: Context<never>) => ({ result: work(ctx.disk) }) })
  const world = new World({
    seed: 1,
    protocol: {},
    nodes: [{ id: 'n1', role: 'server', machine }],
    faults: [{ id: 1, kind: 'small-disk', node: 'n1', atMs: 0, forMs: 10, capacityBytes: 100 }],
  })
  world.run(1)
  return world.state<{ result: T }>('n1')!.result
}

test('a write beyond the capacity fails and writes nothing, but one that just fits succeeds', () => {
  const left = onSmallDisk((disk) => {
    disk.append('a', bytes(60))
    expect(() => disk.append('b', bytes(41))).toThrow('ENOSPC: b')
    expect(() => disk.write('a', 100, bytes(1))).toThrow('ENOSPC: a')
    expect([disk.list(), disk.freeBytes()]).toEqual([['a'], 40])
    disk.write('a', 50, bytes(50))
    return disk.freeBytes()
  })
  expect(left).toBe(0)
})

test.each<[string, (disk: Disk) => void, number]>([
  ['an overwrite', (disk) => disk.write('a', 0, bytes(60)), 0],
  ['a removal', (disk) => disk.remove('a'), 60],
  ['a truncation', (disk) => disk.truncate('a', 50), 10],
  ['a rename over another file', (disk) => disk.rename('a', 'b'), 40],
])('on a full disk, %s succeeds and frees what it should', (_name, act, freeBytes) => {
  const left = onSmallDisk((disk) => {
    disk.append('a', bytes(60))
    disk.append('b', bytes(40))
    act(disk)
    return disk.freeBytes()
  })
  expect(left).toBe(freeBytes)
})

/** Its servers append to a log, and start a new one when the disk is nearly full if `rotates` is set. */
function logging(faults: FaultMenu, rotates = true) {
  return defineScenario({
    name: 'logging',
    about: 'Servers that log',
    protocol: {},
    defaults: { nodes: 3, clients: 0, durationMs: 2000 },
    maxRecoveryMs: 2000,
    server: () => ({
      ...idle(),
      start: (ctx: Context<never, 'tick'>) => {
        ctx.setTimer('tick', 20)
        return { lines: 0 }
      },
      onTimer: (state: { lines: number }, ctx: Context<never, 'tick'>) => {
        if (rotates && ctx.disk.freeBytes() < 100) ctx.disk.remove('log')
        ctx.disk.append('log', bytes(100))
        state.lines++
        ctx.setTimer('tick', 20)
      },
    }),
    client: idle,
    operation: () => null,
    faults,
    properties: [
      eventually('all log', (view) =>
        view.nodes.every(({ state }) => (state as { lines: number })?.lines > 20) ? undefined : 'a log is stuck',
      ),
    ],
  })
}

test.each([
  [true, 'ok'],
  [false, 'violated'],
])('the capacity lasts through the recovery phase (frees space: %s)', (rotates, verdict) => {
  const scenario = logging({ diskBytes: { server: 1000 } }, rotates)
  const plan = planRun(scenario, 1, scenario.defaults, { nemesis: ['small-disk'] })
  expect(executeRun(scenario, plan).verdict).toBe(verdict)
  // Shrinking must not take the servers for lost.
  expect(isSurvivable(scenario, plan)).toBe(true)
})

function listCapacities(faults: FaultMenu): readonly (readonly number[])[] {
  const scenario = logging(faults)
  const plans = Array.from({ length: 40 }, (_, seed) => planRun(scenario, seed + 1, scenario.defaults))
  return plans.map((plan) => plan.faults.flatMap((fault) => (fault.kind === 'small-disk' ? [fault.capacityBytes] : [])))
}

test('some runs give all nodes of the role one size from the range', () => {
  const small = listCapacities({ diskBytes: { server: [1000, 2000] } }).filter((sizes) => sizes.length > 0)
  expect(small.length).toBeGreaterThan(3)
  expect(small.length).toBeLessThan(20)
  for (const sizes of small) expect(sizes).toEqual([sizes[0], sizes[0], sizes[0]])
  expect(small.flat().every((size) => size >= 1000 && size <= 2000)).toBe(true)
  expect(new Set(small.flat()).size).toBeGreaterThan(1)
})

test.each<FaultMenu>([{}, { diskBytes: { server: 1000 }, without: ['small-disk'] }])(
  'no run has small disks with the fault model %j',
  (faults) => expect(listCapacities(faults).flat()).toEqual([]),
)

test.each<[FaultMenu['diskBytes'], RegExp]>([
  [{ sever: 1000 }, /diskBytes.*sever/s],
  [{ server: [2, 1] }, /diskBytes.*range/s],
])('the capacities %j are refused', (diskBytes, words) => {
  expect(() => listCapacities({ diskBytes: diskBytes! })).toThrow(words)
})
