import { createServer, isIP } from 'node:net'
import { freePorts } from '../../runtime/net/addresses/free-ports.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import {
  BROKER,
  DEFAULT_GATEWAY,
  GATEWAY,
  hostOf,
  peersOf,
  type PipelineDeployment,
  pipelineNodes,
  SUPERVISOR,
} from './deployment.ts'

/** True if the addresses were chosen at set-up or by hand. */
export function hasFixedAddresses(deployment: PipelineDeployment): boolean {
  return (
    deployment.fixedAddresses ?? Object.values(peersOf(deployment)).some(({ host }) => host !== DEFAULT_GATEWAY.host)
  )
}

/** Gives the internal nodes free loopback ports. Workers need an address only if monitors ping them. */
export async function onLoopback(deployment: PipelineDeployment): Promise<PipelineDeployment> {
  const { host } = DEFAULT_GATEWAY
  const nodes = [SUPERVISOR, ...pipelineNodes(deployment)].filter(
    (node) => node === BROKER || (node !== GATEWAY && deployment.monitors > 0),
  )
  const ports = await freePorts(nodes.length, host)
  return placed(
    deployment,
    nodes.map((node, index) => [node, { host, port: ports[index]! }]),
  )
}

/** Puts the gateway and broker on the first host, and deals out the rest. Ports count up from the gateway's. */
export function onHosts(deployment: PipelineDeployment, hosts: readonly string[]): PipelineDeployment {
  const nodes = pipelineNodes(deployment)
  const front = [GATEWAY, BROKER].filter((node) => nodes.includes(node))
  const assigned = [
    ...front.map((node) => [node, hosts[0]!] as const),
    ...nodes
      .filter((node) => !front.includes(node))
      .map((node, index) => [node, hosts[(index + 1) % hosts.length]!] as const),
    ...(deployment.monitors === 0 ? [] : hosts.map((host, index) => [`${SUPERVISOR}-${index + 1}`, host] as const)),
  ]
  const { port } = deployment.gateway
  if (port + assigned.length > 65_536)
    throw new UsageError(
      'bad-port',
      `--base-port ${port} is too high: the pipeline needs ${assigned.length} consecutive ports.`,
    )
  const invalid = hosts.find(
    (host) => host === '0.0.0.0' || host === '::' || (isIP(host) === 0 && !/^[\w.-]+$/.test(host)),
  )
  if (invalid !== undefined)
    throw new UsageError(
      'bad-host',
      `--host ${invalid}: expected a name or IP address that the other nodes can reach, without a port.`,
    )
  return placed(
    { ...deployment, fixedAddresses: true },
    assigned.map(([node, host], index) => [node, { host, port: port + index }]),
  )
}

export function placed(
  deployment: PipelineDeployment,
  addresses: readonly (readonly [NodeId, Address])[],
): PipelineDeployment {
  const {
    [GATEWAY]: gateway = deployment.gateway,
    [BROKER]: broker = deployment.broker,
    ...places
  } = Object.fromEntries(addresses)
  return { ...deployment, gateway, broker, places }
}

/** The nodes whose address belongs to this computer, optionally only those of one host. */
export async function localNodes(deployment: PipelineDeployment, only?: string): Promise<readonly NodeId[]> {
  const nodes = pipelineNodes(deployment)
  const hosts = new Set(nodes.map((node) => hostOf(deployment, node)))
  const local = new Set<string>()
  for (const host of hosts) if ((only ?? host) === host && (await canBind(host))) local.add(host)
  if (local.size === 0)
    throw new UsageError(
      'bad-host',
      `No node can run here${only === undefined ? '' : ` as ${only}`}. Run petrel up on the pipeline's hosts: ${[...hosts].join(', ')}.`,
    )
  return nodes.filter((node) => local.has(hostOf(deployment, node)))
}

function canBind(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false))
    server.listen(0, host, () => server.close(() => resolve(true)))
  })
}
