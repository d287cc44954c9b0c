import { statSync } from 'node:fs'
import { UsageError } from '../../explore/usage-error.ts'
import type { AnySystem, NodeRole } from '../../systems/cluster/system/system.ts'

interface FolderOptions {
  readonly folder?: string
  readonly role?: NodeRole
}

/**
 * A missing folder is probably a typo, unless a node has watched it before. Then its disk may be unmounted, and the
 * node starts anyway.
 */
export function refuseFolder(
  system: AnySystem,
  { folder, role }: FolderOptions,
  dataDirectories: readonly string[],
): void {
  if (role !== undefined && (system.membership === 'fixed' || system.hasRoles !== true)) {
    throw new UsageError('other-option', `--role does not apply to ${system.name}.`)
  }
  if (role === 'gateway' && folder !== undefined) {
    throw new UsageError('no-files', 'A gateway stores no files. Use --folder on another node.')
  }
  if (folder === undefined) return
  if (system.membership === 'fixed' || system.hasWatched === undefined) {
    throw new UsageError('other-option', `--folder does not apply to ${system.name}.`)
  }
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true) return
  if (dataDirectories.some((directory) => system.hasWatched!(directory, folder))) return
  throw new UsageError('no-folder', `--folder ${folder}: there is no such folder.`)
}
