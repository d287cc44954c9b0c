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
  test('converges on all replicas without losing a change', () => {
    const results = SEEDS.map((seed) => run(seed))
    expect(results.flatMap(({ violations }) => violations)).toEqual([])
    expect(results.some(({ sometimes }) => 'two replicas were renamed at the same count' in sometimes)).toBe(true)
  })

  test('sends only messages that match its schemas', () => {
    expect(run(3, undefined, true).traceHash).toBe(run(3).traceHash)
  })

  /** A seed that exposes each bug. The correct implementation passes with the same seed. */
  test.each(Object.entries({ Q08: 21, Q09: 15 }))('the planted bug %s is detected with seed %d', (bug, seed) => {
    expect(run(seed, bug).violations.map(({ property }) => property)).toContain(
      replicaBugs.find(({ id }) => id === bug)!.violates,
    )
    expect(run(seed).verdict).toBe('ok')
  })
})
