import { describe, expect, test } from 'vitest'
import { defaultMonitorOptions } from '../../../nodes/monitor/state/monitor.ts'
import { talliesOf, triesOf } from '../../../nodes/monitor/state/tallies.ts'
import { WatchedPipeline } from './watched-pipeline.ts'

describe('leader election among monitors', () => {
  test('the highest running monitor leads and takes over again after a restart', () => {
    const pipeline = new WatchedPipeline()
    pipeline.world.run(3_000)
    expect(pipeline.leaders).toEqual(['m3'])
    pipeline.world.inject({ kind: 'kill', node: 'm3', restartAfterMs: 100 })
    pipeline.world.run(10_000)
    expect(pipeline.leaders).toEqual(['m2'])
    pipeline.world.run(30_000)
    expect(pipeline.leaders).toEqual(['m3'])
    expect(pipeline.monitor('m1').leader).toBe('m3')
  })

  test('a partition has a leader on each side, and healing leaves one in a higher epoch', () => {
    const pipeline = new WatchedPipeline()
    pipeline.world.run(3_000)
    pipeline.world.inject({
      kind: 'partition',
      groups: [
        ['m3', 'w1'],
        ['m1', 'm2', 'w2'],
      ],
      forMs: 60_000,
    })
    pipeline.world.run(50_000)
    expect(pipeline.leaders).toEqual(['m2', 'm3'])
    const epochs = ['m2', 'm3'].map((id) => pipeline.monitor(id).epoch)
    pipeline.world.run(70_000)
    expect(pipeline.leaders).toEqual(['m3'])
    expect(pipeline.monitor('m3').epoch).toBeGreaterThan(Math.max(...epochs))
  })

  test('a partial partition does not produce a second leader', () => {
    const pipeline = new WatchedPipeline()
    pipeline.world.inject({ kind: 'partition', groups: [['m1'], ['m3']], forMs: Infinity })
    pipeline.world.run(60_000)
    expect(pipeline.leaders).toEqual(['m3'])
    expect(pipeline.monitor('m2').leader).toBe('m3')
  })
})

describe('the leading monitor restarts nodes', () => {
  test.each(['crashes', 'hangs'] as const)('a worker that %s runs again within 25 seconds', (failure) => {
    const pipeline = new WatchedPipeline({}, failure === 'hangs' ? [['w1', 'hang']] : [])
    pipeline.world.run(500)
    if (failure === 'crashes') pipeline.world.inject({ kind: 'kill', node: 'w1', restartAfterMs: 100 })
    pipeline.world.run(1_000)
    expect(pipeline.process('w1')?.hangs).toBe(failure === 'hangs' ? true : undefined)
    pipeline.world.run(25_000)
    expect(pipeline.process('w1')).toMatchObject({ hangs: false, startedBy: 'm3' })
    expect(pipeline.notes('revives a node')).toHaveLength(1)
  })

  test('an unreachable worker is not restarted', () => {
    const pipeline = new WatchedPipeline()
    pipeline.world.run(3_000)
    pipeline.world.inject({ kind: 'partition', groups: [['m1', 'm2', 'm3', 'w2'], ['w1']], forMs: 60_000 })
    pipeline.world.run(200_000)
    expect(pipeline.notes('takes a node for dead')).toHaveLength(1)
    expect(pipeline.notes('revives a node')).toEqual([])
    expect(pipeline.process('w1')).toMatchObject({ hangs: false, startedBy: 'itself' })
  })

  test('restarts of a crash-looping worker stop at the limit, and the next leader does not resume them', () => {
    const pipeline = new WatchedPipeline({}, [['w1', 'break']])
    pipeline.world.run(600_000)
    const revivals = pipeline.notes('revives a node')
    expect(revivals).toHaveLength(defaultMonitorOptions.maxRevivals)
    const waits = revivals.slice(1).map(({ atMs }, place) => atMs - revivals[place]!.atMs)
    expect(waits).toEqual([...waits].sort((one, other) => one - other))
    pipeline.world.inject({ kind: 'kill', node: 'm3', forGood: true } as never)
    pipeline.world.run(1_200_000)
    expect(pipeline.leaders).toEqual(['m2'])
    expect(pipeline.notes('revives a node')).toHaveLength(defaultMonitorOptions.maxRevivals)
    expect(pipeline.notes('gives a node up').map(({ by }) => by)).toEqual(['m3', 'm2'])
  })

  test("a long uptime resets the restart count, which survives a monitor's power loss", () => {
    const pipeline = new WatchedPipeline()
    pipeline.world.run(500)
    pipeline.world.inject({ kind: 'kill', node: 'w1', restartAfterMs: 100 })
    pipeline.world.run(200_000)
    expect([...pipeline.monitor('m1').tallies.values()]).toEqual([{ node: 'w1', by: 'm3', revivals: 1, settled: 1 }])
    pipeline.world.inject({ kind: 'power-loss', node: 'm1', restartAfterMs: 100 })
    pipeline.world.run(240_000)
    expect(pipeline.process('m1')?.startedBy).toBe('m3')
    expect([...pipeline.monitor('m1').tallies.values()]).toContainEqual({
      node: 'w1',
      by: 'm3',
      revivals: 1,
      settled: 1,
    })
  })

  test('a late health reply from the old process does not reset the count of its replacement', () => {
    const pipeline = new WatchedPipeline()
    const { world } = pipeline
    world.run(99_000)
    world.rule(({ from, message }) => {
      const isLate = message.type === 'StopProcess' || (from === 'w1' && message.type === 'health/Ok')
      return isLate ? 'hold' : 'pass'
    })
    // By then three checks have failed and a fourth is pending.
    world.run(115_500)
    world.release(({ message }) => message.type === 'StopProcess')
    world.run(115_600)
    expect(pipeline.notes('revives a node')).toHaveLength(1)
    world.release()
    world.run(116_000)
    expect(triesOf(pipeline.monitor('m3').tallies, 'w1')).toBe(1)
  })

  test('restarts by a partitioned leader count even if another leader has reset its own count', () => {
    const byTwo = talliesOf([
      { node: 'w1', by: 'm2', revivals: 1, settled: 1 },
      { node: 'w1', by: 'm3', revivals: 3, settled: 0 },
      { node: 'w2', by: 'm3', revivals: 1, settled: 0 },
    ])
    expect(triesOf(byTwo, 'w1')).toBe(3)
  })
})
