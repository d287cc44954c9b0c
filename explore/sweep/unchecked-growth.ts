/** What a sweep says if its scenario has `bounded`, and no long run has checked it. */
import { type Doubt, type Remark, remark } from '../../checks/remarks.ts'
import { describeUnfitStrategy } from '../plan/planners.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'
import { findBounded } from '../plan/long-plan.ts'

/** No sweep of this scenario could check it. */
export function listDoubtsOfBounded(scenario: Scenario): readonly Doubt[] {
  if (findBounded(scenario, scenario.defaults) === undefined) return []
  if (describeUnfitStrategy(scenario, 'long') === undefined) return []
  return [{ problem: 'The property "bounded" can measure only state machines.', remedy: 'Remove it.' }]
}

/** This sweep was too small for long runs, has verified its runs, or has named another strategy. */
export function remarkOnBounded(scenario: Scenario, settings: Settings): readonly Remark[] {
  if (findBounded(scenario, settings) === undefined) return []
  const text =
    '"bounded" was left out: it needs a whole sweep of 100 runs or more without --verify, or --strategy long.'
  return [remark('user choice', text)]
}
