import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { RunResult } from '../../../explore/result.ts'
import { replicaBugs } from '../../../nodes/replicated-data/bugs/index.ts'
import { replicatedData } from '../../../scenarios/replicated-data.ts'

const SEEDS = Array.from({ length: 30 }, (_, seed) => seed + 1)

const run = (seed: number, bug?: string, wire = false): RunResult =>
  executeRun(
    replicatedData,
    planRun(replicatedData, seed, { ...replicatedData.defaults, ...(bug && { bug }) }, { strategy: 'mixed' }),
    {
      wire,
    },
  )

describe('replicated data', () => {
  test('comes to be the same everywhere, with every change in it', () => {
    const results = SEEDS.map((seed) => run(seed))
    expect(results.flatMap(({ violations }) => violations)).toEqual([])
    expect(results.some(({ sometimes }) => 'two replicas were renamed at the same count' in sometimes)).toBe(true)
  })

  test('says nothing that its schemas would refuse', () => {
    expect(run(3, undefined, true).traceHash).toBe(run(3).traceHash)
  })

  /** The seed of a run that shows each bug; the right replicas pass the same run. */
  test.each(Object.entries({ Q08: 21, Q09: 15 }))('the planted bug %s shows in run %d', (bug, seed) => {
    expect(run(seed, bug).violations.map(({ property }) => property)).toContain(
      replicaBugs.find(({ id }) => id === bug)!.violates,
    )
    expect(run(seed).verdict).toBe('ok')
  })
})
