import type { PlannedOperation, Scenario, Topology } from '../../explore/scenario/scenario.ts'
import { topologyOf } from '../../explore/scenario/topology.ts'
import { TIMEOUT_FACTOR } from '../../runner/chaos/system-under-test.ts'

/** Every process builds the topology for itself, so all must make the choices of the same seed. */
export const SEED = 1

export function realTopology(
  scenario: Scenario,
  { nodes, bug }: { readonly nodes: number; readonly bug?: string | undefined },
  operations: readonly PlannedOperation[] = [],
): Topology {
  const settings = { ...scenario.defaults, nodes, ...(bug !== undefined && { bug }) }
  return topologyOf(scenario, SEED, settings, operations, TIMEOUT_FACTOR)
}
