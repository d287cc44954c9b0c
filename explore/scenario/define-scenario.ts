import type { AnyMachine, NodeId, PlainData, Random } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import type { Deployment } from '../../sim/sockets/deployment.ts'
import type { Property } from '../../checks/property.ts'
import { userFile } from '../../sim/process/user-frame.ts'
import { mustPass } from '../../sim/validation/checked.ts'
import { isSystem } from '../../nodes/system/system.ts'
import { httpClient } from '../../nodes/system/testing/http-client.ts'
import {
  describeSystem,
  OUTSIDE_ROLE,
  type SimulatedSystem,
  oddRequestsOf,
  systemTopology,
  writtenParametersOf,
} from './system-scenario.ts'
import { scenarioDefinition, systemScenarioDefinition } from './checked-scenario.ts'
import type {
  Control,
  FaultMenu,
  GoingOn,
  NetworkOptions,
  NodeSpec,
  PlannedOperation,
  PlantedBug,
  RealRuns,
  Scenario,
  ScenarioInput,
  Settings,
} from './scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

/** The arguments for creating a server. */
export interface ServerSetup {
  readonly id: NodeId
  /** The ids of all servers. */
  readonly servers: readonly NodeId[]
  readonly settings: Settings
  /** The id of the planted bug to enable. */
  readonly bug: string | undefined
  readonly choose: ScenarioInput['choose']
  /**
   * Multiply timeouts and intervals by this factor. It is larger than 1 on real hosts, where processes can stall, and in
   * the long runs of `bounded`.
   */
  readonly timeoutFactor: number
}

/** The arguments for creating a client. */
export interface ClientSetup extends ServerSetup {
  /** The operations assigned to this client. */
  readonly operations: readonly PlannedOperation[]
}

/** Describes a scenario with identical servers and their clients. */
export interface ScenarioDefinition {
  /** The name used in tokens and on the command line. Use letters, digits and `-`. */
  readonly name: string
  /** One line for `petrel list`. */
  readonly about: string
  /** The messages of state machines. Node.js programs need none. */
  readonly protocol?: Protocol
  /** Databases from `petrel/testing`, by host name: `{ db: postgres({ schema }) }`. Their role is `database`. */
  readonly services?: Readonly<Record<NodeId, { readonly machine: (name: string) => AnyMachine }>>
  /** Creates a server each time it starts. Servers are named n1, n2 and so on. */
  readonly server: (setup: ServerSetup) => AnyMachine
  /** Creates the new version of a server in a rolling upgrade. */
  readonly upgradedServer?: (setup: ServerSetup) => AnyMachine
  /** The protocol of the new version, if it differs. Messages that both versions know are delivered. */
  readonly upgradedProtocol?: Protocol
  /** Creates a client each time it starts. Clients are named c1, c2 and so on. */
  readonly client: (setup: ClientSetup) => AnyMachine
  /** Generates the input of one operation. `index` counts the client's operations from 0. */
  readonly operation: (random: Random, index: number, settings: Settings) => PlainData
  readonly properties: readonly Property[] | ((settings: Settings) => readonly Property[])
  /** Default: 3 servers, 2 clients, 60 operations and 5 virtual seconds. */
  readonly defaults?: Partial<Settings>
  /** Default: 1 to 10 ms latency, with 1% of datagrams lost and 1% duplicated. */
  readonly network?: Partial<NetworkOptions>
  /** The faults to inject. Default: all kinds, with `server` as the quorum role. */
  readonly faults?: FaultMenu
  readonly bugs?: readonly PlantedBug[]
  /** Harmless variants that must not be reported as bugs. */
  readonly controls?: readonly Control[]
  /** How to continue a run from recorded nodes. */
  readonly goingOn?: GoingOn
  /** Options for running the machines as real processes. */
  readonly real?: RealRuns
  /** The options of `hostMachine` with which the machines run in production. */
  readonly deployment?: Deployment
  /** The nodes in the `peers` option of a server or client. Default: all servers, as under `petrel up`. */
  readonly peers?: (setup: ServerSetup) => readonly NodeId[]
  /** The system name that planted bugs are listed under, such as `raft`. Default: the scenario's name. */
  readonly system?: string
  /** The fraction of the run after which faults end and the recovery phase begins. Default: 0.6. */
  readonly calmAt?: number
  /**
   * How long after the faults end `eventually` properties may take to hold, even if the run is shorter. By default, at least
   * 30 virtual seconds, and at least until twice the duration has passed.
   */
  readonly maxRecoveryMs?: number
  /**
   * Selects the operations that are an operator's commands, such as a transfer of leadership. The system must recover
   * without them.
   */
  readonly isOperatorCommand?: (input: PlainData) => boolean
  /** The fraction of operations that must succeed in the median run. 0 disables all evidence checks. Default: 0.5. */
  readonly evidence?: number
  /**
   * Set this if machines keep data outside their state, such as an index. Runs are then replayed instead of rewound.
   */
  readonly hiddenState?: boolean
  /** Asynchronous setup outside the simulation. It is awaited before the first run in each thread, and may be repeated. */
  readonly prepare?: () => unknown
  /** Failures that do not fail a run: a fingerprint, or part of the message. The run continues past them. */
  readonly known?: readonly (string | RegExp)[]
}

/** Describes a scenario that has only servers, such as an election. */
export interface ServersOnlyDefinition extends Omit<ScenarioDefinition, 'client' | 'operation' | 'defaults'> {
  readonly defaults: Partial<Settings> & { readonly clients: 0 }
}

type ServerFields = 'server' | 'upgradedServer' | 'protocol' | 'upgradedProtocol' | 'peers' | 'services'
type CommonDefinition = Omit<ScenarioDefinition, ServerFields | 'client'>

/** Describes a scenario of a `defineSystem`. It names no node: it has the workload, the fakes and the properties. */
export interface SystemScenarioDefinition extends Omit<CommonDefinition, 'system'>, SimulatedSystem {
  /** Creates a client each time it starts. Its `servers` are the nodes that serve HTTP. Default: `httpClient()`. */
  readonly client?: ScenarioDefinition['client']
  /** Whether one request in 20 gets an odd value, such as a very long id. Default: true. */
  readonly oddRequests?: boolean
}

/** A system has its deployed timeouts, which need a longer run. */
const SYSTEM_DURATION_MS = 10_000
const DEFAULTS: Settings = { nodes: 3, clients: 2, operations: 60, durationMs: 5000 }
export const NETWORK: NetworkOptions = { latencyMs: [1, 10], loss: 0.01, duplication: 0.01 }
/** The last operation starts at this fraction of the run: in the recovery phase, with time left to complete. */
const LAST_OPERATION_AT = 0.8

/**
 * Creates a scenario with defaults, for a `defineSystem` or for identical servers. For joining nodes or custom operation
 * times, write a {@link Scenario} directly.
 */
export function defineScenario(given: ScenarioDefinition | ServersOnlyDefinition | SystemScenarioDefinition): Scenario {
  const owner = `defineScenario(${given?.name ?? ''})`
  if (isSystem(given?.system)) {
    mustPass(systemScenarioDefinition, given, 'bad-scenario', owner)
    return scenarioOfSystem(given as SystemScenarioDefinition)
  }
  const own = given as ScenarioDefinition | ServersOnlyDefinition
  const definition = own?.defaults?.clients === 0 ? withoutClients(own) : (own as ScenarioDefinition)
  mustPass(scenarioDefinition, definition, 'bad-scenario', owner)
  return scenarioOf(definition, (input) => ({
    protocol: { ...definition.upgradedProtocol, ...definition.protocol },
    nodes: nodesOf(definition, input),
    deployment: definition.deployment,
  }))
}

function scenarioOfSystem(definition: SystemScenarioDefinition): Scenario {
  const { system, properties, operation, oddRequests = true, client = httpClient(), faults = {} } = definition
  const { firstRole, count, leads, properties: ofRoles } = describeSystem(definition)
  const fakeRoles = system.outside === undefined ? [] : [OUTSIDE_ROLE]
  const sparedRoles = [...fakeRoles, ...(faults.sparedRoles ?? [])]
  const sometimesOdd = oddRequestsOf(definition)
  const common: CommonDefinition = {
    ...definition,
    system: system.name,
    defaults: { nodes: count, durationMs: SYSTEM_DURATION_MS, ...definition.defaults },
    faults: {
      quorumRole: firstRole,
      ...(leads !== undefined && { leads }),
      ...faults,
      ...(sparedRoles.length > 0 && { sparedRoles }),
    },
    properties: (settings) => [...(typeof properties === 'function' ? properties(settings) : properties), ...ofRoles],
    operation: (random, index, settings) => {
      const input = operation(random, index, settings)
      // Odd ids would keep adding to the live data of a long run.
      return oddRequests && settings.isLong !== true ? sometimesOdd(input, random) : input
    },
  }
  const scenario = scenarioOf(common, (input) => {
    const { servers, nodes, ...topology } = systemTopology(definition, input)
    const clients = clientsOf(client, servers, input).map((spec) => ({ ...spec, peers: servers }))
    return { ...topology, nodes: [...nodes, ...clients], deployment: definition.deployment }
  })
  return {
    ...scenario,
    definition: system,
    parametersOf: (choose) => writtenParametersOf(definition, system, { choose }),
  }
}

function scenarioOf(definition: CommonDefinition, topology: Scenario['topology']): Scenario {
  const { properties } = definition
  const definedIn = userFile(new Error('called'))
  return {
    name: definition.name,
    about: definition.about,
    defaults: { ...DEFAULTS, ...definition.defaults },
    network: { ...NETWORK, ...definition.network },
    calmAt: definition.calmAt ?? 0.6,
    evidence: definition.evidence ?? 0.5,
    faults: { quorumRole: 'server', ...definition.faults },
    ...(definition.maxRecoveryMs === undefined ? {} : { maxRecoveryMs: definition.maxRecoveryMs }),
    ...(definition.isOperatorCommand === undefined ? {} : { isOperatorCommand: definition.isOperatorCommand }),
    ...(definition.hiddenState === undefined ? {} : { hiddenState: definition.hiddenState }),
    ...(definition.prepare === undefined ? {} : { prepare: definition.prepare }),
    ...(definition.known === undefined ? {} : { known: definition.known }),
    ...(definedIn === undefined ? {} : { definedIn }),
    ...(definition.system === undefined ? {} : { system: definition.system }),
    ...(definition.goingOn === undefined ? {} : { goingOn: definition.goingOn }),
    ...(definition.real === undefined ? {} : { real: definition.real }),
    ...(definition.bugs === undefined ? {} : { bugs: definition.bugs }),
    ...(definition.controls === undefined ? {} : { controls: definition.controls }),
    properties: typeof properties === 'function' ? properties : () => properties,
    workload: evenlySpread(definition),
    topology,
  }
}

function withoutClients(definition: ScenarioDefinition | ServersOnlyDefinition): ScenarioDefinition {
  const refuse = (): never => {
    throw new UsageError('bad-scenario', `${definition.name} needs "client" and "operation" to run with clients.`)
  }
  const workload = 'operation' in definition ? {} : { operations: 0 }
  return { client: refuse, operation: refuse, ...definition, defaults: { ...workload, ...definition.defaults } }
}

function evenlySpread(definition: CommonDefinition): Scenario['workload'] {
  const workload: Scenario['workload'] = (_client, count, random, settings) =>
    Array.from({ length: count }, (_, index) => ({
      atMs: Math.floor(((index + random.float()) / count) * settings.durationMs * LAST_OPERATION_AT),
      input: definition.operation(random, index, settings),
    }))
  // The function carries the mark, so that `{ ...scenario, workload }` loses it.
  return Object.assign(workload, { hasGeneratedTimes: true })
}

/** Whether Petrel chose the times of the operations, and may therefore choose others. */
export function hasGeneratedTimes({ workload }: Scenario): boolean {
  return 'hasGeneratedTimes' in workload
}

function setupOf(id: NodeId, servers: readonly NodeId[], input: ScenarioInput): ServerSetup {
  const { settings, choose, timeoutFactor = 1 } = input
  return { id, servers, settings, bug: settings.bug, choose, timeoutFactor }
}

function clientsOf(
  create: ScenarioDefinition['client'],
  servers: readonly NodeId[],
  input: ScenarioInput,
): readonly NodeSpec[] {
  return Array.from({ length: input.settings.clients }, (_, client): NodeSpec => {
    const id = `c${client + 1}`
    const operations = input.operations.filter((operation) => operation.client === client)
    return { id, role: 'client', machine: () => create({ ...setupOf(id, servers, input), operations }) }
  })
}

function nodesOf(definition: ScenarioDefinition, input: ScenarioInput): readonly NodeSpec[] {
  const servers = Array.from({ length: input.settings.nodes }, (_, index) => `n${index + 1}`)
  const { protocol = {}, upgradedProtocol, upgradedServer } = definition
  const versions = upgradedProtocol === undefined ? {} : { protocol, upgradedProtocol }
  const own = (id: NodeId): ServerSetup => setupOf(id, servers, input)
  return [
    ...Object.entries(definition.services ?? {}).map(([id, service]): NodeSpec => ({
      id,
      role: 'database',
      machine: () => service.machine(id),
    })),
    ...servers.map((id): NodeSpec => ({
      id,
      role: 'server',
      machine: () => definition.server(own(id)),
      peers: definition.peers?.(own(id)),
      ...versions,
      ...(upgradedServer === undefined ? {} : { upgraded: () => upgradedServer(own(id)) }),
    })),
    ...clientsOf((setup) => definition.client(setup), servers, input).map((spec): NodeSpec => ({
      ...spec,
      peers: definition.peers?.(own(spec.id)),
      ...versions,
    })),
  ]
}
