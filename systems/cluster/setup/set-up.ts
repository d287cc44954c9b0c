import { existsSync, renameSync, rmSync } from 'node:fs'
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { DEFAULT_TOKENS } from '../../../nodes/deployments/ring.ts'
import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import { syncWayToNow, writeDurably } from '../../../runtime/disk/durable.ts'
import { writeDisk, hasDisk } from '../../../runtime/host/data/disk-image.ts'
import { makePrivateFolder } from '../../../runtime/disk/make-folder.ts'
import { protectFolder } from '../../../runtime/disk/protect-folder.ts'
import { formatAddress } from '../../../runtime/net/addresses/address-text.ts'
import { nodeUrl } from '../../../runtime/net/addresses/node-url.ts'
import type { AnySystem, DeployedSystem, OpenSystem } from '../system/system.ts'
import { configurationFile, dataDirectoryOf, type Layout } from '../layout.ts'
import { isSameSet, writeFounders, serversWithData } from './founders.ts'
import type { Addresses } from './plan-addresses.ts'
import { refuseOtherServers, setUpBefore, refuseMovedRing } from './set-up-again.ts'
import { writeJson } from './write-json.ts'
import { createClusterKey } from '../../../runtime/tls/key-file.ts'
import { usesTls, withTlsScheme } from '../tls.ts'
import { rawParameters, isSetUp } from '../configuration.ts'
import { chooseClusterId, drawClusterId, labelNewData } from './cluster-id.ts'
import { hasFiles, isUnused, refuseUnfinishedRestore, setUpAtomically, stagingOf } from './first-set-up.ts'
import { FOUNDER_FILE, hasRun } from '../first-start.ts'

export interface SetUpOptions {
  readonly addresses: Addresses
  readonly clients: number
  /** Virtual nodes per node, for systems with a ring. */
  readonly tokens?: number | undefined
  /** Overrides for the default parameters. */
  readonly parameters?: Readonly<Record<string, unknown>> | undefined
  /** Overwrites an existing configuration. Data is never overwritten. */
  readonly force?: boolean
  /** Enables mutual TLS. A cluster that has it keeps it. */
  readonly tls?: boolean | undefined
  /** Lets nodes beyond loopback run without TLS, and serve HTTP without a credential. */
  readonly insecure?: boolean | undefined
  /** Whether the nodes already keep their data in volumes of containers, which the directory does not show. */
  readonly hasVolumes?: boolean | undefined
  /** The initial disk of each server, when a backup is restored. */
  readonly disks?: ReadonlyMap<NodeId, ReadonlyMap<string, Uint8Array>> | undefined
}

export interface SetUp {
  readonly servers: readonly NodeId[]
  readonly clients: readonly NodeId[]
  /** Servers without a disk. Only the operator knows whether they are new or have lost it. */
  readonly withoutDisk: readonly NodeId[]
}

/**
 * Writes a system's configuration and its servers' initial disks. Disks are only written by the first setup: a server
 * that lost its disk has forgotten its votes and acknowledgements, and must not start as if it were new.
 */
export function setUp(layout: Layout, plain: AnySystem, options: SetUpOptions): SetUp {
  const system = withTlsScheme(plain, plain.membership === 'open' && (options.tls === true || usesTls(layout)))
  const { addresses, clients } = options
  const servers = Object.keys(addresses)
  const clientNames = Array.from({ length: clients }, (_, position) => `c${position + 1}`)
  checkDuplicates(layout, addresses, clientNames)
  if (system.membership === 'fixed') refuseMixedFamilies(addresses)
  const kind = options.disks === undefined ? 'setup' : 'restore'
  try {
    if (kind === 'setup') refuseUnfinishedRestore(layout, system)
    if (isUnused(layout))
      setUpAtomically(layout, kind, parametersOf(system, options), (pending) => {
        writeDisks(pending, system, options)
        writeConfiguration(pending, system, options, clientNames, servers)
      })
    else setUpAgain(layout, system, plain, options, clientNames)
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (code === undefined || error instanceof UsageError) throw error
    throw new UsageError('not-writable', `${layout.directory} can't be set up (${message}).`)
  }

  const withoutDisk = servers.filter((id) => system.membership === 'fixed' && !hasDisk(dataDirectoryOf(layout, id)))
  return { servers, clients: clientNames, withoutDisk }
}

/** Rewrites the configuration of a directory that has one already, or has data. `plain` is the system without TLS. */
function setUpAgain(
  layout: Layout,
  system: AnySystem,
  plain: AnySystem,
  options: SetUpOptions,
  clients: readonly NodeId[],
): void {
  const servers = Object.keys(options.addresses)
  const before = system.membership === 'fixed' ? setUpBefore(layout, system) : undefined
  if (before !== undefined && system.membership === 'fixed') refuseOtherServers(layout, system, before, servers)
  if (options.force !== true) refuseExisting(layout, system)
  if (options.tls === true) refuseRenaming(layout, plain, options)
  if (system.membership === 'open') refuseMovedRing(layout, system, options.addresses)
  // A ring without voters needs no initial disks, so its configuration alone shows that it exists.
  const isNew =
    system.membership === 'fixed'
      ? before === undefined
      : !hasFiles(layout.data) && (system.electorate !== undefined || !isSetUp(layout))
  if (isNew) writeDisks(layout, system, options)
  else if (!isSetUp(layout)) chooseClusterId(layout)
  protectFolder(layout.data)
  writeConfiguration(layout, system, options, clients, before?.founders ?? servers)
}

function refuseRenaming(layout: Layout, system: AnySystem, { hasVolumes }: SetUpOptions): void {
  if (system.membership === 'fixed' || system.scheme === 'https' || usesTls(layout)) return
  const hasRunHere = serversWithData(layout).some((id) => hasRun(system, dataDirectoryOf(layout, id)))
  if (!hasRunHere && hasVolumes !== true) return
  throw new UsageError(
    'no-tls',
    `Cannot enable TLS in ${layout.directory}: the ring identifies its nodes by their http:// URLs. Restore a backup into another --directory, or pass --insecure to keep the ring open to anyone who reaches it.`,
  )
}

function checkDuplicates(layout: Layout, addresses: Addresses, clients: readonly NodeId[]): void {
  const taken = new Map<string, NodeId>()
  for (const [id, address] of Object.entries(addresses)) {
    const position = formatAddress(address)
    const other = taken.get(position)
    if (other !== undefined) {
      throw new UsageError('same-address', `${other} and ${id} can't both be at ${position}: give each its own port.`)
    }
    if (configurationFile(layout, id) === layout.parametersFile)
      throw new UsageError('same-name', `${id}.json is reserved for the parameters. Rename the server ${id}.`)
    if (clients.includes(id)) throw new UsageError('same-name', `${id} is a client's name. Rename the server.`)
    taken.set(position, id)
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

function refuseExisting({ directory, configuration, data }: Layout, system: DeployedSystem): void {
  const own = `petrel setup ${system.name} --directory ${directory}`
  if (hasFiles(configuration)) {
    const force = hasFiles(data)
      ? `, or rewrite the configuration and keep the data with ${own} --force`
      : `. There is no data here to keep; ${own} --force rewrites the configuration`
    throw new UsageError('already-set-up', `${directory} is already set up. Use another --directory${force}.`)
  }
  if (hasFiles(data)) {
    throw new UsageError(
      'has-data',
      `${data} holds the data of servers without their configuration. Use another --directory, or write a configuration for this data with ${own} --force.`,
    )
  }
}

function writeDisks(layout: Layout, system: AnySystem, options: SetUpOptions): void {
  drawClusterId(layout)
  writeInitialDisks(layout, system, options, layout.data)
}

/** Builds the disks in a temporary folder and renames it to `data`, so that they appear atomically. */
export function writeInitialDisks(
  layout: Layout,
  system: AnySystem,
  { addresses, disks }: Pick<SetUpOptions, 'addresses' | 'disks'>,
  data: string,
): void {
  const servers = Object.keys(addresses)
  const staging = stagingOf(layout)
  rmSync(staging, { recursive: true, force: true })
  protectFolder(staging)
  for (const id of servers) {
    const folder = join(staging, id)
    makePrivateFolder(folder)
    labelNewData(layout, folder)
    writeDisk(folder, disks?.get(id) ?? initialDisk(system, addresses, id))
    if (system.membership === 'fixed') writeFounders(folder, servers)
    else if (id === servers[0] && disks === undefined) writeDurably(join(folder, FOUNDER_FILE), '')
  }
  // An existing data folder holds no server's data at this point.
  rmSync(data, { recursive: true, force: true })
  renameSync(staging, data)
  syncWayToNow(data)
}

/** Voter disks are only written before any node has run, because a node that lost its disk has forgotten its votes. */
function initialDisk(system: AnySystem, addresses: Addresses, id: NodeId): ReadonlyMap<string, Uint8Array> {
  if (system.membership === 'fixed') return system.disk(id)
  const url = nodeUrl(addresses[id]!, system.scheme)
  return votersOf(system, addresses)?.includes(url) === true ? system.electorate!.disk(url) : new Map()
}

/**
 * Picks the first nodes as voters. The count is odd, because one more would enlarge the quorum without tolerating
 * another failure.
 */
function votersOf({ electorate, scheme }: OpenSystem, addresses: Addresses): readonly string[] | undefined {
  if (electorate === undefined) return undefined
  const limit = Math.min(electorate.most, Object.keys(addresses).length)
  return Object.values(addresses)
    .slice(0, limit - (1 - (limit % 2)))
    .map((address) => nodeUrl(address, scheme))
}

/** Writes the parameters file last, because its existence marks the setup as complete. */
function writeConfiguration(
  layout: Layout,
  system: AnySystem,
  options: SetUpOptions,
  clients: readonly NodeId[],
  founders: readonly NodeId[],
): void {
  const { addresses, tls = false, insecure = false, tokens = DEFAULT_TOKENS } = options
  protectFolder(layout.configuration)
  if (tls || (system.membership === 'open' && system.access !== undefined)) createClusterKey(layout.keyFile)
  const servers = Object.fromEntries(Object.entries(addresses).map(([id, at]) => [id, formatAddress(at)]))
  const settingsOf =
    system.membership === 'fixed'
      ? () => ({ servers, ...(isSameSet(founders, Object.keys(servers)) ? {} : { founders }) })
      : ringNodes(system, addresses, tokens)
  for (const [node, at] of Object.entries(addresses)) {
    writeJson(configurationFile(layout, node), {
      system: system.name,
      node,
      listen: [servers[node]],
      ...settingsOf(at),
    })
  }
  for (const node of clients) writeJson(configurationFile(layout, node), { system: system.name, node, servers })
  if (!existsSync(layout.parametersFile)) {
    writeJson(layout.parametersFile, parametersOf(system, options))
  } else if (tls || insecure) {
    const { INSECURE: _, ...kept } = rawParameters(layout)
    writeJson(layout.parametersFile, { ...kept, ...accessParameters(options) })
  }
}

function parametersOf(system: AnySystem, options: SetUpOptions): object {
  return { ...system.defaultParameters, ...options.parameters, ...accessParameters(options) }
}

function accessParameters({ tls = false, insecure = false }: SetUpOptions): object {
  return { ...(tls && { TLS: true }), ...(insecure && { INSECURE: true }) }
}

/** Returns a function that builds a ring node's settings. The first node creates the ring and is everyone's seed. */
function ringNodes(system: OpenSystem, addresses: Addresses, tokens: number): (at: Address) => object {
  const [first] = Object.values(addresses)
  const seeds = first === undefined ? [] : [nodeUrl(first, system.scheme)]
  const voters = votersOf(system, addresses)
  return (at) => ({ url: nodeUrl(at, system.scheme), seeds, tokens, voters })
}
