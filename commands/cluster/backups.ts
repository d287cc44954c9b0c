import { attempt, NotDone } from '../../systems/cluster/attempt.ts'
import {
  type BackupEntry,
  type BackupSummary,
  readBackup,
  storeBackup,
  writeBackup,
} from '../../systems/cluster/backup-file.ts'
import { configuredHere, isSetUp, NODE_NAME, rawParameters } from '../../systems/cluster/configuration.ts'
import { dataDirectoryOf, type Layout } from '../../systems/cluster/layout.ts'
import { ownUrl } from '../../systems/cluster/node-by-itself.ts'
import { nodesHere } from '../../systems/cluster/ring/node-files.ts'
import { membersAt, operatorFetch } from '../../systems/cluster/ring/ring-nodes.ts'
import { isUnused } from '../../systems/cluster/setup/first-set-up.ts'
import { DEFAULT_TOKENS } from '../../nodes/deployments/ring.ts'
import type { SetUpOptions } from '../../systems/cluster/setup/set-up.ts'
import { type AnySystem, hasBackupFiles, type Shown } from '../../systems/cluster/system/system.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { plural } from '../../reports/text/words.ts'
import { warn } from '../../runner/terminal/output.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { KnownCluster } from '../../runtime/net/known-cluster.ts'
import { schemaWords } from '../../runtime/schema-words.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { fetchUntil } from '../../systems/cluster/deadline.ts'
import { checkedFetch } from '../../systems/cluster/other-cluster.ts'
import { isInsideContainer } from '../../systems/compose/inside.ts'
import { readPublished, runsInContainers, throughPublishedPorts } from '../../systems/compose/published.ts'
import { describeRecoveryInContainers, describeRestoreInContainers } from './container-advice.ts'
import { clientCommandOf } from './next-steps.ts'
import { apiFetch } from '../../systems/cluster/api-token.ts'

export const DEFAULT_RETRY_MS = 30_000

interface Source {
  readonly layout: Layout
  readonly system: AnySystem
  readonly client: string
  readonly timeoutMs?: number | undefined
  /** The ring node to contact, instead of the configured ones. */
  readonly address?: Address | undefined
  readonly cluster?: KnownCluster | undefined
}

interface Contents {
  readonly entries: AsyncIterable<BackupEntry> | Iterable<BackupEntry>
  readonly tokens?: number | undefined
}

/** The work of a backup request, a usage message, or undefined for any other request. */
export function backupWork(
  source: Source,
  [action = '', ...args]: readonly string[],
): ((deadline: AbortSignal) => Promise<Shown>) | string | undefined {
  const { layout, system } = source
  if (!hasBackupFiles(system)) return undefined
  const [first = '', second = ''] = args
  if (action === 'restore') {
    const compose = runsInContainers(layout) || isInsideContainer() ? ' --compose' : ''
    return `A backup is restored into a new cluster: petrel setup ${system.name}${compose} --restore FILE --directory NEW.`
  }
  if (action === 'recover' && system.membership === 'fixed') {
    if (args.length !== 2 || !NODE_NAME.test(first)) return 'Usage: recover SERVER FILE.'
    // The data folder on the host has only the initial disks.
    if (runsInContainers(layout)) return describeRecoveryInContainers(layout, system.name, first, second)
    return () => attempt(() => recover(source, first, second))
  }
  if (action !== 'backup' && action !== 'verify') return undefined
  if (args.length !== 1) return `Usage: ${action} FILE.`
  return (deadline) =>
    attempt(async () =>
      action === 'verify' ? verified(first, await readBackup(first, system.name)) : backUp(source, first, deadline),
    )
}

async function backUp(source: Source, file: string, deadline: AbortSignal): Promise<Shown> {
  const { layout, system, cluster, timeoutMs = DEFAULT_RETRY_MS } = source
  const api = system.membership === 'fixed' ? readPublished(layout)?.[0] : undefined
  if (api === undefined) return save(source, file, await contentsOf(source, deadline))
  const { downloadBackup } = await import('../../systems/raft-kv/backup-over-http.ts')
  const content = downloadBackup(
    fetchUntil(checkedFetch(apiFetch(layout), cluster), deadline),
    nodeUrl(api, 'http'),
    timeoutMs,
  )
  return verified(file, await storeBackup(file, system.name, content))
}

/** Whether a request reads only files, and must therefore work with a damaged configuration. */
export function isOffline([action]: readonly string[]): boolean {
  return action === 'verify' || action === 'recover'
}

async function contentsOf(source: Source, deadline: AbortSignal): Promise<Contents> {
  const { layout, system, client, address, cluster, timeoutMs = DEFAULT_RETRY_MS } = source
  if (system.membership === 'fixed') {
    const { raftEntries } = await import('../../systems/raft-kv/backup.ts')
    return { entries: raftEntries({ layout, system, client, cluster }, timeoutMs, deadline) }
  }
  const { dhtEntries } = await import('../../systems/dht-kv/backup.ts')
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
  return { entries: dhtEntries({ fetch, retryForMs: timeoutMs, deadline, removalOf }, urls), tokens }
}

async function save({ layout, system }: Source, file: string, { entries, tokens }: Contents): Promise<Shown> {
  const header = { system: system.name, startedAt: new Date().toISOString(), parameters: rawParameters(layout), tokens }
  return verified(file, await writeBackup(file, header, entries))
}

function verified(file: string, { keys, startedAt }: BackupSummary): Shown {
  const contents = `${plural(keys, 'key')}, started at ${startedAt}`
  const text = isInsideContainer()
    ? `${file} in this container holds ${contents}. It is a backup only once petrel client has checked it on the host.`
    : `${file} is a verified backup of ${contents}.`
  return { outcome: 'yes', text, document: { file, keys, startedAt } }
}

async function recover(source: Source, server: string, file: string): Promise<Shown> {
  const { describeLoss, readSurvivor } = await import('../../systems/raft-kv/recovery.ts')
  const { data, survivor } = await readSurvivor(
    server,
    dataDirectoryOf(source.layout, server),
    isMarkedRemoved(source, server),
  )
  const { text, document } = await save(source, file, { entries: data })
  const next = `Next: petrel setup raft-kv --restore ${quoted(file)} --directory NEW`
  return {
    outcome: 'yes',
    text: [text, ...describeLoss(survivor), next].join('\n'),
    document: { ...document, ...survivor },
  }
}

/** A server that was down at the time has no record of its removal, but its configuration does. */
function isMarkedRemoved({ layout, system }: Source, server: string): boolean {
  try {
    if (system.membership !== 'fixed' || !isSetUp(layout)) return false
    return configuredHere(layout, system).some(({ node, state }) => node === server && state === 'removed')
  } catch (error) {
    // Recovery must work with a damaged configuration.
    if (error instanceof UsageError) return false
    throw error
  }
}

/** Adds the data and parameters of a backup to the options of a new cluster. The whole file is verified first. */
export async function withBackup(
  layout: Layout,
  system: AnySystem,
  file: string | undefined,
  options: SetUpOptions,
  inContainers = false,
): Promise<SetUpOptions & { readonly restoredKeys?: number }> {
  if (file === undefined) return options
  if (!hasBackupFiles(system))
    throw new UsageError(
      'other-option',
      inContainers
        ? `Repeat this command without --restore. ${describeRestoreInContainers(layout, system.name, file)}`
        : `Restore a checkpoint with petrel up ${system.name} --restore FOLDER.`,
    )
  if (!isUnused(layout))
    throw new UsageError('not-empty', `${layout.directory} already holds a cluster. Restore into another --directory.`)
  const entries: BackupEntry[] = []
  const backup = await readBackup(file, system.name, (entry) => entries.push(entry))
  const { TLS, INSECURE: _, ...saved } = backup.parameters
  const parameters = { ...system.defaultParameters, ...saved, ...options.parameters }
  const parsed = system.parameters.safeParse(parameters)
  if (!parsed.success)
    throw new UsageError('bad-backup', `${file} has invalid parameters: ${schemaWords(parsed.error)}.`)
  // Data that was protected by TLS stays protected.
  const tls = options.tls === true || TLS === true
  const restored = { ...options, parameters, tls, restoredKeys: entries.length }
  const servers = Object.keys(options.addresses)
  if (system.membership === 'fixed') {
    const { restoredRaftDisks } = await import('../../systems/raft-kv/recovery.ts')
    return { ...restored, disks: restoredRaftDisks(servers, entries) }
  }
  const { restoredDhtDisks } = await import('../../systems/dht-kv/restore.ts')
  const urls = Object.values(options.addresses).map((address) => nodeUrl(address, tls ? 'https' : 'http'))
  const tokens = options.tokens ?? backup.tokens
  if (tokens === undefined)
    warn(
      `${file} does not record the ring's tokens per node, so each gets ${DEFAULT_TOKENS}. Use --tokens to change that.`,
    )
  const disks = restoredDhtDisks(urls, entries, tokens ?? DEFAULT_TOKENS, system.replicasOf(parsed.data))
  return { ...restored, tokens, disks: new Map(servers.map((id, index) => [id, disks.get(urls[index]!)!])) }
}
