import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { distriSearch, distriSearchRecovery } from '../../../scenarios/distrisearch.ts'
import { calmRun } from '../support/calm-run.ts'
import { EXTENDED, sample } from '../../support/extended.ts'

const run = (seed: number, settings: object = {}) =>
  executeRun(distriSearch, planRun(distriSearch, seed, { ...distriSearch.defaults, ...settings }))

describe('distrisearch', () => {
  test('finds and keeps every acknowledged file while nodes join, leave and fail', { timeout: 120_000 }, () => {
    const results = sample([1, 2, 3, 4, 5, 6], 2).map((seed) => run(seed))
    expect(
      results.flatMap(({ seed, violations, reason }) => (violations.length > 0 ? [{ seed, violations, reason }] : [])),
    ).toEqual([])
    const ok = results.map(({ operations }) => operations.ok).sort((one, other) => one - other)
    expect(ok[ok.length >> 1]! / distriSearch.defaults.operations).toBeGreaterThanOrEqual(0.6)
  })

  test('completes over 95% of operations without faults when writers number their versions and can retry', () => {
    expect(calmRun(distriSearch, 3)).toBeGreaterThan(0.95)
  })
})

test.runIf(EXTENDED)('distrisearch-recovery fails if nodes do not catch up, and passes if they do', () => {
  const violationsOf = (scenario: typeof distriSearch, seed: number) =>
    executeRun(scenario, planRun(scenario, seed, scenario.defaults)).violations
  const broken = { ...distriSearchRecovery, topology: distriSearch.topology }
  const seed = [1, 2, 3, 4, 5, 6, 7, 8].find((tried) => violationsOf(broken, tried).length > 0)!
  expect(violationsOf(broken, seed)).toMatchObject([{ property: expect.stringContaining('catches up before') }])
  expect(violationsOf(distriSearchRecovery, seed)).toEqual([])
})

test('a founding member that loses power during its first start still catches up', () => {
  const plan = planRun(distriSearchRecovery, 0x7a1302, distriSearchRecovery.defaults)
  expect(executeRun(distriSearchRecovery, plan).violations).toEqual([])
})
