import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { RunResult } from '../../../explore/result.ts'
import { snapshotBugs } from '../../../nodes/distributed-snapshot/bugs/index.ts'
import { distributedSnapshot } from '../../../scenarios/distributed-snapshot.ts'

const SEEDS = Array.from({ length: 20 }, (_, seed) => seed + 1)

const planOf = (seed: number, bug?: string): ReturnType<typeof planRun> =>
  planRun(distributedSnapshot, seed, { ...distributedSnapshot.defaults, ...(bug && { bug }) })
const run = (seed: number, bug?: string): RunResult => executeRun(distributedSnapshot, planOf(seed, bug))

describe('distributed snapshots', () => {
  test('contain each item exactly once, whether it was at a node or in flight', () => {
    const results = SEEDS.map((seed) => run(seed))
    expect(
      results.filter(({ verdict }) => verdict !== 'ok').map(({ seed, violations }) => ({ seed, violations })),
    ).toEqual([])
    expect(results.every(({ operations }) => operations.ok > 0)).toBe(true)
  })

  test('send only messages that match their schemas', () => {
    expect(executeRun(distributedSnapshot, planOf(3), { wire: true }).traceHash).toBe(run(3).traceHash)
  })

  test.each(snapshotBugs)('$id is detected with seed 1', ({ id, violates }) => {
    expect(run(1, id).violations.map(({ property }) => property)).toEqual([violates])
  })
})
