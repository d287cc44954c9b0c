import { DEFAULT_TOKENS } from '../../nodes/deployments/ring.ts'
import { warn } from '../../runner/terminal/output.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { KnownCluster } from '../../runtime/net/known-cluster.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { NotDone } from '../cluster/attempt.ts'
import { fetchUntil } from '../cluster/deadline.ts'
import type { Layout } from '../cluster/layout.ts'
import type { VerifiedBackup } from '../cluster/system/membership.ts'
import type { SetUpOptions } from '../cluster/system/options.ts'
import {
  type BackupContents,
  backupFileWork,
  type BackupWork,
  DEFAULT_RETRY_MS,
  saveBackup,
} from '../compose/backup-requests.ts'
import { clientCommandOf } from '../compose/next-steps.ts'
import { ownUrl } from './node-by-itself.ts'
import { nodesHere } from './node-files.ts'
import { membersAt, operatorFetch } from './ring-nodes.ts'
import { throughPublishedPorts } from './ring-target.ts'
import type { OpenSystem, RingBackupFiles } from './system.ts'

interface Source {
  readonly layout: Layout
  readonly system: OpenSystem
  readonly timeoutMs?: number | undefined
  /** The node to contact, instead of the configured ones. */
  readonly address?: Address | undefined
  readonly cluster?: KnownCluster | undefined
}

/** The work of a request for a backup file, a usage message, or undefined for any other request. */
export function ringBackupWork(source: Source, words: readonly string[]): BackupWork | string | undefined {
  const { layout, system } = source
  const { backupFiles } = system
  if (backupFiles === undefined) return undefined
  return backupFileWork(layout, system, words, async (file, deadline) => {
    const contents = await contentsOf(source, await backupFiles(), deadline)
    return saveBackup(layout, system, file, contents)
  })
}

async function contentsOf(source: Source, files: RingBackupFiles, deadline: AbortSignal): Promise<BackupContents> {
  const { layout, system, address, cluster, timeoutMs = DEFAULT_RETRY_MS } = source
  const nodes = address === undefined ? nodesHere(layout, system) : []
  const oneUrl = address === undefined ? ownUrl(system) : nodeUrl(address, system.scheme)
  const urls = nodes.length > 0 ? nodes.map(({ url }) => url) : [oneUrl]
  const fetchAsOperator = throughPublishedPorts(layout, system, operatorFetch(system, layout.keyFile, cluster))
  const fetch = fetchUntil(fetchAsOperator, deadline)
  const views = await Promise.all(urls.map((url) => membersAt(fetch, url)))
  if (cluster?.hasAdmitted === false && cluster.foreign.size > 0) throw new NotDone('no node of this cluster responds')
  // A restored ring has other nodes, so they all get the largest number of tokens.
  const running = views.flatMap((members) => members ?? []).map(({ tokens }) => tokens.length)
  const counts = running.length > 0 ? running : nodes.map(({ tokens }) => tokens)
  const tokens = counts.length > 0 ? Math.max(...counts) : undefined
  const removalOf = (member: string): string => {
    if (address !== undefined)
      return `petrel client ${system.name} remove ${member} --address ${formatAddress(address)}`
    const name = nodes.find(({ url }) => url === member)?.node ?? member
    return clientCommandOf(layout, system.name, `remove ${name}`)
  }
  return { entries: files.entries({ fetch, retryForMs: timeoutMs, deadline, removalOf }, urls), tokens }
}

/** The disks of a new ring that holds the entries of a backup. */
export function restoredRing(
  system: OpenSystem,
  files: RingBackupFiles,
  backup: VerifiedBackup,
  options: SetUpOptions,
): Pick<SetUpOptions, 'disks' | 'tokens'> {
  const servers = Object.keys(options.addresses)
  const urls = Object.values(options.addresses).map((address) =>
    nodeUrl(address, options.tls === true ? 'https' : 'http'),
  )
  const tokens = options.tokens ?? backup.tokens
  if (tokens === undefined)
    warn(
      `${backup.file} does not record the ring's tokens per node, so each gets ${DEFAULT_TOKENS}. Use --tokens to change that.`,
    )
  const nodes = servers.map((name, index) => ({ name, url: urls[index]! }))
  const disks = files.disks(nodes, backup.entries, tokens ?? DEFAULT_TOKENS, system.replicasOf(backup.parameters))
  return { tokens, disks: new Map(servers.map((id, index) => [id, disks.get(urls[index]!)!])) }
}
