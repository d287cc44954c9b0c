/** The nodes, workload and properties of a scenario that simulates a `defineSystem`. */
import type { Property } from '../../checks/property.ts'
import { withOutsideDefaults } from '../../nodes/system/http/outside-part.ts'
import { type HttpRequest, isHttpRequest } from '../../nodes/system/http/messages.ts'
import {
  listNodes,
  type NodesByRole,
  planOfNodes,
  protocolOf,
  rolesOf,
  SystemNode,
} from '../../nodes/system/system-node.ts'
import type { NodePlan, System } from '../../nodes/system/system.ts'
import { makeLongest, makeOdd } from '../../nodes/system/testing/odd-requests.ts'
import type { AnyMachine, Millis, NodeId, PlainData, Random } from '../../sim/machine/machine.ts'
import { schemaWords } from '../../sim/validation/schema-words.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { NodeSpec, ScenarioInput, Settings, Topology } from './scenario.ts'
import type { Erased } from '../../nodes/system/erased.ts'
import { Router } from '../../nodes/system/http/router.ts'
import { askOf, isImmediate, type Route } from '../../nodes/system/http/route.ts'

/** The role of a fake, which no fault touches. It injects the faults of its own connections. */
export const OUTSIDE_ROLE = 'outside'
export const GATEWAY_ROLE = 'gateway'
const GATEWAYS = ['gateway1', 'gateway2']
const ODD_REQUEST_SHARE = 0.05
/** The share of the odd requests in which Petrel tries to take a text to its limit instead. */
const AT_LIMIT_SHARE = 0.4

/** What a scenario says about the system that it simulates. */
export interface SimulatedSystem<Parameters = Erased> {
  readonly system: System<Parameters>
  /** The new version of the system in a rolling upgrade. */
  readonly upgradedSystem?: System
  /** Overrides the system's default parameters, in the form of `params.json`. */
  readonly parameters?:
    | Readonly<Record<string, unknown>>
    | ((
        setup: Required<Pick<ScenarioInput, 'choose' | 'timeoutFactor'> & Pick<Settings, 'isLong'>>,
      ) => Readonly<Record<string, unknown>>)
  /** A `fakeOutside` for each outside service of the system, by its name. */
  readonly services?: Readonly<Record<NodeId, { readonly machine: (name: string, timeoutMs?: Millis) => AnyMachine }>>
}

export interface SystemTopology extends Topology {
  /** The nodes that clients talk to: those that serve HTTP, or else those of the first role. */
  readonly servers: readonly NodeId[]
}

const PRODUCTION: Pick<ScenarioInput, 'choose'> = { choose: (_name, options) => options[0]! }

type Choices = Pick<ScenarioInput, 'choose' | 'timeoutFactor'> & Partial<Pick<ScenarioInput, 'settings'>>

/** The parameters of a run, in the form of `params.json`. */
export function writtenParametersOf(
  { parameters = {} }: SimulatedSystem,
  system: System,
  { choose, timeoutFactor = 1, settings }: Choices,
): Readonly<Record<string, unknown>> {
  const isLong = settings?.isLong === true
  const given = typeof parameters === 'function' ? parameters({ choose, timeoutFactor, isLong }) : parameters
  return { ...system.defaultParameters, ...given }
}

function parametersOf(simulated: SimulatedSystem, system: System, choices: Choices): unknown {
  return parseParameters(system, writtenParametersOf(simulated, system, choices))
}

export function parseParameters(system: System, written: Readonly<Record<string, unknown>>): unknown {
  const parsed = system.parameters.safeParse(written)
  if (parsed.success) return parsed.data
  const words = schemaWords(parsed.error)
  throw new UsageError(
    'bad-scenario',
    `The parameters of ${system.name} are invalid: ${words}. Set the scenario's "parameters".`,
  )
}

/** The first role with its usual count, and the properties that the roles bring. */
export function describeSystem(simulated: SimulatedSystem): {
  readonly firstRole: string
  readonly count: number
  /** The note with which a node of that role announces that it leads. */
  readonly leads: string | undefined
  readonly properties: readonly Property[]
} {
  const { system, services = {} } = simulated
  const unfaked = Object.keys(system.outside ?? {}).find((name) => !Object.hasOwn(services, name))
  if (unfaked !== undefined)
    throw new UsageError(
      'bad-scenario',
      `${system.name} calls the outside service ${unfaked}. Give the scenario its fake: services: { ${unfaked}: fakeOutside(…) }.`,
    )
  const roles = Object.entries(rolesOf(system, parametersOf(simulated, system, PRODUCTION)))
  const [firstRole, { count, replication }] = roles[0]!
  const leads = replication === undefined ? undefined : 'became leader'
  return { firstRole, count, leads, properties: roles.flatMap(([name, role]) => role.properties?.(name) ?? []) }
}

/** The nodes of the system and its fakes, without clients. */
export function systemTopology(simulated: SimulatedSystem, input: ScenarioInput): SystemTopology {
  const { system, upgradedSystem } = simulated
  const parameters = parametersOf(simulated, system, input)
  // Roles vary their settings so that a short run reaches rare paths. Over days, those would only be slow.
  const { choose } = input.settings.isLong === true ? PRODUCTION : input
  const ids = listNodes(system, parameters, input.settings.nodes)
  const plan: NodePlan = { ...planOfNodes(ids), parameters, bug: input.settings.bug }
  const upgraded = upgradedSystem && { ...plan, parameters: parametersOf(simulated, upgradedSystem, input) }
  const protocol = protocolOf(system, parameters)
  const upgradedProtocol = upgraded && protocolOf(upgradedSystem, upgraded.parameters)
  const fakes = fakesOf(simulated, parameters)
  // A gateway is nobody's peer, as in production.
  const peers = [...Object.values(ids).flat(), ...fakes.map(({ id }) => id)]
  const specOf = (role: string, id: NodeId): NodeSpec => {
    const node = new SystemNode(system, { ...plan, role }, id, choose)
    const disk = node.role.firstDisk?.(id)
    const versions = upgraded && {
      protocol,
      upgradedProtocol: upgradedProtocol!,
      upgraded: () => new SystemNode(upgradedSystem, { ...upgraded, role }, id, choose).machine(),
    }
    return { id, role, peers, machine: () => node.machine(), ...(disk && { disk }), ...versions }
  }
  const members = Object.entries(ids).flatMap(([role, own]) => own.map((id) => specOf(role, id)))
  const gateways = gatewaysOf(system, plan, choose)
  return {
    protocol: { ...upgradedProtocol, ...protocol },
    decodesMessages: true,
    nodes: [...members, ...gateways, ...fakes],
    servers: gateways.length > 0 ? GATEWAYS : findHttpServers(system, parameters, ids),
  }
}

function findHttpServers(system: System, parameters: unknown, ids: NodesByRole): readonly NodeId[] {
  const roles = Object.entries(rolesOf(system, parameters))
  const [name] = roles.find(([, { http }]) => http !== undefined) ?? roles[0]!
  return ids[name]!
}

function gatewaysOf(system: System, plan: NodePlan, choose: ScenarioInput['choose']): readonly NodeSpec[] {
  const [role] = Object.entries(rolesOf(system, plan.parameters)).find(([, { hasGateway }]) => hasGateway) ?? []
  if (role === undefined) return []
  return GATEWAYS.map((id) => ({
    id,
    role: GATEWAY_ROLE,
    peers: plan.servers,
    machine: () => new SystemNode(system, { ...plan, role }, id, choose).gateway(),
  }))
}

function fakesOf({ system, services = {} }: SimulatedSystem, parameters: unknown): readonly NodeSpec[] {
  return Object.entries(services).map(([id, service]) => {
    const outside = system.outside?.[id]?.(parameters)
    if (outside === undefined)
      throw new UsageError('bad-scenario', `${system.name} has no outside service ${id}. Remove it from "services".`)
    return { id, role: OUTSIDE_ROLE, machine: () => service.machine(id, withOutsideDefaults(outside).timeoutMs) }
  })
}

/** Now and then makes a request odd. It has a random stream of its own, so the other requests stay as they are. */
export function oddRequestsOf(simulated: SimulatedSystem): (input: PlainData, random: Random) => PlainData {
  const router = new Router(listRoutes(simulated))
  return (input, random) => {
    const odd = random.named('odd requests')
    if (!isHttpRequest(input) || !odd.chance(ODD_REQUEST_SHARE)) return input
    const match = router.find(input.method, input.path)
    const routePath = 'route' in match ? match.route.path : ''
    const changed = makeOdd(input, odd, routePath)
    const limits = random.named('requests at a limit')
    if (!limits.chance(AT_LIMIT_SHARE)) return changed
    return makeLongest(input, limits, routePath, (request) => isAccepted(router, request)) ?? changed
  }
}

function isAccepted(router: Router<Route<unknown>>, request: HttpRequest): boolean {
  try {
    const asked = askOf(router, request)
    return !isImmediate(asked) || asked.$response.status < 400
  } catch {
    // A route that throws is for a run to report, and not for the planning of its workload.
    return true
  }
}

function listRoutes(simulated: SimulatedSystem): readonly Route<unknown>[] {
  const { system } = simulated
  const parameters = parametersOf(simulated, system, PRODUCTION)
  const ids = listNodes(system, parameters)
  const plan: NodePlan = { ...planOfNodes(ids), parameters }
  const firstNodes = Object.values(ids).flatMap((own) => own.slice(0, 1))
  return firstNodes.flatMap((id) => new SystemNode(system, plan, id).http()?.routes ?? [])
}
