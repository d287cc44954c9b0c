/** The containers of raft-kv, dht-kv and distrisearch. */
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import type { Addresses } from '../cluster/setup/plan-addresses.ts'
import type { AnySystem, OpenSystem } from '../cluster/system/system.ts'
import { watching } from './folders.ts'
import { type ComposePlan, containerPath, NODE_PORT, nodeService, type PetrelService } from './project.ts'
import { API_TOKEN_FILE } from '../cluster/api-token.ts'

const CLIENT_PORT = 8080

/** Nodes find each other by the names of their services. */
export function containerAddresses(onHost: Addresses): Addresses {
  return Object.fromEntries(Object.keys(onHost).map((node) => [node, { host: node, port: NODE_PORT }]))
}

/** Whether the host reaches every node of this system's containers, which it must to change their members. */
export function publishesEveryNode(system: AnySystem): boolean {
  return system.membership === 'open' && system.hasRoles !== true
}

/**
 * @param onHost a loopback address for each node. A system with a single entry point publishes only the first.
 * @param folders the folders that the first nodes watch, one each
 */
export function clusterPlan(system: AnySystem, onHost: Addresses, folders: readonly string[]): ComposePlan {
  const nodes = Object.keys(onHost)
  const entry = Object.values(onHost)[0]!
  if (system.membership === 'fixed') return withHttpClient(system.name, nodes, entry)
  if (system.hasRoles === true) return behindGateway(system, nodes, entry, folders)
  const services = Object.entries(onHost).map(([node, address]) => ({
    ...nodeService(system.name, node, [node, '--allowed-hosts', node]),
    published: { address, containerPort: NODE_PORT },
  }))
  return { system: system.name, services }
}

function withHttpClient(system: string, nodes: readonly NodeId[], address: Address): ComposePlan {
  const http: PetrelService = {
    name: 'http',
    command: ['client', system, '--http', `0.0.0.0:${CLIENT_PORT}`, '--allowed-hosts', 'http'],
    healthUrl: `http://127.0.0.1:${CLIENT_PORT}/api/leader`,
    healthTokenFile: containerPath(system, 'configuration', API_TOKEN_FILE),
    published: { address, containerPort: CLIENT_PORT },
  }
  return { system, services: [...nodes.map((node) => nodeService(system, node, [node])), http] }
}

/** Only the gateway is on the clients' network, and its port for other nodes is not. */
function behindGateway(
  { name: system, scheme }: OpenSystem,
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
    services: [...members, gateway],
    networks: { client_network: {}, internal_network: { internal: true } },
    nodeNetwork: 'internal_network',
  }
}
