import type { Socket } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { ringPeers } from '../../nodes/deployments/ring.ts'
import type { Address } from '../../sim/machine/machine.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { PeerServices } from '../../runtime/host/services.ts'
import { HttpEdge } from '../../runtime/http/http-edge.ts'
import { sharedPort } from '../../runtime/http/shared-port.ts'
import { silentLog } from '../../runtime/log/log.ts'
import { addressOfUrl } from '../../runtime/net/addresses/node-url.ts'
import type { NodeEdge, OpenNodeConfiguration, OpenSystem } from './system.ts'
import { nodeTransport } from '../../runtime/tls/node-transport.ts'
import { clientPort } from './client-port.ts'
import type { ServerWishes } from '../cluster/system/options.ts'
import { tapFor } from '../cluster/server-wishes.ts'
import { checkBug } from '../cluster/bug-guard.ts'
import { rememberedSeeds } from './find-ring.ts'
import { namesIn } from '../../runtime/tls/node-certificates.ts'
import { SystemNode } from '../../nodes/system/system-node.ts'
import { heapLimitBytes } from '../pipeline/heap.ts'
import { nodeCodeOf } from '../cluster/node-code.ts'

export interface OpenNode {
  /** The URL that clients and other nodes use. It is also the node's id. */
  readonly url: string
  /** Its name in the cluster directory. A standalone node has none. */
  readonly node?: string
  readonly listen: readonly Address[]
  readonly seeds: readonly string[]
  readonly tokens: number
  readonly parameters: unknown
  readonly insistsOn?: OpenNodeConfiguration<unknown>['insistsOn']
  readonly dataDirectory: string
  /** Default: `access.key` in the data directory. */
  readonly keyFile?: string | undefined
  readonly idFile?: string
  /** The initial voters, if the system elects a leader. */
  readonly voters?: readonly string[] | undefined
}

/** Builds the `hostMachine` options for a ring node. */
export function openNodeOptions(system: OpenSystem, node: OpenNode, options: ServerWishes): HostOptions {
  checkBug(system, options.bug, node.dataDirectory)
  const { url, listen, tokens, parameters, insistsOn, dataDirectory, voters } = node
  const seeds = [...node.seeds, ...rememberedSeeds(dataDirectory)]
  const { keyFile = ownKeyFile(dataDirectory) } = node
  const { bug, folder, role, log = silentLog } = options
  const configuration: OpenNodeConfiguration<unknown> = {
    seeds,
    tokens,
    parameters,
    heapBytes: heapLimitBytes(),
    ...(insistsOn === undefined ? {} : { insistsOn }),
    ...(bug === undefined ? {} : { bug }),
    ...(voters === undefined ? {} : { voters }),
    ...(role === undefined ? {} : { role }),
    ...(system.electorate === undefined ? {} : { computer: hostname().split('.')[0] || 'node' }),
    ...(node.node !== undefined && system.names?.isConfigurable(dataDirectory) !== false ? { name: node.node } : {}),
  }
  const member = new SystemNode(system.definition, configuration, url)
  const surroundings = { folder, dataDirectory, role: role ?? 'hybrid', log, url, keyFile }
  const { services, ...edge } = system.http(parameters, surroundings, member)
  const { services: ofDefinition, ...code } = nodeCodeOf(system.definition, member)
  const peers = ringPeers(url, seeds, voters).map((other) => [other, addressOfUrl(other)!] as const)
  return {
    self: url,
    ...code,
    peers: Object.fromEntries(peers),
    placeOf: addressOfUrl,
    listen,
    dataDirectory,
    limits: system.limits,
    insecure: options.insecure,
    cluster: { idFile: node.idFile, members: system.membersIn, isAuxiliary: role === 'gateway' },
    ...listenerOptions(system, { ...node, keyFile }, edge, { ...ofDefinition, ...services }, options),
    ...tapFor(system, configuration, options),
  }
}

/** Nodes and clients share one port. Clients can optionally have a second one. */
function listenerOptions(
  { scheme, access }: OpenSystem,
  node: OpenNode & { readonly keyFile: string },
  edge: NodeEdge,
  services: PeerServices | undefined,
  { certificate: forClients, clientListen, allowedHosts, log = silentLog }: ServerWishes,
): Pick<HostOptions, 'services' | 'streams'> {
  const names = [new URL(node.url).hostname, ...node.listen.map(({ host }) => host), ...(allowedHosts ?? [])]
  const named = { ...edge, names: [...names, ...(forClients === undefined ? [] : namesIn(forClients))] }
  const http = new HttpEdge(named)
  const accept = (socket: Socket): void => http.accept(socket)
  if (scheme === 'http') return { services: { http, ...services }, streams: sharedPort(accept) }
  // Without accounts, a certificate is the only thing that can authorize a client.
  const requiresCertificate = access === undefined
  const transport = nodeTransport({ url: node.url, keyFile: node.keyFile, forClients, log, requiresCertificate })
  const clients =
    clientListen === undefined ? {} : { clients: clientPort(clientListen, named, transport.listenForClients) }
  return { services: { http, ...clients, ...services }, streams: sharedPort(accept, undefined, transport) }
}

/** The default key file of a node. */
export function ownKeyFile(dataDirectory: string): string {
  return join(dataDirectory, 'access.key')
}
