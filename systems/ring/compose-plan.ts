/** The containers of a ring. */
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import type { ComposePlan, PetrelService } from '../cluster/system/containers.ts'
import type { Addresses } from '../cluster/system/options.ts'
import { watching } from '../compose/folders.ts'
import { CLIENT_PORT, containerPath, NODE_PORT, nodeService } from '../compose/nodes.ts'
import type { OpenSystem } from './system.ts'

/** Whether the host reaches every node of this system's containers, which it must to change their members. */
export function publishesEveryNode(system: OpenSystem): boolean {
  return system.hasRoles !== true
}

/**
 * @param onHost a loopback address for each node. A system with a single entry point publishes only the first.
 * @param folders the folders that the first nodes watch, one each
 */
export function ringPlan(system: OpenSystem, onHost: Addresses, folders: readonly string[]): ComposePlan {
  const nodes = Object.keys(onHost)
  const entry = Object.values(onHost)[0]!
  if (system.hasRoles === true) return behindGateway(system, nodes, entry, folders)
  const services = Object.entries(onHost).map(([node, address]) => ({
    ...nodeService(system.name, node, [node, '--allowed-hosts', node]),
    published: { address, containerPort: NODE_PORT },
  }))
  return { system: system.name, panels: system.panels, services }
}

/** Only the gateway is on the clients' network, and its port for other nodes is not. */
function behindGateway(
  { name: system, scheme, panels }: OpenSystem,
  nodes: readonly NodeId[],
  address: Address,
  folders: readonly string[],
): ComposePlan {
  const urlOf = (host: string): string => nodeUrl({ host, port: NODE_PORT }, scheme)
  const internalName = 'gateway-internal'
  const flags = {
    '--role': 'gateway',
    '--host': urlOf(internalName),
    '--seeds': nodes.map(urlOf).join(','),
    '--client-listen': `0.0.0.0:${CLIENT_PORT}`,
    '--key': containerPath(system, 'configuration', 'access.key'),
    '--parameters': containerPath(system, 'configuration', 'params.json'),
    '--data': containerPath(system, 'data', 'gateway'),
  }
  const gateway: PetrelService = {
    ...nodeService(system, 'gateway', Object.entries(flags).flat()),
    internalName,
    published: { address, containerPort: CLIENT_PORT },
    attributes: { networks: { client_network: {}, internal_network: { aliases: [internalName] } } },
  }
  const members = nodes.map((node, index) => {
    const member = { ...nodeService(system, node, [node]), attributes: { networks: ['internal_network'] } }
    const folder = folders[index]
    return folder === undefined ? member : watching(member, folder)
  })
  return {
    system,
    panels,
    services: [...members, gateway],
    networks: { client_network: {}, internal_network: { internal: true } },
    nodeNetwork: 'internal_network',
  }
}
