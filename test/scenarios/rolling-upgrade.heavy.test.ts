import { expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import type { RunResult } from '../../explore/result.ts'
import { executeRun } from '../../explore/run/run.ts'
import { isSurvivable } from '../../explore/shrinking/claims.ts'
import { secondProtocol } from '../../nodes/number-set/messages.ts'
import { RANGES_PATH, secondRelease } from '../../nodes/number-set/second-release.ts'
import { faultTable } from '../../reports/fault-table.ts'
import { PLAIN } from '../../reports/text/style.ts'
import { rollingUpgrade } from '../../scenarios/rolling-upgrade.ts'
import { World } from '../../sim/world.ts'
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

test('shrinking does not turn the rollback of an unfinished rollout into that of a finished one', () => {
  const faults = [
    { id: 1, kind: 'kill', node: 'n1', atMs: 500, restartAfterMs: 5, upgrade: true },
    { id: 2, kind: 'kill', node: 'n2', atMs: 600, restartAfterMs: 5, upgrade: true },
    { id: 3, kind: 'kill', node: 'n2', atMs: 900, restartAfterMs: 5, rollback: true },
  ] as const
  const fits = (nodes: number): boolean =>
    isSurvivable(rollingUpgrade, { ...planRun(rollingUpgrade, 1, { ...rollingUpgrade.defaults, nodes }), faults })
  expect([fits(3), fits(2)]).toEqual([true, false])
})

test('a server does not start with an emptied file of ranges', () => {
  const disk = new Map([[RANGES_PATH, new Uint8Array(0)]])
  const nodes = [{ id: 'n1', role: 'server', disk, machine: () => secondRelease(['n1']) }]
  const world = new World({ seed: 1, protocol: secondProtocol, nodes })
  world.run(1)
  expect(world.processes.stops[0]?.reason).toContain('JournalDamaged')
})

test.each(rollingUpgrade.bugs!)('$id violates "$violates" within 50 rollouts', ({ id, violates }) => {
  expect(seedsUpTo(50).some((turn) => run(3 * turn, id).violations[0]?.property === violates)).toBe(true)
})
