import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { faultPlans } from '../../../explore/plan/arbitraries.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { echo } from '../../runner/vitest/echo.ts'
import { findCounterexample } from '../../support/counterexample.ts'

const scenario = echo()

test('a generated fault plan is sorted by time, has unique ids and uses only enabled kinds', async () => {
  await fc.assert(
    fc.property(faultPlans(scenario), (faults) => {
      expect(faults.length).toBeLessThanOrEqual(12)
      expect(new Set(faults.map(({ id }) => id)).size).toBe(faults.length)
      expect(faults.map(({ atMs }) => atMs)).toEqual(faults.map(({ atMs }) => atMs).sort((a, b) => a - b))
      for (const { kind, forGood } of faults) {
        expect(scenario.faults.kinds).toContain(kind)
        expect(forGood).toBeUndefined()
      }
    }),
  )
})

test('only the kinds asked for are drawn', async () => {
  await fc.assert(
    fc.property(faultPlans(scenario, { kinds: ['pause'] }), (faults) => faults.every(({ kind }) => kind === 'pause')),
  )
})

test('a failing plan shrinks to the one fault that matters', async () => {
  const bug = { ...scenario.defaults, bug: 'restarts' }
  const plan = planRun(scenario, 1, bug)
  const failing = await findCounterexample(
    fc.property(faultPlans(scenario), (faults) => executeRun(scenario, { ...plan, faults }).verdict === 'ok'),
    { seed: 1, numRuns: 50 },
  )
  expect(failing?.[0].map(({ kind }) => kind)).toEqual(['kill'])
})

test('a plan can be shrunk without its generation context', async () => {
  const arbitrary = faultPlans(scenario)
  const [plan] = await fc.sample(arbitrary, { seed: 3, numRuns: 1 })
  expect(arbitrary.canShrinkWithoutContext(plan)).toBe(true)
})
