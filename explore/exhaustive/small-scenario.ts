import type { PlainData } from '../../sim/machine/machine.ts'
import { planInputs } from '../deviations/default-models.ts'
import { planOperations } from '../plan/plan-run.ts'
import { socketOptionsOf } from '../plan/world-options.ts'
import { chooseFirst, timelessTopology } from '../run/path/timeless.ts'
import type { PlannedOperation, Scenario, Settings } from '../scenario/scenario.ts'
import { rememberOrigin, type SmallSystem } from './system.ts'

/**
 * Converts a scenario to a model for {@link exploreAll}: its machines, its properties and the workload of `seed`. With
 * `inputs`, the clients take turns with those operations instead. Planned times and faults are ignored.
 */
export function smallSystem(
  scenario: Scenario,
  settings: Settings,
  seed = 1,
  inputs?: readonly PlainData[],
): SmallSystem {
  const operations =
    inputs === undefined ? smallOperations(scenario, settings, seed) : planInputs(scenario, inputs, settings)
  return systemWith(scenario, settings, operations, seed)
}

export function smallOperations(scenario: Scenario, settings: Settings, seed: number): readonly PlannedOperation[] {
  return planOperations(scenario, seed, settings, chooseFirst)
}

export function systemWith(
  scenario: Scenario,
  settings: Settings,
  operations: readonly PlannedOperation[],
  seed = 1,
): SmallSystem {
  const topology = timelessTopology(scenario, settings, operations)
  const system = {
    ...socketOptionsOf(scenario, topology),
    nodes: [...topology.nodes],
    properties: scenario.properties(settings),
    role: scenario.faults.quorumRole,
    operations: operations.map(({ id }) => id),
  }
  rememberOrigin(system, { scenario, settings, seed, operations })
  return system
}
