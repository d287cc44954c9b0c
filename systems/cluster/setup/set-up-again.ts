import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { quoted } from '../../../reports/text/quoted.ts'
import type { System, OpenSystem } from '../system/system.ts'
import { configuredHere, type ServerConfiguration, readOpenNode } from '../configuration.ts'
import { type Layout, dataDirectoryOf } from '../layout.ts'
import { foundersHere, foundersOf, isSameSet, serversWithData } from './founders.ts'
import { existsSync, readFileSync } from 'node:fs'
import type { Addresses } from './plan-addresses.ts'
import { nodeUrl } from '../../../runtime/net/addresses/node-url.ts'
import { diskFolderOf, hasDisk } from '../../../runtime/host/data/disk-image.ts'
import { join } from 'node:path'

/** The membership of an existing setup. */
export interface SetUpBefore {
  /** The current members. */
  readonly members: readonly NodeId[]
  readonly founders: readonly NodeId[]
}

/** Reads the existing setup. Undefined if there is none. */
export function setUpBefore(layout: Layout, system: System): SetUpBefore | undefined {
  const files = readMemberFiles(layout, system)
  const found = foundersHere(layout)
  const withData = serversWithData(layout)
  const [file] = files
  if (file === undefined && withData.length === 0) return undefined
  const founders = found ?? (file === undefined ? withData : foundersOf(file))
  const members = files.flatMap(({ servers }) => Object.keys(servers))
  return { members: [...new Set(file === undefined ? [...founders, ...withData] : members)], founders }
}

/** Reads the members' configuration. Returns nothing if a file is damaged, so that setup can rewrite it. */
function readMemberFiles(layout: Layout, system: System): readonly ServerConfiguration[] {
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
export function refuseOtherServers(
  { directory }: Layout,
  { name }: System,
  { members }: SetUpBefore,
  servers: readonly NodeId[],
): void {
  if (isSameSet(members, servers)) return
  const client = `petrel client ${name} add|remove|replace SERVER --directory ${quoted(directory)}`
  throw new UsageError(
    'other-servers',
    `${directory} holds the data of ${members.join(', ')}; changing the servers to ${servers.join(', ')} could lose it. Change them one at a time while they are running, with ${client}, or use another --directory.`,
  )
}

/** A ring identifies its members by URL, so a node's data cannot move to another address. */
export function refuseMovedRing(layout: Layout, system: OpenSystem, addresses: Addresses): void {
  for (const [id, address] of Object.entries(addresses)) {
    const url = nodeUrl(address, system.scheme)
    if (!hasDisk(dataDirectoryOf(layout, id)) || wasAt(layout, system, id, url)) continue
    throw new UsageError(
      'other-address',
      `Cannot move ${id} to ${url}: its data belongs to its previous address. Move one node at a time with petrel client ${system.name} replace ${id} --address HOST:PORT, or restore a backup into another --directory.`,
    )
  }
}

function wasAt(layout: Layout, system: OpenSystem, id: NodeId, url: string): boolean {
  try {
    return readOpenNode(layout, system, id).url === url
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    // The configuration is lost or damaged, but the journal has the URL of every member.
    const journal = join(diskFolderOf(dataDirectoryOf(layout, id)), system.journalPath)
    return !existsSync(journal) || readFileSync(journal).includes(url)
  }
}
