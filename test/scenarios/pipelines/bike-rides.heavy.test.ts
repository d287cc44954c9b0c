import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { RunResult } from '../../../explore/result.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { gatewayBugs, pipelineBugs } from '../../../nodes/pipeline/bugs/index.ts'
import { bikeRides } from '../../../scenarios/pipelines/bike-rides.ts'
import { sized } from '../../support/extended.ts'

const run = (seed: number, bug?: string): RunResult =>
  executeRun(bikeRides, planRun(bikeRides, seed, { ...bikeRides.defaults, ...(bug && { bug }) }, { strategy: 'mixed' }))

/** With the last two seeds, the gateway loses its disk mid-session. */
const SEEDS = [...Array.from({ length: sized(3, 20) }, (_, place) => place + 1), 51, 121]

test('results are exact despite crashes, even when the gateway loses its disk', () => {
  const results = SEEDS.map((seed) => run(seed))
  expect(
    results.filter(({ verdict }) => verdict !== 'ok').map(({ seed, violations }) => ({ seed, violations })),
  ).toEqual([])
  const seen = new Set(results.flatMap(({ sometimes }) => Object.keys(sometimes)))
  expect(seen).toContain('a stage forgot what a gateway had left that lost its disk')
})

/** A seed that exposes each bug. */
test.each([
  ['P08', 1],
  ['P12', 1],
  ['as-published-clock', 51],
  ['as-published-ids', 1],
])('%s is detected with seed %i', (bug, seed) => {
  const { violates } = [...pipelineBugs, ...gatewayBugs].find(({ id }) => id === bug)!
  expect(run(seed, bug).violations.map(({ property }) => property)).toContain(violates)
})

test('passes with a single worker and no faults on six seeds', () => {
  const settings = { ...bikeRides.defaults, nodes: 1 }
  const violations = [1, 2, 3, 4, 5, 6].flatMap(
    (seed) => executeRun(bikeRides, planRun(bikeRides, seed, settings, { nemesis: [] })).violations,
  )
  expect(violations).toEqual([])
})
