import { existsSync, renameSync, rmSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { UsageError } from '../../../explore/usage-error.ts'
import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import { diskFolderOf, writeDisk } from '../../../runtime/host/data/disk-image.ts'
import { syncWayToNow } from '../../../runtime/disk/durable.ts'
import { makeFolder } from '../../../runtime/disk/make-folder.ts'
import { formatAddress } from '../../../runtime/net/addresses/address-book.ts'
import type { Members, System } from '../system/system.ts'
import { configuredHere, NODE_NAME, type ServerConfiguration } from '../configuration.ts'
import { dataDirectoryOf, type Layout } from '../layout.ts'
import { isFree } from '../setup/plan-addresses.ts'
import { refuseMixedFamilies } from '../setup/set-up.ts'
import { foundersHere, foundersOf, serversWithData, writeFounders } from '../setup/founders.ts'
import { placesHere, writeServer } from './member-files.ts'
import { labelNewData } from '../setup/cluster-id.ts'

/** Who is to become a member. */
export interface Wish {
  /** The next that nobody has had, unless given. */
  readonly name?: NodeId | undefined
  /** On the host of the others, or of the one whose place it takes, unless given. */
  readonly address?: Address | undefined
  readonly replaces?: NodeId
}

/**
 * Configuration and disk of a server that is to join. Its disk is empty and it knows that it is none of those that the
 * cluster began with, so it has no vote until the others have brought it up to date and taken it in. A name is given
 * once: under an old name an empty disk would have forgotten what was promised under it. Done again, it changes nothing.
 */
export async function prepareServer(
  layout: Layout,
  system: System,
  members: Members,
  wish: Wish,
): Promise<ServerConfiguration> {
  const files = configuredHere(layout, system)
  const known = files.find(({ node }) => node === wish.name)
  const places = placesHere(layout, system, members.addresses)
  const founders = foundersHere(layout) ?? (files[0] === undefined ? members.servers : foundersOf(files[0]))
  const names = [...founders, ...Object.keys(places), ...Object.keys(members.addresses), ...serversWithData(layout)]
  const node = wish.name ?? nextName(members.servers, names)
  refuseOtherWords(members.servers, node)
  const address = wish.address ?? known?.servers[node] ?? (await nextPlace(places, members, wish))
  const hasVacated = (id: NodeId): boolean =>
    !members.answering.includes(id) &&
    (id === wish.replaces || files.some((one) => one.node === id && one.state === 'removed'))
  refuseTaken(Object.fromEntries(Object.entries(places).filter(([id]) => !hasVacated(id))), node, address)
  refuseMixedFamilies({ ...places, [node]: address })
  const hasData = existsSync(diskFolderOf(dataDirectoryOf(layout, node)))
  if (!hasData && known === undefined) {
    if (names.includes(node)) {
      throw new UsageError(
        'name-used',
        `${node} was already a server of this cluster, but its data is not on this host. Reusing the name with an empty disk could lose acknowledged writes. Choose a new name.`,
      )
    }
    writeNewDisk(layout, system, node, founders)
  }
  const listen = wish.address === undefined && known !== undefined ? known.listen : [address]
  const replaces = wish.replaces ?? known?.replaces
  const file: ServerConfiguration = {
    system: system.name,
    node,
    listen,
    servers: { ...Object.fromEntries(members.servers.map((id) => [id, places[id]!])), [node]: address },
    founders,
    state: 'joining',
    ...(replaces === undefined ? {} : { replaces }),
  }
  // A server that comes back is not the one whose place was taken before.
  for (const other of files) if (other.replaces === node) writeServer(layout, { ...other, replaces: undefined })
  writeServer(layout, file, known)
  return file
}

const NUMBERED = /^(.*?)\d+$/

/** Where all are called n1, n2 and so on, one called otherwise is rather a key whose value is missing. */
function refuseOtherWords(servers: readonly NodeId[], node: NodeId): void {
  const words = new Set(servers.map((id) => NUMBERED.exec(id)?.[1]))
  const [word] = words
  const fits = words.size > 1 || word === undefined || NUMBERED.exec(node)?.[1] === word
  if (fits && NODE_NAME.test(node)) return
  throw new UsageError(
    'bad-name',
    `${node} does not look like a server name (${servers.join(', ')}). To write a value: add KEY VALUE.`,
  )
}

/** Behind the highest number that any server has had: `n6`. */
function nextName([first = 'n1']: readonly NodeId[], names: readonly NodeId[]): NodeId {
  const word = NUMBERED.exec(first)?.[1] ?? first
  const numbers = names.flatMap((name) => {
    const rest = name.startsWith(word) ? name.slice(word.length) : ''
    return /^\d{1,9}$/.test(rest) ? [Number(rest)] : []
  })
  return `${word}${Math.max(0, ...numbers) + 1}`
}

/** The next port of a host behind those of its servers. */
async function nextPlace(
  places: Readonly<Record<NodeId, Address>>,
  members: Members,
  { replaces }: Wish,
): Promise<Address> {
  const hosts = new Set(members.servers.flatMap((id) => places[id]?.host ?? []))
  const host = replaces === undefined ? (hosts.size === 1 ? [...hosts][0] : undefined) : places[replaces]?.host
  if (host === undefined) {
    throw new UsageError(
      'no-address',
      'The servers are on several hosts. Specify the address of the new one with --address.',
    )
  }
  const ports = Object.values(places).flatMap((at) => (at.host === host ? [at.port] : []))
  let port = Math.max(...ports) + 1
  while (isHere({ host, port }) && !(await isFree(host, port))) port++
  return { host, port }
}

function refuseTaken(places: Readonly<Record<NodeId, Address>>, node: NodeId, address: Address): void {
  const other = Object.entries(places).find(([id, at]) => id !== node && formatAddress(at) === formatAddress(address))
  if (other === undefined) return
  throw new UsageError(
    'same-address',
    `${other[0]} already uses ${formatAddress(address)}. Choose a different --address for ${node}.`,
  )
}

/** Made aside, so that there is a whole disk or none. */
function writeNewDisk(layout: Layout, system: System, node: NodeId, founders: readonly NodeId[]): void {
  const aside = join(layout.directory, `${node}.new`)
  rmSync(aside, { recursive: true, force: true })
  makeFolder(aside)
  writeDisk(aside, system.disk(node))
  writeFounders(aside, founders)
  labelNewData(layout, aside)
  makeFolder(layout.data)
  renameSync(aside, dataDirectoryOf(layout, node))
  syncWayToNow(dataDirectoryOf(layout, node))
}

/** True where the address is one of this machine. */
export function isHere({ host }: Address): boolean {
  if (host === 'localhost') return true
  return Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === host))
}
