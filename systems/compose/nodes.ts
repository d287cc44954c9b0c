/** Where nodes are in their containers. It is apart from `project.ts`, so that a node loads no YAML library. */
import { posix } from 'node:path'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { PetrelService } from '../cluster/system/containers.ts'
import type { Addresses } from '../cluster/system/options.ts'

export const WORKING_DIRECTORY = '/srv'

/** Every container has an address of its own, so all nodes use the same ports. */
export const NODE_PORT = 7101

/** The port of a service for clients. */
export const CLIENT_PORT = 8080

/** A path in the containers. It is in the default directory, so commands there need no `--directory`. */
export function containerPath(system: string, ...parts: readonly string[]): string {
  return posix.join(WORKING_DIRECTORY, 'petrel-data', system, ...parts)
}

export function nodeService(system: string, name: NodeId, nodeArguments: readonly string[]): PetrelService {
  return { name, command: ['node', system, ...nodeArguments] }
}

/** Nodes find each other by the names of their services. */
export function containerAddresses(onHost: Addresses): Addresses {
  return Object.fromEntries(Object.keys(onHost).map((node) => [node, { host: node, port: NODE_PORT }]))
}
