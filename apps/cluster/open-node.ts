import type { Socket } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import type { Address } from '../../sim/machine/machine.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { PeerServices } from '../../runtime/host/services.ts'
import { HttpEdge, type HttpEdgeOptions } from '../../runtime/http/http-edge.ts'
import { sharedPort } from '../../runtime/http/shared-port.ts'
import { silentLog } from '../../runtime/log/log.ts'
import { addressOfUrl } from '../../runtime/net/addresses/node-url.ts'
import type { OpenNodeConfiguration, OpenSystem } from './system/system.ts'
import { nodeTransport } from '../../runtime/tls/node-transport.ts'
import { clientPort } from './client-port.ts'
import { type ServerWishes, tapFor } from './server-wishes.ts'
import { checkBug } from './bug-guard.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import { rememberedSeeds } from './ring/find-ring.ts'

export interface OpenNode {
  /** Its name, and where people and other nodes reach it. */
  readonly url: string
  readonly listen: readonly Address[]
  readonly seeds: readonly string[]
  readonly tokens: number
  readonly parameters: unknown
  readonly insistsOn?: OpenNodeConfiguration<unknown>['insistsOn']
  readonly dataDirectory: string
  /** Its own, in its data, unless given. */
  readonly keyFile?: string | undefined
  readonly idFile?: string
  /** The nodes that set-up gave a vote, where its system elects. */
  readonly voters?: readonly string[] | undefined
}

/**
 * What hosts a node whose ring changes while it runs: it begins with the seeds alone, and is introduced to the others
 * by its machine; people, programs and peers all reach it by its URL.
 */
export function openNodeOptions(system: OpenSystem, node: OpenNode, wishes: ServerWishes): HostOptions {
  checkBug(system, wishes.bug, node.dataDirectory)
  const { url, listen, tokens, parameters, insistsOn, dataDirectory, voters } = node
  const seeds = [...node.seeds, ...rememberedSeeds(dataDirectory)]
  const { keyFile = ownKeyFile(dataDirectory) } = node
  const { bug, folder, role, log = silentLog } = wishes
  const configuration: OpenNodeConfiguration<unknown> = {
    revision: 2,
    seeds,
    tokens,
    parameters,
    ...(insistsOn === undefined ? {} : { insistsOn }),
    ...(bug === undefined ? {} : { bug }),
    ...(voters === undefined ? {} : { voters }),
    ...(role === undefined ? {} : { role }),
    ...(system.electorate === undefined ? {} : { computer: hostname().split('.')[0] || 'node' }),
  }
  const { services, ...edge } = system.http(parameters, {
    folder,
    dataDirectory,
    role: role ?? 'hybrid',
    log,
    url,
    keyFile,
  })
  const others = new Set([...seeds, ...(voters ?? [])].filter((other) => other !== url))
  const peers = Array.from(others, (other) => [other, addressOfUrl(other)!] as const)
  return {
    self: url,
    machine: () => system.server({ self: url, ...configuration }),
    protocol: system.protocol,
    peers: Object.fromEntries(peers),
    placeOf: addressOfUrl,
    listen,
    dataDirectory,
    limits: system.limits,
    cluster: { idFile: node.idFile, members: system.membersIn, isAuxiliary: role === 'gateway' },
    ...waysIn(system, { ...node, keyFile }, edge, services, wishes),
    ...tapFor(system, configuration, wishes),
  }
}

/** Nodes and clients come in at one port, and clients also at another where that is wished. */
function waysIn(
  { scheme, access }: OpenSystem,
  node: OpenNode & { readonly keyFile: string },
  edge: Omit<HttpEdgeOptions, 'listen'>,
  services: PeerServices | undefined,
  { certificate: forClients, clientListen, log = silentLog }: ServerWishes,
): Pick<HostOptions, 'services' | 'streams'> {
  const http = new HttpEdge({ ...edge, ...namesOf(node) })
  const accept = (socket: Socket): void => http.accept(socket)
  if (scheme === 'http') return { services: { http, ...services }, streams: sharedPort(accept) }
  // Without accounts, a certificate is the only thing that can authorize a client.
  const requiresCertificate = access === undefined
  const transport = nodeTransport({ url: node.url, keyFile: node.keyFile, forClients, log, requiresCertificate })
  const clients =
    clientListen === undefined ? {} : { clients: clientPort(clientListen, edge, transport.listenForClients) }
  return { services: { http, ...clients, ...services }, streams: sharedPort(accept, undefined, transport) }
}

/** Of a node that was given none. */
export function ownKeyFile(dataDirectory: string): string {
  return join(dataDirectory, 'access.key')
}

/** Who is reached by this machine alone goes by few names; others may have more than anyone here knows. */
function namesOf({ url, listen }: OpenNode): Pick<HttpEdgeOptions, 'names'> {
  const isAlone = listen.every(isLoopback)
  return isAlone ? { names: ['localhost', '127.0.0.1', '[::1]', new URL(url).hostname] } : {}
}
