/** The requests of `petrel client` for backup files. Their words depend on which side of a container they run on. */
import { plural } from '../../reports/text/words.ts'
import { attempt } from '../cluster/attempt.ts'
import { type BackupEntry, type BackupSummary, readBackup, writeBackup } from '../cluster/backup-file.ts'
import { rawParameters } from '../cluster/configuration.ts'
import type { Layout } from '../cluster/layout.ts'
import type { Shown } from '../cluster/system/shown.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { isInsideContainer } from './inside.ts'
import { runsInContainers } from './published.ts'

export const DEFAULT_RETRY_MS = 30_000

export interface BackupContents {
  readonly entries: AsyncIterable<BackupEntry> | Iterable<BackupEntry>
  readonly tokens?: number | undefined
}

export type BackupWork = (deadline: AbortSignal) => Promise<Shown>

/** The work of a backup request, a usage message, or undefined for any other request. */
export function backupFileWork(
  layout: Layout,
  system: DeployedSystem,
  [action = '', ...args]: readonly string[],
  backUp: (file: string, deadline: AbortSignal) => Promise<Shown>,
): BackupWork | string | undefined {
  const [file = ''] = args
  if (action === 'restore') {
    const compose = runsInContainers(layout) || isInsideContainer() ? ' --compose' : ''
    return `A backup is restored into a new cluster: petrel setup ${system.name}${compose} --restore FILE --directory NEW.`
  }
  if (action !== 'backup' && action !== 'verify') return undefined
  if (args.length !== 1) return `Usage: ${action} FILE.`
  if (action === 'backup') return (deadline) => attempt(() => backUp(file, deadline))
  return () => attempt(async () => describeBackup(system, file, await readBackup(file, system.name)))
}

/** Whether a request reads only files, and must therefore work with a damaged configuration. */
export function isOffline([action]: readonly string[]): boolean {
  return action === 'verify' || action === 'recover'
}

export async function saveBackup(
  layout: Layout,
  system: DeployedSystem,
  file: string,
  { entries, tokens }: BackupContents,
): Promise<Shown> {
  const header = { system: system.name, startedAt: new Date().toISOString(), parameters: rawParameters(layout), tokens }
  return describeBackup(system, file, await writeBackup(file, header, entries))
}

/** Counts the entries of a backup in words. */
export function countEntries(system: DeployedSystem, entries: number): string {
  return plural(entries, system.membership.backupsOf?.(system)?.unit ?? 'key')
}

export function describeBackup(system: DeployedSystem, file: string, { keys, startedAt }: BackupSummary): Shown {
  const contents = `${countEntries(system, keys)}, started at ${startedAt}`
  const text = isInsideContainer()
    ? `${file} in this container holds ${contents}. It is a backup only once petrel client has checked it on the host.`
    : `${file} is a verified backup of ${contents}.`
  return { outcome: 'yes', text, document: { file, keys, startedAt } }
}
