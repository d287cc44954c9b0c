import { describe, expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { RunResult } from '../../explore/result.ts'
import { monitorBugs } from '../../nodes/monitor/bugs/index.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { monitor } from '../../scenarios/monitor.ts'

const SEEDS = Array.from({ length: 20 }, (_, seed) => seed + 1)

const planOf = (seed: number, bug?: string): ReturnType<typeof planRun> =>
  planRun(monitor, seed, { ...monitor.defaults, ...(bug && { bug }) }, { strategy: 'mixed' })
const run = (seed: number, bug?: string): RunResult => executeRun(monitor, planOf(seed, bug))
const broken = ({ violations }: RunResult): readonly string[] => violations.map(({ property }) => property)

describe('monitors of a pipeline', () => {
  test('restart crashed and hung processes, including each other', () => {
    const results = SEEDS.map((seed) => run(seed))
    expect(
      results.filter(({ verdict }) => verdict !== 'ok').map(({ seed, violations }) => ({ seed, violations })),
    ).toEqual([])
    const seen = new Set(results.flatMap(({ sometimes }) => Object.keys(sometimes)))
    const coverageProperties = monitor.properties(monitor.defaults).filter(({ kind }) => kind === 'sometimes')
    expect([...seen].sort()).toEqual(coverageProperties.map(({ name }) => name).sort())
  })

  test('send only messages that match their schemas', () => {
    expect(executeRun(monitor, planOf(3), { wire: true }).traceHash).toBe(run(3).traceHash)
  })
})

describe('planted bugs of monitors', () => {
  /** A seed that exposes each bug. The correct implementation passes with the same seed. */
  const WITNESSES: Readonly<Record<string, number>> = {
    W01: 36,
    W02: 4,
    W04: 3,
    W05: 1,
    'as-published-health': 1,
    'as-published-limit': 3,
    'as-published-memory': 12,
    'as-published-start': 3,
  }

  test.each(Object.entries(WITNESSES))('%s is detected with seed %d', (bug, seed) => {
    expect(broken(run(seed, bug))).toContain(monitorBugs.find(({ id }) => id === bug)!.violates)
    expect(run(seed).verdict).toBe('ok')
  })

  test('bug as-published-answer is detected when a higher-ranked monitor responds and dies before taking over', () => {
    const faults: readonly Fault[] = [
      { id: 1, kind: 'kill', node: 'm3', atMs: 1_000, forGood: true },
      { id: 2, kind: 'kill', node: 'm2', atMs: 1_230, forGood: true },
    ]
    expect(broken(executeRun(monitor, { ...planOf(1, 'as-published-answer'), operations: [], faults }))).toEqual([
      'one monitor leads',
    ])
    expect(executeRun(monitor, { ...planOf(1), operations: [], faults }).verdict).toBe('ok')
  })

  test('each have a detection test in this file', () => {
    expect(monitorBugs.map(({ id }) => id)).toEqual([...Object.keys(WITNESSES), 'as-published-answer'].sort())
  })
})
