import type { RunPlan } from '../result.ts'
import { checkScenario } from '../scenario/checked-scenario.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { PlanChoice, RunDraft } from './drawn-plan.ts'
import { describeUnfitStrategy, kindOf, plannersOf } from './planners.ts'
import { completeDraft } from './rare-steps-plan.ts'

export { planOperations, subjectOf, topologyOf } from '../scenario/topology.ts'
export { type PlanChoice, planOf } from './drawn-plan.ts'

/**
 * Generates the workload, network and faults for a seed. The same arguments give the same plan. Throws a `UsageError`
 * if the strategy does not apply.
 */
export function planRun(scenario: Scenario, seed: number, settings: Settings, choice: PlanChoice = {}): RunPlan {
  const draft = draftRun(scenario, seed, settings, choice)
  completeDraft(scenario, draft)
  return draft.plan
}

/** Like `planRun`, but leaves out the faults that are chosen during the run, which saves making it twice. */
export function draftRun(scenario: Scenario, seed: number, settings: Settings, choice: PlanChoice): RunDraft {
  checkScenario(scenario)
  // The fault model of async nodes depends on their run without faults.
  scenario.asyncNodes?.survey?.()
  const { strategy = 'default' } = choice
  for (const planner of plannersOf(kindOf(scenario, seed, settings), strategy) ?? []) {
    const planned = planner({ scenario, seed, settings, choice })
    if (planned !== undefined) return 'plan' in planned ? planned : { plan: planned }
  }
  throw new UsageError('bad-option', describeUnfitStrategy(scenario, strategy)!)
}
