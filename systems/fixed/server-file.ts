import { z } from 'zod'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { address, namesHere, nodeName, readNodeFile, serverAddresses } from '../cluster/configuration.ts'
import type { Layout } from '../cluster/layout.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'

/** A server's configuration file: its listen addresses and the addresses of all servers. */
export interface ServerFile {
  readonly system: string
  readonly node: NodeId
  readonly listen: readonly Address[]
  readonly servers: Readonly<Record<NodeId, Address>>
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
    servers: serverAddresses,
    founders: z.array(nodeName).min(1).optional(),
    state: z.enum(['joining', 'removed']).optional(),
    replaces: nodeName.optional(),
  })
  .refine((file) => Object.hasOwn(file.servers, file.node), {
    path: ['servers'],
    message: 'the list must include this server',
  })

export function readServer(layout: Layout, system: DeployedSystem, id: NodeId): ServerFile {
  return readNodeFile(layout, system, id, serverSchema, 'server')
}

/** Reads the configuration of every server in this directory, including removed ones. */
export function configuredHere(layout: Layout, system: DeployedSystem): readonly ServerFile[] {
  return namesHere(layout).servers.map((id) => readServer(layout, system, id))
}
