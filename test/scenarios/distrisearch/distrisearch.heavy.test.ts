import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { distriSearch } from '../../../scenarios/distrisearch.ts'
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
