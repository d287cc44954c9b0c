import { expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import type { RunResult } from '../../explore/result.ts'
import { executeRun } from '../../explore/run/run.ts'
import { faultTable } from '../../reports/fault-table.ts'
import { PLAIN } from '../../reports/text/style.ts'
import { rollingUpgrade } from '../../scenarios/rolling-upgrade.ts'
import { sized } from '../support/extended.ts'

const seedsUpTo = (length: number): readonly number[] => Array.from({ length }, (_, index) => index + 1)
const run = (seed: number, bug?: string): RunResult =>
  executeRun(rollingUpgrade, planRun(rollingUpgrade, seed, { ...rollingUpgrade.defaults, ...(bug && { bug }) }))

test('the set survives rollouts and rollbacks, and a summary counts the completed ones', () => {
  const results = seedsUpTo(sized(20, 1000)).map((seed) => run(seed))
  expect(results.flatMap(({ violations }) => violations)).toEqual([])
  expect(results.some(({ faults }) => 'rollback' in faults)).toBe(true)
  const { faults } = results.find(({ sometimes }) => 'a server converted its disk' in sometimes)!
  expect(faultTable(faults, PLAIN).at(-1)).toBe('  upgrades    1 run upgraded every server')
})

test.each(rollingUpgrade.bugs!)('$id violates "$violates" within 100 runs', ({ id, violates }) => {
  expect(seedsUpTo(100).some((seed) => run(seed, id).violations[0]?.property === violates)).toBe(true)
})
