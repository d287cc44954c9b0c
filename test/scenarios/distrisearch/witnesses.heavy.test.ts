import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { distriSearch } from '../../../scenarios/distrisearch.ts'
import { EXTENDED, sample } from '../../support/extended.ts'
import { withOneVersion } from '../support/one-version.ts'

/** For each planted bug: a seed that exposes it, and the violated property. Without the bug, the same seed passes. */
const WITNESSES = [
  ['as-published-clock', 9, 'a search finds the files as they are'],
  ['as-published-content', 1, 'a download gives the file as it is, and whole'],
  ['as-published-events', 5, 'every replica finds what it holds'],
  ['files-named-again', 16, 'all replicas are equal'],
  ['forgotten-token', 2, 'nobody heeds a coordinator that was replaced'],
  ['unfenced', 99, 'nobody heeds a coordinator that was replaced'],
  ['always-skipped', 1, 'after the faults, searches are complete and correct at every level'],
  ['answers-before-catch-up', 52, 'a restarted node catches up before it answers searches'],
  ['never-complete', 1, 'after the faults, searches are complete and correct at every level'],
  ['fixed-voters', 4, 'the voters are members'],
  ['no-failover', 7, 'the copies of a lost node are replaced'],
  ['no-return', 1, 'a node that returns is a member again'],
] as const

describe('planted bugs of DistriSearch', () => {
  for (const [bug, seed, property] of sample(WITNESSES, 3)) {
    test(`${bug} violates "${property}"`, () => {
      const run = (settings: object) =>
        executeRun(distriSearch, planRun(withOneVersion(distriSearch), seed, { ...distriSearch.defaults, ...settings }))
      expect(run({ bug }).violations.map((violation) => violation.property)).toContain(property)
      if (EXTENDED) expect(run({}).verdict).toBe('ok')
    })
  }

  test('each have a detection test in this file', () => {
    expect(distriSearch.bugs!.map(({ id }) => id)).toEqual(WITNESSES.map(([bug]) => bug))
  })
})
