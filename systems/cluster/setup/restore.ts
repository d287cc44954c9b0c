import type { DeployedSystem } from '../system/system.ts'
import { schemaWords } from '../../../runtime/schema-words.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { type BackupEntry, readBackup } from '../backup-file.ts'
import type { Layout } from '../layout.ts'
import type { VerifiedBackup } from '../system/membership.ts'
import type { SetUpOptions } from '../system/options.ts'
import { isUnused } from './first-set-up.ts'

/** Adds the data and parameters of a backup to the options of a new cluster. The whole file is verified first. */
export async function withBackup(
  layout: Layout,
  system: DeployedSystem,
  file: string | undefined,
  options: SetUpOptions,
  inContainers = false,
): Promise<SetUpOptions & { readonly restoredKeys?: number }> {
  if (file === undefined) return options
  const { restore, describeRestore } = system.membership.backupsOf?.(system) ?? {}
  if (restore === undefined) {
    const advice = describeRestore?.(layout, file, inContainers) ?? `${system.name} has no backups.`
    throw new UsageError('other-option', inContainers ? `Repeat this command without --restore. ${advice}` : advice)
  }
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
  const verified: VerifiedBackup = { file, entries, tokens: backup.tokens, parameters: parsed.data }
  return { ...restored, ...(await restore(verified, restored)) }
}
