import type { DeployedSystem } from '../system/system.ts'
import { schemaWords } from '../../../sim/validation/schema-words.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { type BackupEntry, type BackupSummary, readBackup } from '../backup-file.ts'
import type { Layout } from '../layout.ts'
import type { VerifiedBackup } from '../system/membership.ts'
import type { SetUpOptions } from '../system/options.ts'
import { isUnused } from './first-set-up.ts'

export interface Backup extends BackupSummary {
  readonly file: string
  readonly entries: readonly BackupEntry[]
}

/** Reads the backup that a setup is to restore. The whole file is verified. */
export async function readRestored(
  layout: Layout,
  system: DeployedSystem,
  file: string,
  inContainers: boolean,
): Promise<Backup> {
  const { restore, describeRestore } = system.membership.backupsOf?.(system) ?? {}
  if (restore === undefined) {
    const advice = describeRestore?.(layout, file, inContainers) ?? `${system.name} has no backups.`
    throw new UsageError('other-option', inContainers ? `Repeat this command without --restore. ${advice}` : advice)
  }
  if (!isUnused(layout))
    throw new UsageError('not-empty', `${layout.directory} already holds a cluster. Restore into another --directory.`)
  const entries: BackupEntry[] = []
  return { ...(await readBackup(file, system.name, (entry) => entries.push(entry))), file, entries }
}

/** The parameters of a backup with these overrides, as they are written and as the system's schema reads them. */
export function restoredParameters(
  { definition }: DeployedSystem,
  backup: Backup,
  overrides: SetUpOptions['parameters'],
): { readonly written: Readonly<Record<string, unknown>>; readonly parsed: unknown } {
  const { TLS: _tls, INSECURE: _insecure, ...saved } = backup.parameters
  const written = { ...definition.defaultParameters, ...saved, ...overrides }
  const parsed = definition.parameters.safeParse(written)
  if (parsed.success) return { written, parsed: parsed.data }
  throw new UsageError('bad-backup', `${backup.file} has invalid parameters: ${schemaWords(parsed.error)}.`)
}

/** Adds the data and parameters of a backup to the options of a new cluster. */
export async function withBackup(system: DeployedSystem, backup: Backup, options: SetUpOptions): Promise<SetUpOptions> {
  const { file, entries, tokens } = backup
  const { written, parsed } = restoredParameters(system, backup, options.parameters)
  // Data that was protected by TLS stays protected.
  const tls = options.tls === true || backup.parameters['TLS'] === true
  const restored = { ...options, parameters: written, tls }
  const verified: VerifiedBackup = { file, entries, tokens, parameters: parsed }
  return { ...restored, ...(await system.membership.backupsOf!(system)!.restore!(verified, restored)) }
}
