import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { RunResult } from '../../../explore/result.ts'
import { exclusionBugs } from '../../../nodes/mutual-exclusion/bugs/index.ts'
import { mutualExclusion } from '../../../scenarios/mutual-exclusion.ts'
import type { Fault } from '../../../sim/faults/faults.ts'

const SEEDS = Array.from({ length: 30 }, (_, seed) => seed + 1)

const planOf = (seed: number, bug?: string): ReturnType<typeof planRun> =>
  planRun(mutualExclusion, seed, { ...mutualExclusion.defaults, ...(bug && { bug }) }, { strategy: 'mixed' })
const run = (seed: number, bug?: string): RunResult => executeRun(mutualExclusion, planOf(seed, bug))
const broken = ({ violations }: RunResult): readonly string[] => violations.map(({ property }) => property)

describe('mutual exclusion by Ricart and Agrawala', () => {
  test('lets one node at a time into the lock, and every node in time', () => {
    const results = SEEDS.map((seed) => run(seed))
    expect(
      results.filter(({ verdict }) => verdict !== 'ok').map(({ seed, violations }) => ({ seed, violations })),
    ).toEqual([])
    const seen = new Set(results.flatMap(({ sometimes }) => Object.keys(sometimes)))
    expect([...seen].sort()).toEqual(['a node waits until another leaves', 'two nodes ask with the same number'])
  })

  test('serves nobody while a node is down, as every node must agree', () => {
    const faults: readonly Fault[] = [{ id: 1, kind: 'kill', node: 'n4', atMs: 0, forGood: true }]
    const plan = { ...planOf(1), faults }
    expect(executeRun(mutualExclusion, plan).operations.ok).toBe(0)
  })

  test('comes back from an outage on slow disks, as it drops what has waited too long', () => {
    const faults: readonly Fault[] = [{ id: 1, kind: 'pause', node: 'register', atMs: 0, forMs: 5_999 }]
    const plan = { ...planOf(1), syncMs: [20, 80] as const, faults }
    const soonAfter = executeRun(mutualExclusion, plan).history.filter(
      ({ invokedAtMs }) => invokedAtMs >= plan.calmAtMs && invokedAtMs < plan.calmAtMs + 2_000,
    )
    expect(soonAfter.map(({ outcome }) => outcome)).toContain('ok')
  })

  test('says nothing that its schemas would refuse', () => {
    expect(executeRun(mutualExclusion, planOf(3), { wire: true }).traceHash).toBe(run(3).traceHash)
  })
})

describe('planted bugs of mutual exclusion', () => {
  /** The seed of a run that shows each bug; the right nodes pass the same run. */
  const WITNESSES = {
    Q02: 1,
    Q03: 20,
    'Q03-restart': 38,
    'as-published-majority': 1,
    'no-tie-break': 1,
    'forgotten-number': 6,
    'retry-storm': 2,
  }

  test.each(Object.entries(WITNESSES))('%s shows in run %d', (bug, seed) => {
    expect(broken(run(seed, bug))).toContain(exclusionBugs.find(({ id }) => id === bug)!.violates)
    expect(run(seed).verdict).toBe('ok')
  })
})
