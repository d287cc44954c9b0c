import { planOperations } from '../plan/plan-run.ts'
import type { PlannedOperation, Scenario, ScenarioInput, Settings } from '../scenario/scenario.ts'
import type { SmallSystem } from './system.ts'

const choose: ScenarioInput['choose'] = (_name, options) => options[0]!

/**
 * Converts a scenario to a model for {@link exploreAll}: its machines, its properties and the workload of `seed`.
 * If the topology makes random choices, the first option is used. Planned times and faults are ignored.
 */
export function smallSystem(scenario: Scenario, settings: Settings, seed = 1): SmallSystem {
  return systemWith(scenario, settings, smallOperations(scenario, settings, seed))
}

export function smallOperations(scenario: Scenario, settings: Settings, seed: number): readonly PlannedOperation[] {
  return planOperations(scenario, seed, settings, choose)
}

export function systemWith(
  scenario: Scenario,
  settings: Settings,
  operations: readonly PlannedOperation[],
): SmallSystem {
  const { protocol, nodes } = scenario.topology({ settings, operations, choose, timeless: true })
  return {
    protocol,
    nodes,
    properties: scenario.properties(settings),
    role: scenario.faults.quorumRole,
    operations: operations.map(({ id }) => id),
  }
}
