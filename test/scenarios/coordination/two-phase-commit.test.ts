import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { RunResult } from '../../../explore/result.ts'
import { commitBugs } from '../../../nodes/two-phase-commit/bugs/index.ts'
import { twoPhaseCommit } from '../../../scenarios/two-phase-commit.ts'
import type { Fault } from '../../../sim/faults/faults.ts'

const SEEDS = Array.from({ length: 50 }, (_, seed) => seed + 1)

const planOf = (seed: number, bug?: string): ReturnType<typeof planRun> =>
  planRun(twoPhaseCommit, seed, { ...twoPhaseCommit.defaults, ...(bug && { bug }) }, { strategy: 'mixed' })
const run = (seed: number, bug?: string): RunResult => executeRun(twoPhaseCommit, planOf(seed, bug))
const broken = ({ violations }: RunResult): readonly string[] => violations.map(({ property }) => property)

describe('two-phase commit', () => {
  test('commits each transfer on all participants or on none', () => {
    const results = SEEDS.map((seed) => run(seed))
    expect(
      results.filter(({ verdict }) => verdict !== 'ok').map(({ seed, violations }) => ({ seed, violations })),
    ).toEqual([])
    expect(
      results.some(({ sometimes }) => 'a participant is in doubt while the coordinator is down' in sometimes),
    ).toBe(true)
  })

  test('blocks participants that have voted while the coordinator is down', () => {
    const plan = planOf(1)
    const [first] = plan.operations
    const atMs = first!.atMs
    // The votes are in flight 48 ms after the request, so the coordinator never receives them.
    const faults: readonly Fault[] = [{ id: 1, kind: 'kill', node: 'coordinator', atMs: atMs + 48, forGood: true }]
    const network = { latencyMs: [8, 8], loss: 0, duplication: 0 } as const
    const result = executeRun(twoPhaseCommit, { ...plan, operations: [first!], faults, network })
    expect(broken(result)).toEqual(['nobody stays in doubt'])
  })

  test('sends only messages that match its schemas', () => {
    expect(executeRun(twoPhaseCommit, planOf(3), { wire: true }).traceHash).toBe(run(3).traceHash)
  })
})

describe('planted bugs of two-phase commit', () => {
  /** A seed that exposes each bug. The correct implementation passes with the same seed. */
  const WITNESSES = { Q04: 205, Q05: 2, 'vote-in-memory': 5 }

  test.each(Object.entries(WITNESSES))('%s is detected with seed %d', (bug, seed) => {
    expect(broken(run(seed, bug))).toContain(commitBugs.find(({ id }) => id === bug)!.violates)
    expect(run(seed).verdict).toBe('ok')
  })
})
