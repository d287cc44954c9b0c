/** Runs with the settings of `nodes/deployments`, as the real processes of the bundled systems have them. */
import type { NodeSpec, ScenarioInput } from '../explore/scenario/scenario.ts'
import type { NodeId } from '../sim/machine/machine.ts'

/**
 * The other runs vary the settings, mostly towards small sizes and short times at which rare steps are frequent. In this
 * order seeds 1 to 6 are varied, so a very short sweep does not consist of runs with long timeouts and few operations.
 */
const SETTINGS = ['varied', 'varied', 'deployed', 'varied'] as const

/** A node with the options of its machine, by which a test checks that each deployed setting is simulated. */
export interface ConfiguredNode extends NodeSpec {
  readonly options: object
}

export function hasDeployedSettings({ choose }: Pick<ScenarioInput, 'choose'>): boolean {
  return choose('settings', SETTINGS) === 'deployed'
}

/**
 * Setup makes the first node the only seed of a ring, and `--seeds` can name all. If the first node has lost its disk,
 * its launcher finds the others and makes them its seeds, so that it does not found a second ring.
 */
export function deployedSeeds(
  id: NodeId,
  servers: readonly NodeId[],
  choose: ScenarioInput['choose'],
): readonly NodeId[] {
  return id === servers[0] ? servers : choose('seeds', [servers.slice(0, 1), servers])
}
