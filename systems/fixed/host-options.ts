import { pathExists } from '../../runtime/disk/io-error.ts'
import { diskFolderOf } from '../../runtime/host/data/disk-image.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { checkBug } from '../cluster/bug-guard.ts'
import { readParameters } from '../cluster/configuration.ts'
import { configurationFile, dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { tapFor } from '../cluster/server-wishes.ts'
import type { ServerWishes } from '../cluster/system/options.ts'
import { tlsFor } from '../cluster/tls.ts'
import { refuseOtherFounders } from './founders.ts'
import { peersIn, readServer, type ServerFile } from './server-file.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { SystemNode } from '../../nodes/system/system-node.ts'
import type { NodePlan } from '../../nodes/system/system.ts'
import type { PeerService } from '../../runtime/host/services.ts'
import { edgeOf, HTTP_SERVICE } from '../../runtime/http/routes-edge.ts'
import type { ServedRoute } from '../../runtime/http/routes.ts'
import { clientService } from '../cluster/client-service.ts'
import { nodeCodeOf } from '../cluster/node-code.ts'
import { isInsideContainer } from '../compose/inside.ts'
import { servesHttp } from './roles.ts'
import { heapLimitBytes } from '../pipeline/heap.ts'
import { countServersOnDisk } from './shared-disk.ts'

/** The node that a configuration file describes. */
export function systemNodeOf(layout: Layout, system: DeployedSystem, file: ServerFile, bug?: string): SystemNode {
  const { node, role, founders, servers, others } = file
  const known = Object.keys(servers)
  const further = Object.entries(others ?? {}).map(([name, addresses]) => [name, Object.keys(addresses)])
  const plan: NodePlan = {
    servers: founders ?? known,
    ...(founders !== undefined && { known }),
    ...(others !== undefined && { others: Object.fromEntries(further) }),
    ...(role !== undefined && { role }),
    parameters: readParameters(layout, system),
    ...(bug !== undefined && { bug }),
    heapBytes: heapLimitBytes(),
    serversOnDisk: countServersOnDisk(layout, node, known),
  }
  return new SystemNode(system.definition, plan, node)
}

/**
 * Builds the `hostMachine` options for a server from its configuration.
 *
 * @param hostRoutes routes that the host serves itself, beside those of the machine
 */
export function fixedHostOptions(
  layout: Layout,
  system: DeployedSystem,
  self: NodeId,
  options: ServerWishes,
  hostRoutes: readonly ServedRoute[] = [],
): HostOptions {
  const dataDirectory = dataDirectoryOf(layout, self)
  const file = readServer(layout, system, self)
  const node = systemNodeOf(layout, system, file, options.bug)
  checkBug(system, options.bug, dataDirectory)
  if (!pathExists(diskFolderOf(dataDirectory))) {
    const replacement = system.membership.replacementOf?.(layout, system, self)
    const advice = replacement === undefined ? '' : ` Replace the server with ${replacement}.`
    throw new UsageError(
      'no-disk',
      `${dataDirectory} does not contain the disk of ${self}: it was lost, or is on another host. ` +
        `Starting with an empty disk could lose acknowledged writes.${advice}`,
    )
  }
  refuseOtherFounders(layout, file)
  const { services, ...code } = nodeCodeOf(system.definition, node)
  const http = httpServiceOf(layout, file, node, options, hostRoutes)
  return {
    self,
    ...code,
    peers: peersIn(file),
    listen: file.listen,
    dataDirectory,
    cluster: { idFile: layout.idFile, members: () => Object.keys(file.servers), isAuxiliary: file.role !== undefined },
    services: { ...services, ...(http && { [HTTP_SERVICE]: http }) },
    ...tlsFor(layout),
    insecure: options.insecure,
    ...tapFor(system, node.setup.plan, options),
  }
}

function httpServiceOf(
  layout: Layout,
  file: ServerFile,
  node: SystemNode,
  { allowedHosts = [], insecure = false }: ServerWishes,
  hostRoutes: readonly ServedRoute[],
): PeerService | undefined {
  if (!servesHttp(node.role)) return undefined
  if (file.http === undefined)
    throw new UsageError(
      'bad-configuration',
      `${file.node} has routes, but ${configurationFile(layout, file.node)} has no "http" address. Add one, or repeat petrel setup with --force.`,
    )
  const edge = edgeOf(node.http()!)
  const place = { layout, listen: file.http, allowedHosts, isInsecure: insecure, isInContainer: isInsideContainer() }
  return clientService({ ...edge, routes: [...edge.routes, ...hostRoutes] }, place).service
}
