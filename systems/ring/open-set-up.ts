import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { DEFAULT_TOKENS } from '../../nodes/deployments/ring.ts'
import { writeDurably } from '../../runtime/disk/durable.ts'
import { diskFolderOf, hasDisk } from '../../runtime/host/data/disk-image.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { isSetUp, readParameters, serversWithData } from '../cluster/configuration.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { hasFiles } from '../cluster/setup/first-set-up.ts'
import { refuseExisting } from '../cluster/setup/set-up.ts'
import type { SetUpSteps } from '../cluster/system/membership.ts'
import type { Addresses, SetUpOptions } from '../cluster/system/options.ts'
import { usesTls } from '../cluster/tls.ts'
import { FOUNDER_FILE, hasRun } from './first-start.ts'
import { readOpenNode } from './node-files.ts'
import type { OpenSystem } from './system.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

export interface OpenSetUp {
  readonly tokens?: number
  readonly replicas?: number
}

/** Converts `--tokens` and `--replicas` to setup options. */
export function openSetUp(
  system: OpenSystem,
  { tokens, replicas }: OpenSetUp,
): Pick<SetUpOptions, 'tokens' | 'parameters'> {
  return { tokens, ...(replicas === undefined ? {} : { parameters: system.replicated(replicas) }) }
}

/** Throws if `--tokens` or `--replicas` differ from the existing setup. */
export function refuseOtherSetUp(
  layout: Layout,
  system: OpenSystem,
  servers: readonly NodeId[],
  options: OpenSetUp,
): void {
  const tokens = new Set(servers.map((id) => readOpenNode(layout, system, id).tokens))
  const replicas = system.replicasOf(readParameters(layout, system))
  const isOther =
    (options.tokens !== undefined && [...tokens].some((own) => own !== options.tokens)) ||
    (options.replicas !== undefined && replicas !== options.replicas)
  if (!isOther) return
  throw new UsageError(
    'set-up-otherwise',
    `${layout.directory} is set up with ${[...tokens].join(', ')} tokens per node and ${replicas} replicas. Omit --tokens and --replicas, or use another --directory.`,
  )
}

/** @param plain the system without the TLS of this directory */
export function ringSetUpSteps(layout: Layout, plain: OpenSystem, options: SetUpOptions): SetUpSteps {
  const { addresses, tokens = DEFAULT_TOKENS } = options
  const system: OpenSystem = options.tls === true || usesTls(layout) ? { ...plain, scheme: 'https' } : plain
  const servers = Object.keys(addresses)
  const urlOf = (id: NodeId): string => nodeUrl(addresses[id]!, system.scheme)
  // The first node creates the ring and is everyone's seed.
  const seeds = servers.slice(0, 1).map(urlOf)
  const voters = votersOf(system, addresses)
  return {
    needsKey: system.access !== undefined,
    needsDisk: false,
    // Voter disks are only written before any node has run, because a node that lost its disk has forgotten its votes.
    firstDisk: (id) => (voters?.includes(urlOf(id)) === true ? system.electorate!.disk(urlOf(id)) : new Map()),
    completeData: (id, dataDirectory) => {
      if (id === servers[0] && options.disks === undefined) writeDurably(join(dataDirectory, FOUNDER_FILE), '')
    },
    settingsOf: (id) => ({ url: urlOf(id), seeds, tokens, voters }),
    checkExisting: () => {
      if (options.force !== true) refuseExisting(layout, system)
      if (options.tls === true) refuseRenaming(layout, plain, options)
      refuseMovedRing(layout, system, addresses)
      // A ring without voters needs no initial disks, so its configuration alone shows that it exists.
      const isNew = !hasFiles(layout.data) && (system.electorate !== undefined || !isSetUp(layout))
      return { isNew, founders: servers }
    },
  }
}

function refuseRenaming(layout: Layout, system: OpenSystem, { hasVolumes }: SetUpOptions): void {
  if (system.scheme === 'https' || usesTls(layout)) return
  const hasRunHere = serversWithData(layout).some((id) => hasRun(system, dataDirectoryOf(layout, id)))
  if (!hasRunHere && hasVolumes !== true) return
  throw new UsageError(
    'no-tls',
    `Cannot enable TLS in ${layout.directory}: the ring identifies its nodes by their http:// URLs. Restore a backup into another --directory, or pass --insecure to keep the ring open to anyone who reaches it.`,
  )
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

/** A ring identifies its members by URL, so a node's data cannot move to another address. */
function refuseMovedRing(layout: Layout, system: OpenSystem, addresses: Addresses): void {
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
    return !pathExists(journal) || readFileSync(journal).includes(url)
  }
}
