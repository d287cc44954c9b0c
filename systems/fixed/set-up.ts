import { rmSync } from 'node:fs'
import { isIPv6 } from 'node:net'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { ownParameters, serversWithData } from '../cluster/configuration.ts'
import { configurationFile, dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { refuseExisting } from '../cluster/setup/set-up.ts'
import type { SetUpSteps } from '../cluster/system/membership.ts'
import type { Addresses, DiskFiles, SetUpOptions } from '../cluster/system/options.ts'
import { foundersHere, foundersOf, isSameSet, writeFounders } from './founders.ts'
import { configuredHere, formatAddresses, formatRoles, type ServerFile } from './server-file.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { makePrivateFolder } from '../../runtime/disk/make-folder.ts'
import { diskFolderOf, hasDisk, writeDisk } from '../../runtime/host/data/disk-image.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import { labelNewData } from '../cluster/setup/cluster-id.ts'
import { parseParameters } from '../cluster/setup/plan-cluster.ts'
import { CLIENT_PORT } from '../compose/nodes.ts'
import { type PlacedNode, placeNodes, portsAfter, refuseMissingNodes, servesHttp } from './roles.ts'

export function fixedSetUpSteps(layout: Layout, system: DeployedSystem, options: SetUpOptions): SetUpSteps {
  const { addresses } = options
  refuseMixedFamilies(addresses)
  const { definition } = system
  const written = { ...definition.defaultParameters, ...(options.parameters ?? ownParameters(layout)) }
  const parameters = parseParameters(system, written)
  const nodes = placeNodes(system, parameters, Object.keys(addresses))
  refuseMissingNodes(system, parameters, nodes)
  const nodeOf = (id: NodeId): PlacedNode => nodes.find((node) => node.id === id)!
  const names = nodes.filter(({ roleName }) => roleName === undefined).map(({ id }) => id)
  const { servers, others, http } = planPlaces(nodes, system.listPeerClients?.(parameters) ?? [], options)
  const firstDisk = (id: NodeId): DiskFiles => nodeOf(id).role.firstDisk?.(id) ?? new Map()
  return {
    needsKey: false,
    needsDisk: true,
    needsToken: !Object.values(http).every(isLoopback),
    servers: names,
    firstDisk,
    completeData: (id, dataDirectory) => {
      // The folder tells an empty disk from a lost one.
      makePrivateFolder(diskFolderOf(dataDirectory))
      if (names.includes(id)) writeFounders(dataDirectory, names)
    },
    settingsOf: (id, founders) => ({
      servers: formatAddresses(servers),
      ...formatRoles({ role: nodeOf(id).roleName, http: http[id], others }),
      ...(isSameSet(founders, names) ? {} : { founders }),
    }),
    checkExisting: () => {
      const isFurther = (id: NodeId): boolean => placeNodes(system, parameters, [id])[0]!.roleName !== undefined
      const before = setUpBefore(layout, system, isFurther)
      if (before !== undefined) refuseOtherServers(layout, system, before, names)
      if (options.force !== true) refuseExisting(layout, system)
      if (before === undefined) return { isNew: true, founders: names }
      const further = nodes.filter(({ id }) => isFurther(id)).map(({ id }) => id)
      const updateNodes = planUpdate(layout, { before: before.further, after: further, firstDisk }, options)
      return { isNew: false, founders: before.founders, updateNodes }
    },
  }
}

interface Places extends Pick<ServerFile, 'servers' | 'others'> {
  readonly http: Addresses
}

/** The ports for HTTP and for clients follow those of the nodes on each host. */
function planPlaces(nodes: readonly PlacedNode[], clients: readonly NodeId[], options: SetUpOptions): Places {
  const { addresses, isCompose = false } = options
  const nextPort = portsAfter(addresses)
  const placesOf = (some: readonly PlacedNode[]): Addresses =>
    Object.fromEntries(some.map(({ id }) => [id, addresses[id]!]))
  const { '': first = [], ...further } = Object.groupBy(nodes, ({ roleName = '' }) => roleName)
  const others = Object.fromEntries(Object.entries(further).map(([role, some]) => [role, placesOf(some!)]))
  const httpOf = (id: NodeId): Address =>
    isCompose ? { host: '0.0.0.0', port: CLIENT_PORT } : nextPort(addresses[id]!.host)
  const http = Object.fromEntries(nodes.filter(({ role }) => servesHttp(role)).map(({ id }) => [id, httpOf(id)]))
  const { host } = addresses[nodes[0]!.id]!
  if (clients.length > 0) others['client'] = Object.fromEntries(clients.map((id) => [id, nextPort(host)]))
  return { servers: placesOf(first), others, http }
}

interface FurtherNodes {
  /** Undefined if the configuration is lost or damaged. */
  readonly before: readonly NodeId[] | undefined
  readonly after: readonly NodeId[]
  readonly firstDisk: SetUpSteps['firstDisk']
}

/** The further roles hold no vote, so a repeated setup can change their nodes. The data of a former node stays. */
function planUpdate(
  layout: Layout,
  { before, after, firstDisk }: FurtherNodes,
  { hasVolumes }: SetUpOptions,
): () => void {
  if (before === undefined || isSameSet(before, after)) return () => undefined
  if (hasVolumes === true)
    throw new UsageError(
      'other-servers',
      `${layout.directory} has containers for ${before.join(', ')}, which cannot be changed. Restore a backup into another --directory.`,
    )
  return () => {
    for (const id of after.filter((one) => !before.includes(one) && !hasDisk(dataDirectoryOf(layout, one)))) {
      const folder = dataDirectoryOf(layout, id)
      makePrivateFolder(folder)
      labelNewData(layout, folder)
      writeDisk(folder, firstDisk(id))
      makePrivateFolder(diskFolderOf(folder))
    }
    for (const id of before.filter((one) => !after.includes(one)))
      rmSync(configurationFile(layout, id), { force: true })
  }
}

/**
 * Throws if the servers mix IPv4 and IPv6. A server must send datagrams from its own address, so it can only reach its
 * own address family. Host names count as IPv4.
 */
export function refuseMixedFamilies(addresses: Addresses): void {
  const all = Object.entries(addresses)
  const six = all.find(([, { host }]) => isIPv6(host))
  const four = all.find(([, { host }]) => !isIPv6(host))
  if (six === undefined || four === undefined) return
  throw new UsageError(
    'mixed-families',
    `${four[0]} is at ${formatAddress(four[1])} and ${six[0]} at the IPv6 address ${formatAddress(six[1])}, so they cannot reach each other: give all servers IPv6 addresses, or none.`,
  )
}

/** The membership of an existing setup. */
interface SetUpBefore {
  /** The current members. */
  readonly members: readonly NodeId[]
  readonly founders: readonly NodeId[]
  /** The nodes of the further roles. Undefined if no configuration tells. */
  readonly further: readonly NodeId[] | undefined
}

/** Reads the existing setup. Undefined if there is none. */
function setUpBefore(
  layout: Layout,
  system: DeployedSystem,
  isFurther: (id: NodeId) => boolean,
): SetUpBefore | undefined {
  const files = readMemberFiles(layout, system)
  const found = foundersHere(layout)
  const withData = serversWithData(layout).filter((id) => !isFurther(id))
  const [file] = files
  if (file === undefined && withData.length === 0) return undefined
  const founders = found ?? (file === undefined ? withData : foundersOf(file))
  const members = files.flatMap(({ servers }) => Object.keys(servers))
  const { client: _clients, ...others } = file?.others ?? {}
  const further = file && Object.values(others).flatMap((addresses) => Object.keys(addresses))
  return { members: [...new Set(file === undefined ? [...founders, ...withData] : members)], founders, further }
}

/** Reads the members' configuration. Returns nothing if a file is damaged, so that setup can rewrite it. */
function readMemberFiles(layout: Layout, system: DeployedSystem): readonly ServerFile[] {
  try {
    return configuredHere(layout, system).filter(({ state }) => state === undefined)
  } catch (error) {
    if (error instanceof UsageError) return []
    throw error
  }
}

/**
 * Throws if setup would change the membership. A majority of the new servers might lack acknowledged writes, so only
 * the running cluster may change it, one server at a time.
 */
function refuseOtherServers(
  layout: Layout,
  system: DeployedSystem,
  { members }: SetUpBefore,
  servers: readonly NodeId[],
): void {
  if (isSameSet(members, servers)) return
  const client = system.membership.memberCommandOf?.(layout, system, 'add|remove|replace SERVER')
  const advice =
    client === undefined ? 'Use' : `Change them one at a time while they are running, with ${client}, or use`
  throw new UsageError(
    'other-servers',
    `${layout.directory} holds the data of ${members.join(', ')}; changing the servers to ${servers.join(', ')} could lose it. ${advice} another --directory.`,
  )
}
