/** Builds the nodes of a system. Scenarios, processes and replays all call these functions. */
import type { AnyMachine, NodeId } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { HTTP_PROTOCOL } from './http/messages.ts'
import { outsidePart } from './http/outside-part.ts'
import { type Http, ROUTES, routesPart } from './http/routes-part.ts'
import { MACHINE, type Part, withParts } from './parts.ts'
import type { NodePlan, NodeSetup, Role, Roles, System } from './system.ts'

type Choose = NodeSetup['choose']

/** The names of the nodes, by role. */
export type NodesByRole = Readonly<Record<string, readonly NodeId[]>>

const chooseFirst: Choose = (_name, options) => options[0]

export function rolesOf<Parameters>(
  { roles }: System<Parameters>,
  parameters: Parameters,
  bug?: string,
): Roles<Parameters> {
  if (typeof roles !== 'function') return roles
  const made = roles(parameters, bug)
  if (Object.values(made).every(({ replication }) => replication === undefined)) return made
  throw new UsageError(
    'bad-system',
    'A system with a replicated role must list its roles in an object, not in a function.',
  )
}

/** @param servers the number of nodes of the first role, if it is not that role's `count` */
export function listNodes(system: System, parameters: unknown, servers?: number): NodesByRole {
  const entries = Object.entries(rolesOf(system, parameters)).map(([name, role], place) => {
    const prefix = place === 0 ? 'n' : name
    const { nameOf = (index: number) => `${prefix}${index + 1}` } = role
    const length = place === 0 ? (servers ?? role.count) : role.count
    return [name, Array.from({ length }, (_, index) => nameOf(index))] as const
  })
  return Object.fromEntries(entries)
}

/** The fields of a plan that list these nodes. */
export function planOfNodes(nodes: NodesByRole): Pick<NodePlan, 'servers' | 'others'> {
  const [first, ...others] = Object.entries(nodes)
  return { servers: first![1], ...(others.length > 0 && { others: Object.fromEntries(others) }) }
}

/** The messages of all nodes and gateways. */
export function protocolOf(system: System, parameters: unknown, bug?: string): Protocol {
  const roles = Object.values(rolesOf(system, parameters, bug))
  const hasGateway = roles.some((role) => role.hasGateway === true)
  return { ...protocolOfMembers(system, roles), ...(hasGateway && HTTP_PROTOCOL) }
}

/** Nodes behind a gateway have no routes, so they must not accept requests for them. */
function protocolOfMembers(system: System, roles: readonly Role[]): Protocol {
  const servesRoutes = roles.some(({ http, hasGateway }) => http !== undefined && hasGateway !== true)
  const usesHttp = servesRoutes || system.outside !== undefined
  return Object.assign({}, ...roles.map(({ protocol }) => protocol), system.protocol, usesHttp && HTTP_PROTOCOL)
}

/** One node of a system. */
export class SystemNode {
  readonly roleName: string
  readonly role: Role
  readonly setup: NodeSetup
  readonly protocol: Protocol
  private readonly system: System
  private readonly roles: Roles<unknown>

  constructor(system: System, plan: NodePlan, id: NodeId, choose: Choose = chooseFirst) {
    const { parameters, bug } = plan
    this.system = system
    this.roles = rolesOf(system, parameters, bug)
    this.protocol = protocolOfMembers(system, Object.values(this.roles))
    this.roleName = plan.role ?? findRole(system, plan, id)
    this.role = this.findRoleNamed(this.roleName)
    const nodes = (role: string): readonly NodeId[] => {
      const isFirst = this.findRoleNamed(role) === Object.values(this.roles)[0]
      return (isFirst ? (plan.known ?? plan.servers) : plan.others?.[role]) ?? []
    }
    this.setup = { id, parameters, bug, nodes, choose, plan }
  }

  /** The role's HTTP API, whether its nodes or a gateway serve it. */
  http(): Http | undefined {
    const { http } = this.role
    return typeof http === 'function' ? http(this.setup) : http
  }

  machine(): AnyMachine {
    const { role, roleName, setup } = this
    const parts = new Map<string, Part>()
    const http = role.hasGateway === true ? undefined : this.http()
    if (http !== undefined)
      parts.set(ROUTES, routesPart(http, this.protocol, role.client === undefined ? MACHINE : roleName))
    for (const [name, { client }] of Object.entries(this.roles))
      if (client !== undefined) parts.set(name, client(setup))
    for (const [name, outside] of Object.entries(this.system.outside ?? {}))
      parts.set(name, outsidePart(name, outside(setup.parameters)))
    return withParts(role.machine(setup), parts, this.protocol)
  }

  /** The machine of a process that is no member of the system: the role's client, behind the role's routes. */
  gateway(client: AnyMachine = this.role.client!(this.setup)): AnyMachine {
    return withParts(client, new Map([[ROUTES, routesPart(this.http()!, {})]]), this.protocol)
  }

  private findRoleNamed(name: string): Role {
    if (Object.hasOwn(this.roles, name)) return this.roles[name]!
    const names = Object.keys(this.roles).join(', ')
    throw new UsageError('no-role', `${this.system.name} has no role "${name}". Its roles are ${names}.`)
  }
}

function findRole(system: System, { parameters, others }: NodePlan, id: NodeId): string {
  const usual = listNodes(system, parameters)
  const [first] = Object.keys(usual)
  return Object.entries(others ?? usual).find(([, ids]) => ids.includes(id))?.[0] ?? first!
}
