import { existsSync, readdirSync } from 'node:fs'
import { attempt } from '../../apps/cluster/attempt.ts'
import { type BackupEntry, type BackupSummary, readBackup, writeBackup } from '../../apps/cluster/backup-file.ts'
import { NODE_NAME, rawParameters } from '../../apps/cluster/configuration.ts'
import { dataDirectoryOf, type Layout } from '../../apps/cluster/layout.ts'
import { ownUrl } from '../../apps/cluster/node-by-itself.ts'
import { nodesHere } from '../../apps/cluster/ring/node-files.ts'
import { operatorFetch } from '../../apps/cluster/ring/ring-nodes.ts'
import { DEFAULT_TOKENS, type SetUpOptions } from '../../apps/cluster/setup/set-up.ts'
import type { AnySystem, Shown } from '../../apps/cluster/system/system.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { plural } from '../../reports/text/words.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import { schemaWords } from '../../runtime/schema-words.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

const DEFAULT_RETRY_MS = 30_000

interface Source {
  readonly layout: Layout
  readonly system: AnySystem
  readonly client: string
  readonly timeoutMs?: number | undefined
  /** The ring node to contact, instead of the configured ones. */
  readonly address?: Address | undefined
}

/** Whether the system supports backup files. DistriSearch has checkpoints instead. */
export function hasBackupFiles({ name }: AnySystem): boolean {
  return name === 'raft-kv' || name === 'dht-kv'
}

/** The work of a backup request, a usage message, or undefined for any other request. */
export function backupWork(
  source: Source,
  [action = '', ...args]: readonly string[],
): (() => Promise<Shown>) | string | undefined {
  const { system } = source
  if (!hasBackupFiles(system)) return undefined
  const [first = '', second = ''] = args
  if (action === 'restore')
    return `A backup is restored into a new cluster: petrel setup ${system.name} --restore FILE --directory NEW.`
  if (action === 'recover' && system.membership === 'fixed')
    return args.length === 2 && NODE_NAME.test(first)
      ? () => attempt(() => recover(source, first, second))
      : 'Usage: recover SERVER FILE.'
  if (action !== 'backup' && action !== 'verify') return undefined
  if (args.length !== 1) return `Usage: ${action} FILE.`
  return () =>
    attempt(async () =>
      action === 'verify'
        ? verified(first, await readBackup(first, system.name))
        : save(source, first, await entriesOf(source)),
    )
}

async function entriesOf({
  layout,
  system,
  client,
  address,
  timeoutMs = DEFAULT_RETRY_MS,
}: Source): Promise<AsyncIterable<BackupEntry>> {
  if (system.membership === 'fixed')
    return (await import('../../apps/raft-kv/backup.ts')).raftEntries({ layout, system, client }, timeoutMs)
  const { dhtEntries } = await import('../../apps/dht-kv/backup.ts')
  const urls =
    address === undefined ? nodesHere(layout, system).map(({ url }) => url) : [nodeUrl(address, system.scheme)]
  return dhtEntries(
    { fetch: operatorFetch(system, layout.keyFile), retryForMs: timeoutMs },
    urls.length > 0 ? urls : [ownUrl(system)],
  )
}

async function save(
  { layout, system }: Source,
  file: string,
  entries: Parameters<typeof writeBackup>[2],
): Promise<Shown> {
  const header = { system: system.name, startedAt: new Date().toISOString(), parameters: rawParameters(layout) }
  return verified(file, await writeBackup(file, header, entries))
}

function verified(file: string, { keys, startedAt }: BackupSummary): Shown {
  return {
    outcome: 'yes',
    text: `${file} is a verified backup of ${plural(keys, 'key')}, started at ${startedAt}.`,
    document: { file, keys, startedAt },
  }
}

async function recover(source: Source, server: string, file: string): Promise<Shown> {
  const { describeLoss, readSurvivor } = await import('../../apps/raft-kv/recovery.ts')
  const { data, survivor } = await readSurvivor(server, dataDirectoryOf(source.layout, server))
  const { text, document } = await save(source, file, data)
  const next = `Next: petrel setup raft-kv --restore ${quoted(file)} --directory NEW`
  return {
    outcome: 'yes',
    text: [text, ...describeLoss(survivor), next].join('\n'),
    document: { ...document, ...survivor },
  }
}

/** Adds the data and parameters of a backup to the options of a new cluster. The whole file is verified first. */
export async function withBackup(
  layout: Layout,
  system: AnySystem,
  file: string | undefined,
  options: SetUpOptions,
): Promise<SetUpOptions & { readonly restoredKeys?: number }> {
  if (file === undefined) return options
  if (!hasBackupFiles(system))
    throw new UsageError('other-option', `Restore a checkpoint with petrel up ${system.name} --restore FOLDER.`)
  if ([layout.configuration, layout.data].some((folder) => existsSync(folder) && readdirSync(folder).length > 0))
    throw new UsageError('not-empty', `${layout.directory} already holds a cluster. Restore into another --directory.`)
  const entries: BackupEntry[] = []
  const { TLS, ...saved } = (await readBackup(file, system.name, (entry) => entries.push(entry))).parameters
  const parameters = { ...system.defaultParameters, ...saved, ...options.parameters }
  const parsed = system.parameters.safeParse(parameters)
  if (!parsed.success)
    throw new UsageError('bad-backup', `${file} has invalid parameters: ${schemaWords(parsed.error)}.`)
  // Data that was protected by TLS stays protected.
  const tls = options.tls === true || TLS === true
  const restored = { ...options, parameters, tls, restoredKeys: entries.length }
  const servers = Object.keys(options.addresses)
  if (system.membership === 'fixed') {
    const { restoredRaftDisks } = await import('../../apps/raft-kv/recovery.ts')
    return { ...restored, disks: restoredRaftDisks(servers, entries) }
  }
  const { restoredDhtDisks } = await import('../../apps/dht-kv/restore.ts')
  const urls = Object.values(options.addresses).map((address) => nodeUrl(address, tls ? 'https' : 'http'))
  const disks = restoredDhtDisks(urls, entries, options.tokens ?? DEFAULT_TOKENS, system.replicasOf(parsed.data))
  return { ...restored, disks: new Map(servers.map((id, index) => [id, disks.get(urls[index]!)!])) }
}
