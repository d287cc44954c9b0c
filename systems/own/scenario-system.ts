/** Makes a system of a scenario that names its machines itself, so that it gets the same commands as any other. */
import { z } from 'zod'
import type { NodeSpec, Scenario, Topology } from '../../explore/scenario/scenario.ts'
import type { Role, Roles, System } from '../../nodes/system/system.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { upgradeClusterFile } from './cluster-file.ts'
import { OwnMembership } from './membership.ts'
import { realTopology } from './real-topology.ts'

interface Size {
  readonly nodes: number
}

export function deployScenario(scenario: Scenario): Omit<DeployedSystem<Size>, 'withBugs'> {
  const { name, defaults, definedIn } = scenario
  const definition: System<Size> = {
    name,
    definedIn,
    parameters: z.strictObject({ nodes: z.int().positive() }),
    defaultParameters: { nodes: defaults.nodes },
    roles: ({ nodes }, bug) => rolesOfTopology(scenario, realTopology(scenario, { nodes, bug })),
  }
  const listPeerClients = ({ nodes }: Size): readonly string[] =>
    realTopology(scenario, { nodes }).nodes.flatMap(({ id, role }) => (role === 'client' ? [id] : []))
  const system: Omit<DeployedSystem<Size>, 'withBugs'> = {
    name,
    definition,
    membership: new OwnMembership(scenario),
    defaultClients: 0,
    headline: () => undefined,
    panels: [],
    countParameter: 'nodes',
    ...(scenario.real?.clientsArePeers === true && { listPeerClients }),
    upgradeDirectory: (layout) => upgradeClusterFile(layout, system as DeployedSystem),
    listWarnings: async () => (await import('./socket-warnings.ts')).listRefusals(scenario),
  }
  return system
}

/** The role that stores the data comes first. */
function rolesOfTopology({ name, faults }: Scenario, { nodes, protocol }: Topology): Roles<Size> {
  const servers = nodes.filter(({ role }) => role !== 'client')
  if (servers.length === 0) throw new UsageError('bad-scenario', `${name} has no node besides its clients.`)
  const ofQuorum = servers.filter(({ role }) => role === faults.quorumRole)
  const byRole = Map.groupBy(new Set([...ofQuorum, ...servers]), ({ role }) => role)
  const specOf = (id: string): NodeSpec => {
    const spec = servers.find((server) => server.id === id)
    if (spec === undefined) throw new UsageError('no-node', `${name} has no node ${id}.`)
    return spec
  }
  const roleOf = (specs: readonly NodeSpec[]): Role<Size> => ({
    count: specs.length,
    protocol,
    nameOf: (index) => specs[index]!.id,
    firstDisk: (id) => specOf(id).disk ?? new Map(),
    machine: ({ id }) => specOf(id).machine(),
  })
  return Object.fromEntries([...byRole].map(([role, specs]) => [role, roleOf(specs)]))
}
