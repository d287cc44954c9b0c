import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { RunResult } from '../../../explore/result.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { pipelineBugs } from '../../../nodes/pipeline/bugs/index.ts'
import { coffeeShop, pipelineRecovery } from '../../../scenarios/pipelines/coffee-shop.ts'
import { sized } from '../../support/extended.ts'

const SEEDS = Array.from({ length: 30 }, (_, seed) => seed + 1)
/** Saves searching for the bugs that the first seeds miss. */
const LATE_WITNESSES: Readonly<Record<string, number[]>> = { P01: [29], P03: [13, 18], P10: [3] }

const run = (seed: number, bug?: string): RunResult =>
  executeRun(
    coffeeShop,
    planRun(coffeeShop, seed, { ...coffeeShop.defaults, ...(bug && { bug }) }, { strategy: 'mixed' }),
  )

describe('the coffee shop pipeline under crashes', () => {
  test('delivers exact results exactly once and reaches every coverage property', () => {
    const results = sized([1, 2, 5, 16], SEEDS).map((seed) => run(seed))
    expect(
      results.filter(({ verdict }) => verdict !== 'ok').map(({ seed, violations }) => ({ seed, violations })),
    ).toEqual([])
    const seen = new Set(results.flatMap(({ sometimes }) => Object.keys(sometimes)))
    const coverageProperties = coffeeShop.properties(coffeeShop.defaults).filter(({ kind }) => kind === 'sometimes')
    expect([...seen].sort()).toEqual(coverageProperties.map(({ name }) => name).sort())
  })

  test('sends only messages that match its schemas', () => {
    const plan = planRun(coffeeShop, 3, coffeeShop.defaults)
    expect(executeRun(coffeeShop, plan, { wire: true }).traceHash).toBe(executeRun(coffeeShop, plan).traceHash)
  })
})

describe('planted bugs of pipelines', () => {
  // These bugs need a client to leave or return, or a worker to be replaced by its duplicate, in the middle of a
  // session. Scripted tests cover them.
  const staged = new Set(['as-published-ends', 'as-published-unbegun', 'W05'])
  const ofSweeps = pipelineBugs.filter(({ id }) => !staged.has(id) && id !== 'broker-deadlock')

  test('broker-deadlock stalls a run with small disks, which passes without it', () => {
    const violatedWith = (bug?: string): readonly string[] => {
      const plan = planRun(coffeeShop, 18, { ...coffeeShop.defaults, ...(bug && { bug }) })
      return executeRun(coffeeShop, plan).violations.map(({ property }) => property)
    }
    expect(violatedWith('broker-deadlock')).toContain('all sessions of living clients are answered')
    expect(violatedWith()).toEqual([])
  })

  for (const { id, violates } of ofSweeps) {
    test(`${id} violates "${violates}" within 30 runs`, () => {
      const isBroken = (seed: number): boolean => run(seed, id).violations.some(({ property }) => property === violates)
      expect((LATE_WITNESSES[id] ?? SEEDS).some(isBroken)).toBe(true)
    })
  }
})

test('sessions recover in a run where the broker loses its disk', () => {
  const result = executeRun(
    pipelineRecovery,
    planRun(pipelineRecovery, 51, pipelineRecovery.defaults, { strategy: 'mixed' }),
  )
  expect(result.violations).toEqual([])
  expect(Object.keys(result.sometimes)).toContain('the gateway detected that the broker lost data')
})
