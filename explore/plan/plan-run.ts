import type { RunPlan } from '../result.ts'
import { checkScenario } from '../scenario/checked-scenario.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { PlanChoice } from './drawn-plan.ts'
import { describeUnfitStrategy, kindOf, plannersOf } from './planners.ts'

export { planOperations, subjectOf, topologyOf } from '../scenario/topology.ts'
export { type PlanChoice, planOf } from './drawn-plan.ts'

/**
 * Generates the workload, network and faults for a seed. The same arguments give the same plan. A plan mutated by a
 * guided search keeps the seed and workload of its parent. Throws a `UsageError` if the strategy does not apply.
 */
export function planRun(scenario: Scenario, seed: number, settings: Settings, choice: PlanChoice = {}): RunPlan {
  checkScenario(scenario)
  // The fault model of async nodes depends on their run without faults.
  scenario.asyncNodes?.survey?.()
  const { strategy = 'default' } = choice
  for (const planner of plannersOf(kindOf(scenario, seed, settings), strategy) ?? []) {
    const plan = planner({ scenario, seed, settings, choice })
    if (plan !== undefined) return plan
  }
  throw new UsageError('bad-option', describeUnfitStrategy(scenario, strategy)!)
}
