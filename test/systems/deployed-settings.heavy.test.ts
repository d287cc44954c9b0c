/** Compares what the real processes of each system are started with to what its scenarios simulate. */
import { describe, expect, test } from 'vitest'
import { planRun, topologyOf } from '../../explore/plan/plan-run.ts'
import type { Scenario, Topology } from '../../explore/scenario/scenario.ts'
import { SEARCH_PARAMETERS, searchGatewayOptions, searchNodeOptions } from '../../nodes/deployments/distrisearch.ts'
import { PIPELINE_BROKER_OPTIONS, PIPELINE_NODE_PROTOCOL, PIPELINE_OPTIONS } from '../../nodes/deployments/pipeline.ts'
import type { ConfiguredNode } from '../../scenarios/deployed.ts'
import { dhtKv } from '../../scenarios/dht-kv.ts'
import { distriSearchDeployed } from '../../scenarios/distrisearch-deployed.ts'
import { bikeRides } from '../../scenarios/pipelines/bike-rides.ts'
import { coffeeShop } from '../../scenarios/pipelines/coffee-shop.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { layoutOf } from '../../systems/cluster/layout.ts'
import { serverOptions } from '../../systems/cluster/server-options.ts'
import { setUp } from '../../systems/cluster/setup/set-up.ts'
import type { DeployedSystem } from '../../systems/cluster/system/system.ts'
import { dhtKvSystem } from '../../systems/dht-kv/system.ts'
import { distriSearchSystem } from '../../systems/distrisearch/system.ts'
import { raftKvSystem } from '../../systems/raft-kv-entry.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { type OpenSystem, ringInputOf } from '../../systems/ring/system.ts'
import { dhtKvOptions } from '../../nodes/deployments/dht-kv.ts'
import type { NodeSetup } from '../../nodes/system/system.ts'

/** How each definition derives its machine's options. */
const OPTIONS_OF: Record<string, (setup: NodeSetup<never>) => object> = {
  'raft-kv': (setup) => raftKvSystem.replication.configurationOf(setup),
  'dht-kv': (setup) => dhtKvOptions(ringInputOf(setup)),
  distrisearch: (setup) => searchNodeOptions(ringInputOf(setup)),
}

/** These options name nodes and hosts, which have other names in simulation. */
const NAMES = new Set(['servers', 'known', 'seeds', 'voters', 'computer', 'name', 'displayName'])
/** These options are measured on the host, so no deployment has a fixed value for them. */
const MEASURED = new Set(['heapBytes', 'serversOnDisk'])

const topologiesOf = (scenario: Scenario): Topology[] =>
  Array.from({ length: 100 }, (_, index) => {
    const { seed, settings } = planRun(scenario, index + 1, scenario.defaults, { nemesis: [] })
    return topologyOf(scenario, seed, settings, [])
  })

/** Each option by its path. */
function flatten(options: object, prefix = ''): [string, unknown][] {
  return Object.entries(options).flatMap(([name, value]) => {
    if (NAMES.has(name) || MEASURED.has(name) || value === undefined) return []
    if (typeof value === 'function') return [[prefix + name, String(value)]]
    return typeof value === 'object' ? flatten(value, `${prefix}${name}.`) : [[prefix + name, value]]
  })
}

/** The deployed options that a simulated node lacks, if one factor may scale all of its times. */
function listMissing(deployed: object, simulated: object): string[] {
  const found = new Map(flatten(simulated))
  const isTime = (path: string) => /Ms(\.\d)?$/.test(path)
  const times = flatten(deployed).filter(([path]) => isTime(path)) as [string, number][]
  const [longest, longestMs] = times.sort((one, other) => other[1] - one[1])[0]!
  const factor = (found.get(longest) as number) / longestMs
  const isSimulated = ([path, value]: [string, unknown]) =>
    isTime(path) ? Math.abs((found.get(path) as number) - factor * (value as number)) <= 0.5 : found.get(path) === value
  return flatten(deployed).flatMap((option) => (isSimulated(option) ? [] : [option[0]]))
}

/** What the most similar node of any of these runs lacks. */
function listNeverSimulated(topologies: readonly Topology[], deployed: object): string[] {
  const nodes = topologies.flatMap((topology) => topology.nodes).filter((node) => 'options' in node) as ConfiguredNode[]
  return nodes.map(({ options }) => listMissing(deployed, options)).sort((one, other) => one.length - other.length)[0]!
}

const transportsOf = (protocol: Protocol) =>
  Object.entries(protocol)
    .map(([name, { transport, open = false }]) => `${name} ${transport} ${open}`)
    .join()

/** Sets a system up as `petrel up` and Compose do, and returns the options of its second server and of its machine. */
function deploy(system: DeployedSystem, parameters?: Readonly<Record<string, unknown>>, role?: 'worker') {
  const layout = layoutOf(temporaryFolder())
  const addresses = Object.fromEntries([1, 2, 3].map((port) => [`n${port}`, { host: '127.0.0.1', port }]))
  setUp(layout, system, { addresses, clients: 0, parameters })
  let options: object | undefined
  const machine = (setup: NodeSetup<never>) => (options = OPTIONS_OF[system.name]!(setup))
  const roles = Object.entries(system.definition.roles).map(([name, one]) => [name, { ...one, machine }])
  const capturing = { ...system, definition: { ...system.definition, roles: Object.fromEntries(roles) } }
  const host = serverOptions(layout, capturing, 'n2', role && { role })
  host.machine()
  return { host, options: options! }
}

describe.each([
  ['raft-kv', raftKvSystem, raftKv, []],
  ['dht-kv', dhtKvSystem, dhtKv, [1, 2]],
  ['distrisearch', distriSearchSystem, distriSearchDeployed, [1, 2, 5]],
] as const)('%s', (_name, system: DeployedSystem, scenario, replicas) => {
  const hostedAlike = ({ host }: ReturnType<typeof deploy>) =>
    topologiesOf(scenario).filter(
      ({ protocol, deployment = {} }) =>
        transportsOf(protocol) === transportsOf(host.protocol) &&
        deployment.limits === host.limits &&
        (deployment.namesAreAddresses === true) === (host.placeOf !== undefined) &&
        (deployment.tls === true) === (host.streams?.peerAt !== undefined),
    )

  test('is simulated with its transports, limits and options, all in one run', () => {
    const deployed = deploy(system)
    expect(listNeverSimulated(hostedAlike(deployed), deployed.options)).toEqual([])
  })

  if (replicas.length === 0) return

  test.each(replicas)('is simulated with --replicas %d', (count) => {
    const deployed = deploy(system, (system as OpenSystem).replicated(count))
    expect(listNeverSimulated(hostedAlike(deployed), deployed.options)).toEqual([])
  })
})

test('distrisearch is simulated with a worker and a gateway', () => {
  const topologies = topologiesOf(distriSearchDeployed)
  expect(listNeverSimulated(topologies, deploy(distriSearchSystem, {}, 'worker').options)).toEqual([])
  expect(listNeverSimulated(topologies, searchGatewayOptions({ seeds: [], parameters: SEARCH_PARAMETERS }))).toEqual([])
})

test.each([coffeeShop, bikeRides])(
  '$name is simulated with its options, with TLS and with dedicated workers',
  (scenario) => {
    const topologies = topologiesOf(scenario).filter(({ protocol }) => protocol === PIPELINE_NODE_PROTOCOL)
    expect(listNeverSimulated(topologies, PIPELINE_OPTIONS)).toEqual([])
    expect(listNeverSimulated(topologies, PIPELINE_BROKER_OPTIONS)).toEqual([])
    expect(new Set(topologies.map(({ deployment }) => deployment?.tls))).toEqual(new Set([true, false]))
    const names = topologies.flatMap(({ nodes }) => nodes.map(({ id }) => id))
    expect(names).toEqual(expect.arrayContaining(['worker-2', 'filter-2', 'join-1', 'aggregate-2']))
    const ofOneStage = names.filter((id) => /^(?!worker|filter|join|aggregate|client).*-2$/.test(id))
    expect(ofOneStage).not.toEqual([])
  },
)

test('a setting that no run has is reported, as is a time with another ratio', () => {
  const { options } = deploy(dhtKvSystem)
  const changed = { ...options, readsAt: 'any replica', retryMs: 400 }
  expect(listNeverSimulated(topologiesOf(dhtKv), changed)).toEqual(['readsAt', 'retryMs'])
})
