import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { distriSearch } from '../../../scenarios/distrisearch.ts'
import { EXTENDED, sample } from '../../support/extended.ts'

/** For each planted bug: a seed that exposes it, and the violated property. Without the bug, the same seed passes. */
const WITNESSES = [
  ['as-published-clock', 4, 'a search finds the files as they are'],
  ['as-published-content', 1, 'a download gives the file as it is, and whole'],
  ['as-published-events', 63, 'a search finds the files as they are'],
  ['files-named-again', 12, 'all replicas are equal'],
  ['forgotten-token', 3, 'nobody heeds a coordinator that was replaced'],
  ['unfenced', 106, 'nobody heeds a coordinator that was replaced'],
] as const

describe('planted bugs of DistriSearch', () => {
  for (const [bug, seed, property] of sample(WITNESSES, 1)) {
    test(`${bug} violates "${property}"`, () => {
      const run = (settings: object) =>
        executeRun(
          distriSearch,
          planRun(distriSearch, seed, { ...distriSearch.defaults, ...settings }, { strategy: 'mixed' }),
        )
      expect(run({ bug }).violations.map((violation) => violation.property)).toContain(property)
      if (EXTENDED) expect(run({}).verdict).toBe('ok')
    })
  }

  test('each have a detection test in this file', () => {
    expect(distriSearch.bugs!.map(({ id }) => id)).toEqual(WITNESSES.map(([bug]) => bug))
  })
})
