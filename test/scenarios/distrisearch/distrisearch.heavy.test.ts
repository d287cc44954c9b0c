import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { distriSearch, distriSearchRecovery } from '../../../scenarios/distrisearch.ts'
import { distriSearchHealing } from '../../../scenarios/distrisearch-healing.ts'
import { calmRun } from '../support/calm-run.ts'

const run = (seed: number, settings: object = {}) =>
  executeRun(distriSearch, planRun(distriSearch, seed, { ...distriSearch.defaults, ...settings }))

describe('distrisearch', () => {
  test('finds and keeps every acknowledged file while nodes join, leave and fail', () => {
    // The median below needs all seeds, because the faults of a single one can stop half of the operations.
    const results = [1, 2, 3, 4, 5, 6].map((seed) => run(seed))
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

test.each([
  ['answers-before-catch-up', 27, 'acknowledged before it started'],
  ['always-skipped', 1, 'no complete answer'],
  ['never-complete', 1, 'no complete answer'],
])('distrisearch-recovery detects the planted bug %s from search responses', (bug, seed, summary) => {
  const plan = planRun(distriSearchRecovery, seed, { ...distriSearchRecovery.defaults, bug })
  expect(executeRun(distriSearchRecovery, plan).violations).toMatchObject([
    { summary: expect.stringContaining(summary) },
  ])
})

test('a founding member that loses power during its first start still catches up', () => {
  const plan = planRun(
    { ...distriSearchRecovery, adjustPlan: (drawn) => drawn },
    0x7a1302,
    distriSearchRecovery.defaults,
  )
  expect(executeRun(distriSearchRecovery, plan).violations).toEqual([])
})

test('a search that needs all replicas waits for one that is slower than the time after which others would stand in', () => {
  const plan = planRun(distriSearchRecovery, 5, distriSearchRecovery.defaults)
  expect(executeRun(distriSearchRecovery, plan).violations).toEqual([])
})

test.each([
  ['fixed-voters', 8, 'the voters are members'],
  ['no-failover', 2, 'the copies of a lost node are replaced'],
  ['no-return', 24, 'a node that returns is a member again'],
])('distrisearch-healing fails only with the planted bug %s', (bug, seed, property) => {
  const violated = (settings: object): readonly string[] => {
    const plan = planRun(distriSearchHealing, seed, { ...distriSearchHealing.defaults, ...settings })
    return executeRun(distriSearchHealing, plan).violations.map((violation) => violation.property)
  }
  expect(violated({})).toEqual([])
  expect(violated({ bug })).toContain(property)
})
