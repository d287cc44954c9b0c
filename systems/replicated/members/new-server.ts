import { renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { syncWayToNow } from '../../../runtime/disk/durable.ts'
import { protectFolder } from '../../../runtime/disk/protect-folder.ts'
import { diskFolderOf, writeDisk } from '../../../runtime/host/data/disk-image.ts'
import { formatAddress } from '../../../runtime/net/addresses/address-text.ts'
import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { NODE_NAME, serversWithData } from '../../cluster/configuration.ts'
import { dataDirectoryOf, type Layout } from '../../cluster/layout.ts'
import { labelNewData } from '../../cluster/setup/cluster-id.ts'
import { isFree, isHere } from '../../cluster/setup/plan-addresses.ts'
import { foundersHere, foundersOf, writeFounders } from '../../fixed/founders.ts'
import { configuredHere, nodeFilesHere, peersIn, type ServerFile } from '../../fixed/server-file.ts'
import { refuseMixedFamilies } from '../../fixed/set-up.ts'
import type { Members, ReplicatedSystem } from '../system.ts'
import { knownAddresses, writeServer } from './member-files.ts'
import { formatServer } from '../../../nodes/raft/storage/persistence.ts'
import { portsAfter } from '../../fixed/roles.ts'
import { pathExists } from '../../../runtime/disk/io-error.ts'

/** Describes the server to add. */
export interface Wish {
  /** Default: the next unused name. */
  readonly name?: NodeId | undefined
  /** Default: the next port on the host of the other servers, or of the replaced server. */
  readonly address?: Address | undefined
  readonly replaces?: NodeId
}

/**
 * Writes the configuration and the empty disk of a joining server. Idempotent.
 *
 * The server is not a founder, so it has no vote until it has caught up and been added. A name is never reused with an
 * empty disk, which would have forgotten the votes and acknowledgements made under that name.
 */
export async function prepareServer(
  layout: Layout,
  system: ReplicatedSystem,
  members: Members,
  requested: Wish,
): Promise<ServerFile> {
  const files = configuredHere(layout, system)
  const known = files.find(({ node }) => node === requested.name)
  const places = knownAddresses(layout, system, members.addresses)
  const founders = foundersHere(layout) ?? (files[0] === undefined ? members.servers : foundersOf(files[0]))
  const names = [...founders, ...Object.keys(places), ...Object.keys(members.addresses), ...serversWithData(layout)]
  const node = requested.name ?? nextName(members.servers, names)
  checkServerName(members.servers, node)
  const taken = nodeFilesHere(layout, system).flatMap((one) => [
    ...Object.values(peersIn(one)),
    ...(one.http ? [one.http] : []),
  ])
  const address = requested.address ?? known?.servers[node] ?? (await nextAddress(places, members, requested, taken))
  const hasVacated = (id: NodeId): boolean =>
    !members.answering.includes(id) &&
    (id === requested.replaces || files.some((one) => one.node === id && one.state === 'removed'))
  checkAddressUnused(Object.fromEntries(Object.entries(places).filter(([id]) => !hasVacated(id))), node, address)
  refuseMixedFamilies({ ...places, [node]: address })
  const hasData = pathExists(diskFolderOf(dataDirectoryOf(layout, node)))
  if (!hasData && known === undefined) {
    if (names.includes(node)) {
      throw new UsageError(
        'name-used',
        `${node} was already a server of this cluster, but its data is not on this host. Reusing the name with an empty disk could lose acknowledged writes. Choose a new name.`,
      )
    }
    writeNewDisk(layout, node, founders)
  }
  const listen = requested.address === undefined && known !== undefined ? known.listen : [address]
  const replaces = requested.replaces ?? known?.replaces
  const file: ServerFile = {
    system: system.name,
    node,
    listen,
    http: known?.http ?? (await nextHttpAddress(files, address, taken)),
    others: files[0]?.others,
    servers: { ...Object.fromEntries(members.servers.map((id) => [id, places[id]!])), [node]: address },
    founders,
    state: 'joining',
    ...(replaces === undefined ? {} : { replaces }),
  }
  // A server that rejoins no longer counts as replaced.
  for (const other of files) if (other.replaces === node) writeServer(layout, { ...other, replaces: undefined })
  writeServer(layout, file, known)
  return file
}

const NUMBERED = /^(.*?)\d+$/

/** If all servers are named like n1 and n2, another kind of name is probably `add KEY VALUE` without the value. */
function checkServerName(servers: readonly NodeId[], node: NodeId): void {
  const words = new Set(servers.map((id) => NUMBERED.exec(id)?.[1]))
  const [word] = words
  const fits = words.size > 1 || word === undefined || NUMBERED.exec(node)?.[1] === word
  if (fits && NODE_NAME.test(node)) return
  throw new UsageError(
    'bad-name',
    `${node} does not look like a server name (${servers.join(', ')}). To write a value: add KEY VALUE.`,
  )
}

/** Returns the name after the highest number ever used, such as `n6`. */
function nextName([first = 'n1']: readonly NodeId[], names: readonly NodeId[]): NodeId {
  const word = NUMBERED.exec(first)?.[1] ?? first
  const numbers = names.flatMap((name) => {
    const rest = name.startsWith(word) ? name.slice(word.length) : ''
    return /^\d{1,9}$/.test(rest) ? [Number(rest)] : []
  })
  return `${word}${Math.max(0, ...numbers) + 1}`
}

/** Picks the next free port after those of the host's servers. */
async function nextAddress(
  places: Readonly<Record<NodeId, Address>>,
  members: Members,
  { replaces }: Wish,
  taken: readonly Address[],
): Promise<Address> {
  const hosts = new Set(members.servers.flatMap((id) => places[id]?.host ?? []))
  const host = replaces === undefined ? (hosts.size === 1 ? [...hosts][0] : undefined) : places[replaces]?.host
  if (host === undefined) {
    throw new UsageError(
      'no-address',
      'The servers are on several hosts. Specify the address of the new one with --address.',
    )
  }
  return nextFreePort(host, [...Object.values(places), ...taken])
}

/** Undefined unless the other servers serve HTTP. */
async function nextHttpAddress(
  files: readonly ServerFile[],
  own: Address,
  taken: readonly Address[],
): Promise<Address | undefined> {
  return files.some(({ http }) => http !== undefined) ? nextFreePort(own.host, [own, ...taken]) : undefined
}

async function nextFreePort(host: string, taken: readonly Address[]): Promise<Address> {
  const nextPort = portsAfter(taken)
  let address = nextPort(host)
  while (isHere(address) && !(await isFree(host, address.port))) address = nextPort(host)
  return address
}

function checkAddressUnused(places: Readonly<Record<NodeId, Address>>, node: NodeId, address: Address): void {
  const other = Object.entries(places).find(([id, at]) => id !== node && formatAddress(at) === formatAddress(address))
  if (other === undefined) return
  throw new UsageError(
    'same-address',
    `${other[0]} already uses ${formatAddress(address)}. Choose a different --address for ${node}.`,
  )
}

/** Builds the disk in a temporary folder and renames it, so that it appears atomically. */
function writeNewDisk(layout: Layout, node: NodeId, founders: readonly NodeId[]): void {
  const staging = join(layout.directory, `${node}.new`)
  rmSync(staging, { recursive: true, force: true })
  protectFolder(staging)
  writeDisk(staging, formatServer(node))
  writeFounders(staging, founders)
  labelNewData(layout, staging)
  protectFolder(layout.data)
  renameSync(staging, dataDirectoryOf(layout, node))
  syncWayToNow(dataDirectoryOf(layout, node))
}
