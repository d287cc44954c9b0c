/** Gives the nodes of a setup their roles, and the ports that they need besides their own. */
import { listNodes, rolesOf } from '../../nodes/system/system-node.ts'
import type { Role } from '../../nodes/system/system.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Addresses } from '../cluster/system/options.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'

export interface PlacedNode {
  readonly id: NodeId
  /** Undefined for the first role. */
  readonly roleName: string | undefined
  readonly role: Role
}

const LAST_PORT = 65_535

/** A name such as `worker7` is of the role `worker`, even beyond that role's count. Any other is of the first role. */
export function placeNodes({ definition }: DeployedSystem, parameters: unknown, ids: readonly NodeId[]): PlacedNode[] {
  const roles = rolesOf(definition, parameters)
  const [, ...further] = Object.entries(listNodes(definition, parameters))
  return ids.map((id) => {
    const [roleName] = further.find(([name, usual]) => usual.includes(id) || id.replace(/\d+$/, '') === name) ?? []
    return { id, roleName, role: roleName === undefined ? Object.values(roles)[0]! : roles[roleName]! }
  })
}

/** Throws if a file of addresses has left out a role, or a node of a scenario. */
export function refuseMissingNodes(system: DeployedSystem, parameters: unknown, nodes: readonly PlacedNode[]): void {
  const usual = Object.entries(listNodes(system.definition, parameters))
  const needed = system.countParameter === undefined ? [] : usual.flatMap(([, ids]) => ids)
  const emptyRole = usual.find(
    ([name, ids], place) =>
      ids.length > 0 && !nodes.some(({ roleName }) => roleName === (place === 0 ? undefined : name)),
  )
  const missing = emptyRole?.[1][0] ?? needed.find((id) => !nodes.some((node) => node.id === id))
  if (missing !== undefined) throw new UsageError('bad-addresses', `${system.name} needs an address for ${missing}.`)
}

export function servesHttp({ http, hasGateway }: Role): boolean {
  return http !== undefined && hasGateway !== true
}

/** Returns a function that gives the next port of a host, after all the given ones. */
export function portsAfter(taken: Addresses | readonly Address[]): (host: string) => Address {
  const used = Object.values(taken)
  return (host) => {
    const port = Math.max(...used.filter((address) => address.host === host).map((address) => address.port)) + 1
    if (port > LAST_PORT) throw new UsageError('bad-port', `${host} has no port after ${LAST_PORT}. Use lower ports.`)
    used.push({ host, port })
    return { host, port }
  }
}
