import { statSync } from 'node:fs'
import type { NodeId } from '../../sim/machine/machine.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'

/** How many of the servers have their data directories on the file system of this one's, as they do under `petrel up`. */
export function countServersOnDisk(layout: Layout, self: NodeId, servers: readonly NodeId[]): number {
  const deviceOf = (node: NodeId): number | undefined => {
    try {
      return statSync(dataDirectoryOf(layout, node)).dev
    } catch {
      return undefined
    }
  }
  const own = deviceOf(self)
  return 1 + servers.filter((node) => node !== self && own !== undefined && deviceOf(node) === own).length
}
