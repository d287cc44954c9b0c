import { expect } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { Scenario, Settings } from '../../../explore/scenario/scenario.ts'

/** Runs without faults on fast disks, and returns the fraction of operations that succeeded. */
export function calmRun(scenario: Scenario, seed: number, settings: Settings = scenario.defaults): number {
  const plan = planRun(scenario, seed, settings)
  const network = { ...plan.network, loss: 0, duplication: 0, anyOrder: false }
  const { verdict, operations } = executeRun(scenario, { ...plan, network, syncMs: [0.2, 2], faults: [] })
  expect(verdict).toBe('ok')
  return operations.ok / plan.operations.length
}
