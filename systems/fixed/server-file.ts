import { z } from 'zod'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { address, namesHere, nodeName, readNodeFile, serverAddresses } from '../cluster/configuration.ts'
import type { Layout } from '../cluster/layout.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import type { Addresses } from '../cluster/system/options.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'

/** A server's configuration file: its listen addresses and the addresses of all servers. */
export interface ServerFile {
  readonly system: string
  readonly node: NodeId
  readonly listen: readonly Address[]
  /** Undefined for the first role. */
  readonly role?: string | undefined
  /** Where it serves its role's routes. */
  readonly http?: Address | undefined
  /** The nodes of the first role. */
  readonly servers: Addresses
  /** The nodes of the further roles, by role. The role `client` has the clients that are peers. */
  readonly others?: Readonly<Record<string, Addresses>> | undefined
  /** The cluster's initial servers, if the membership has changed since. */
  readonly founders?: readonly NodeId[] | undefined
  /** `joining`: not yet a member. `removed`: no longer a member, and refuses to start. */
  readonly state?: 'joining' | 'removed' | undefined
  /** The member that this server replaces. */
  readonly replaces?: NodeId | undefined
}

const serverSchema = z
  .strictObject({
    system: z.string(),
    node: nodeName,
    listen: z.array(address).min(1),
    role: z.string().optional(),
    http: address.optional(),
    servers: serverAddresses,
    others: z.record(z.string(), z.record(nodeName, address)).optional(),
    founders: z.array(nodeName).min(1).optional(),
    state: z.enum(['joining', 'removed']).optional(),
    replaces: nodeName.optional(),
  })
  .refine(
    (file) => Object.hasOwn(file.role === undefined ? file.servers : (file.others?.[file.role] ?? {}), file.node),
    {
      path: ['servers'],
      message: 'the list must include this server',
    },
  )

export function readServer(layout: Layout, system: DeployedSystem, id: NodeId): ServerFile {
  return readNodeFile(layout, system, id, serverSchema, 'server')
}

/** Reads the configuration of every node in this directory, including removed ones. */
export function nodeFilesHere(layout: Layout, system: DeployedSystem): readonly ServerFile[] {
  return namesHere(layout).servers.map((id) => readServer(layout, system, id))
}

/** Like `nodeFilesHere`, for the first role. */
export function configuredHere(layout: Layout, system: DeployedSystem): readonly ServerFile[] {
  return nodeFilesHere(layout, system).filter(({ role }) => role === undefined)
}

export function peersIn({ servers, others = {} }: ServerFile): Addresses {
  return Object.assign({}, servers, ...Object.values(others))
}

export function formatAddresses(addresses: Addresses): Readonly<Record<NodeId, string>> {
  return Object.fromEntries(Object.entries(addresses).map(([id, at]) => [id, formatAddress(at)]))
}

/** The fields that only a system with routes or further roles has, as they are written. */
export function formatRoles({ role, http, others = {} }: Pick<ServerFile, 'role' | 'http' | 'others'>): object {
  const written = Object.entries(others).map(([name, addresses]) => [name, formatAddresses(addresses)])
  return {
    ...(role !== undefined && { role }),
    ...(http !== undefined && { http: formatAddress(http) }),
    ...(written.length > 0 && { others: Object.fromEntries(written) }),
  }
}
