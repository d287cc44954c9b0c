import { isIPv6 } from 'node:net'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { serversWithData } from '../cluster/configuration.ts'
import type { Layout } from '../cluster/layout.ts'
import { refuseExisting } from '../cluster/setup/set-up.ts'
import type { SetUpSteps } from '../cluster/system/membership.ts'
import type { Addresses, SetUpOptions } from '../cluster/system/options.ts'
import { foundersHere, foundersOf, isSameSet, writeFounders } from './founders.ts'
import { configuredHere, type ServerFile } from './server-file.ts'
import type { FixedSystem } from './system.ts'

export function fixedSetUpSteps(layout: Layout, system: FixedSystem, options: SetUpOptions): SetUpSteps {
  const { addresses } = options
  refuseMixedFamilies(addresses)
  const names = Object.keys(addresses)
  const servers = Object.fromEntries(Object.entries(addresses).map(([id, at]) => [id, formatAddress(at)]))
  return {
    needsKey: false,
    needsDisk: true,
    firstDisk: system.disk,
    completeData: (_id, dataDirectory) => writeFounders(dataDirectory, names),
    settingsOf: (_id, founders) => ({ servers, ...(isSameSet(founders, names) ? {} : { founders }) }),
    checkExisting: () => {
      const before = setUpBefore(layout, system)
      if (before !== undefined) refuseOtherServers(layout, system, before, names)
      if (options.force !== true) refuseExisting(layout, system)
      return { isNew: before === undefined, founders: before?.founders ?? names }
    },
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
}

/** Reads the existing setup. Undefined if there is none. */
function setUpBefore(layout: Layout, system: FixedSystem): SetUpBefore | undefined {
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
function readMemberFiles(layout: Layout, system: FixedSystem): readonly ServerFile[] {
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
  system: FixedSystem,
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
