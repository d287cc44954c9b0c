import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import { formatAddress } from '../../../runtime/net/addresses/address-text.ts'
import type { Members, ReplicatedSystem } from '../system.ts'
import { type ClientConfiguration, clientsHere } from '../../cluster/configuration.ts'
import {
  configuredHere,
  formatAddresses,
  formatRoles,
  nodeFilesHere,
  type ServerFile,
} from '../../fixed/server-file.ts'
import { configurationFile, type Layout } from '../../cluster/layout.ts'
import { writeJson } from '../../cluster/setup/write-json.ts'
import { foundersOf, isSameSet } from '../../fixed/founders.ts'

type AddressMap = Readonly<Record<NodeId, Address>>

/** Collects server addresses from the local files and the cluster. The files take precedence. */
export function knownAddresses(
  layout: Layout,
  system: ReplicatedSystem,
  addresses: Members['addresses'] = {},
): AddressMap {
  const servers = configuredHere(layout, system)
  const own = servers.map(({ node, servers: all }) => [node, all[node]!] as const)
  const added = Object.entries(addresses).flatMap(([id, at]) => (at === null ? [] : [[id, at] as const]))
  const configured = [...servers, ...clientsHere(layout, system)].flatMap((file) => Object.entries(file.servers))
  return Object.fromEntries([...added, ...configured, ...own])
}

/**
 * Writes the cluster's membership to the local configuration files, and marks removed servers so that they do not
 * start. Files that are up to date are left alone.
 */
export function writeMembers(
  layout: Layout,
  system: ReplicatedSystem,
  { servers, addresses }: Pick<Members, 'servers' | 'addresses'>,
): void {
  const places = knownAddresses(layout, system, addresses)
  const members = Object.fromEntries(servers.flatMap((id) => (places[id] === undefined ? [] : [[id, places[id]]])))
  for (const file of configuredHere(layout, system)) writeServer(layout, memberFile(file, members), file)
  for (const file of nodeFilesHere(layout, system).filter(({ role }) => role !== undefined))
    writeServer(layout, { ...file, servers: members }, file)
  for (const file of clientsHere(layout, system)) {
    if (!sameAddresses(file.servers, members)) writeClient(layout, { ...file, servers: members })
  }
}

function memberFile(file: ServerFile, members: AddressMap): ServerFile {
  const { node } = file
  const founders = foundersOf(file)
  const isMember = Object.hasOwn(members, node)
  return {
    system: file.system,
    node,
    listen: file.listen,
    http: file.http,
    others: file.others,
    servers: isMember ? members : { ...members, [node]: file.servers[node]! },
    founders,
    ...(isMember ? {} : { state: file.state === 'joining' ? 'joining' : 'removed' }),
    replaces: file.replaces,
  }
}

/** Writes a server's configuration file, unless it equals `before`. */
export function writeServer(layout: Layout, file: ServerFile, before?: ServerFile): void {
  const document = documentOf(file)
  if (before !== undefined && JSON.stringify(documentOf(before)) === JSON.stringify(document)) return
  writeJson(configurationFile(layout, file.node), document)
}

function documentOf(file: ServerFile): object {
  const { system, node, listen, servers, founders, state, replaces } = file
  const foundersDiffer = founders !== undefined && !isSameSet(founders, Object.keys(servers))
  return {
    system,
    node,
    listen: listen.map(formatAddress),
    servers: formatAddresses(servers),
    ...formatRoles(file),
    ...(foundersDiffer ? { founders } : {}),
    ...(state === undefined ? {} : { state }),
    ...(replaces === undefined ? {} : { replaces }),
  }
}

function writeClient(layout: Layout, { system, node, servers }: ClientConfiguration): void {
  writeJson(configurationFile(layout, node), { system, node, servers: formatAddresses(servers) })
}

function sameAddresses(one: AddressMap, other: AddressMap): boolean {
  return JSON.stringify(formatAddresses(one)) === JSON.stringify(formatAddresses(other))
}
