import type { AlwaysProperty } from '../checks/property.ts'
import type { NodeSpec, Scenario, ScenarioInput, Topology } from '../explore/scenario/scenario.ts'
import {
  SEARCH_PARAMETERS,
  SEARCH_PROTOCOL,
  searchGatewayOptions,
  searchNodeOptions,
} from '../nodes/deployments/distrisearch.ts'
import { DEFAULT_TOKENS, majorityQuorums, ringPeers } from '../nodes/deployments/ring.ts'
import { scaleTime } from '../nodes/deployments/scale-time.ts'
import { foundedDisks } from '../nodes/dht/membership/founding.ts'
import { LEFT_RING } from '../nodes/dht/membership/join-and-leave.ts'
import { searchNodeWithBug } from '../nodes/distrisearch/bugs/index.ts'
import { searchGateway } from '../nodes/distrisearch/gateway/gateway.ts'
import type { SearchNodeConfiguration } from '../nodes/distrisearch/node.ts'
import { evictedNodeReturns } from '../nodes/distrisearch/properties/healing.ts'
import { recoverability } from '../nodes/raft/properties/invariants.ts'
import { formatServer } from '../nodes/raft/storage/persistence.ts'
import { embedFiles } from '../sim/machine/embed.ts'
import type { NodeId } from '../sim/machine/machine.ts'
import { type ConfiguredNode, deployedSeeds } from './deployed.ts'
import { distriSearch, RINGS, SEARCH_DEPLOYMENT, searchClients, searchScenario, VOTERS } from './distrisearch.ts'

/** A node is then suspected after 1 s, which the properties assume. */
const TIME_SCALE = 0.2
const REPLICAS = [3, 3, 3, 1, 2, 5]
const GATEWAY = 'gateway'
/** Recovery can include the replacement of a lost node's copies, and then several rounds of repair. */
const MAX_RECOVERY_MS = 1.5 * TIME_SCALE * SEARCH_PARAMETERS.REPLACE_AFTER
/** The situations that need a deployed retention time to pass, which outlasts a run's faults. `distrisearch` has them. */
const OUT_OF_REACH = new Set([
  'a deletion forgotten',
  'pieces without a file were removed',
  evictedNodeReturns.name,
  'bounded',
])

export function deployedTopology(input: ScenarioInput, replicas: readonly number[] = REPLICAS): Topology {
  const { settings, choose, timeoutFactor = 1 } = input
  const factor = TIME_SCALE * timeoutFactor
  const servers = Array.from({ length: settings.nodes }, (_, place) => `n${place + 1}`)
  const voters = servers.slice(0, VOTERS)
  const parameters = { ...SEARCH_PARAMETERS, ...majorityQuorums(choose('replicas', replicas)) }
  const disks = foundedDisks(servers.slice(0, choose('first members', [3, 4])), DEFAULT_TOKENS, choose('ring', RINGS))
  const workers = new Set(choose('workers', [[], servers.slice(VOTERS, VOTERS + 1)]))
  const node = (id: NodeId): ConfiguredNode => {
    const seeds = deployedSeeds(id, servers, choose)
    const role = workers.has(id) ? 'worker' : 'hybrid'
    const given = { self: id, seeds, tokens: DEFAULT_TOKENS, parameters, voters }
    const options = scaled(searchNodeOptions({ ...given, role, computer: 'host', name: id }), factor)
    const disk = new Map([
      ...embedFiles('storage', disks.get(id) ?? new Map()),
      ...(voters.includes(id) ? embedFiles('control', formatServer(id)) : []),
    ])
    const machine: NodeSpec['machine'] = () => searchNodeWithBug({ ...options, bug: settings.bug })
    return { id, role: 'server', options, machine, disk, peers: ringPeers(id, seeds, voters) }
  }
  const gatewayOptions = scaleTime(searchGatewayOptions({ seeds: servers, parameters }), factor)
  const gateway: ConfiguredNode = {
    id: GATEWAY,
    role: GATEWAY,
    options: gatewayOptions,
    machine: () => searchGateway(gatewayOptions),
    peers: ringPeers(GATEWAY, servers),
  }
  const entryPoints = [...servers.filter((id) => !workers.has(id)), GATEWAY]
  // A deployed node exits when it has left, so a client must not wait for it.
  const { clients, spawn } = searchClients(input, entryPoints, true)
  return {
    protocol: SEARCH_PROTOCOL,
    deployment: { ...SEARCH_DEPLOYMENT, tls: true },
    nodes: [...servers.map(node), gateway, ...clients],
    faults: { lostForGood: voters.length > 2 && parameters.REPLICAS > 2 ? 1 : 0 },
    spawn,
  }
}

function scaled(options: SearchNodeConfiguration, factor: number): SearchNodeConfiguration {
  const { storage, control } = options
  return { ...scaleTime(options, factor), storage: scaleTime(storage, factor), control: scaleTime(control, factor) }
}

/** A deployed node exits when it has left the ring. */
const recoversUnlessLeft: AlwaysProperty = {
  ...recoverability,
  check: (view, memory, changed) =>
    changed.exitReason === LEFT_RING ? undefined : recoverability.check(view, memory, changed),
}

/** DistriSearch with the settings of its real processes, five times as fast. */
export const distriSearchDeployed: Scenario = {
  ...distriSearch,
  name: 'distrisearch-deployed',
  about: 'distrisearch with its deployed settings and transports, a gateway, and one to five replicas',
  defaults: { ...distriSearch.defaults, operations: 90 },
  // The planted bugs are measured in the other scenarios.
  bugs: [],
  // The deployed failover begins only after the faults have ended, so none can be aimed at it.
  faults: searchScenario.faults,
  maxRecoveryMs: MAX_RECOVERY_MS,
  topology: (input) => deployedTopology(input),
  properties: (settings) => [
    ...distriSearch.properties(settings).filter(({ name }) => name !== recoverability.name && !OUT_OF_REACH.has(name)),
    recoversUnlessLeft,
  ],
}
