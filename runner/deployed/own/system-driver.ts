/** Deploys the system of a scenario, with that scenario's workload, fakes and properties. */
import { OPERATOR } from '../../../explore/scenario/deployed.ts'
import type { ClusterView } from '../../../checks/property.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { rolesOf } from '../../../nodes/system/system-node.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { drawClusterTasks, drawTaskTimeMs, listChanges, listMistakes, planTask } from '../cluster/tasks.ts'
import type { Driver } from '../site/driver.ts'
import { SystemDeployment, type SystemOptions } from './system-deployment.ts'
import { type Onlooker, visibleProperties } from './visible-properties.ts'
import { parseParameters } from '../../../explore/scenario/system-scenario.ts'

/** Each is a process of its own, which loads the user's code. */
const MAX_COMMAND_OPERATIONS = 12

export function systemDriver(scenario: Scenario, options: SystemOptions): Driver {
  const { definition, defaults, faults } = scenario
  if (scenario.real?.clientsArePeers === true)
    throw new UsageError(
      'bad-scenario',
      `--deployed needs clients on hosts of their own, and those of ${scenario.name} are peers.`,
    )
  const written = scenario.parametersOf?.((_name, [first]) => first!)
  const roles =
    definition === undefined ? [] : Object.values(rolesOf(definition, parseParameters(definition, written!)))
  const hasRoutes = roles.some(({ http }) => http !== undefined)
  const isReplicated = roles[0]?.replication !== undefined
  // The nodes of a world identify its run.
  const onlookers = new WeakMap<ClusterView['nodes'], Onlooker>()
  return {
    defaults: hasRoutes ? defaults : { ...defaults, operations: Math.min(defaults.operations, MAX_COMMAND_OPERATIONS) },
    faults,
    properties: (settings) => visibleProperties(scenario.properties(settings), ({ nodes }) => onlookers.get(nodes)!),
    workload: (client, count, random, settings, choose) => {
      const operations = scenario.workload(client, count, random, settings, choose)
      if (client > 0 || !isReplicated) return operations
      const servers = Array.from({ length: settings.nodes }, (_, index) => `n${index + 1}`)
      const mayLoseOne = settings.nodes >= 3 && faults.lostForGood !== 0
      const changes = [
        ...listChanges(random, servers, mayLoseOne),
        ...(mayLoseOne ? listMistakes(random, servers) : []),
        { kind: 'transfer', node: random.pick(servers) } as const,
      ]
      const tasks = drawClusterTasks(random, changes)
      return [
        ...operations,
        ...tasks.map((task) => planTask(OPERATOR, drawTaskTimeMs(random, settings.durationMs), task)),
      ]
    },
    deploy: (input) => new SystemDeployment(scenario, input, { ...options, hasRoutes, onlookers }),
  }
}
