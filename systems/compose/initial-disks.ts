/**
 * How the service `init` fills the volumes of a new cluster. The keys of a backup are copied only once, so that they do
 * not come back after `down --volumes` has deleted them.
 */
import { readdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { makeFolder } from '../../runtime/disk/make-folder.ts'
import { diskFolderOf, hasDisk } from '../../runtime/host/data/disk-image.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import type { Addresses } from '../cluster/system/options.ts'
import { writeInitialDisks } from '../cluster/setup/set-up.ts'
import { type DeployedSystem, hasBackupFiles } from '../cluster/system/system.ts'
import { CONTAINER_USER } from './image.ts'
import type { SetUpSteps } from '../cluster/system/membership.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

/** Exists only in a directory whose `data` has the keys of a backup. */
export const RESTORE_FOLDER = 'restore'
const EMPTY_DISKS = 'empty-disks'
/** It is on the host, because it has to outlive the volumes. */
const DONE_FILE = 'keys-copied'

/**
 * Writes the disks that a restored cluster starts from after its volumes were deleted.
 *
 * @param isNewRestore whether this setup has restored a backup, which no container has copied yet
 */
export function prepareEmptyDisks(
  layout: Layout,
  system: DeployedSystem,
  addresses: Addresses,
  isNewRestore: boolean,
): void {
  const folder = join(layout.directory, RESTORE_FOLDER)
  const disks = join(folder, EMPTY_DISKS)
  // An earlier cluster in this directory may have left these.
  if (isNewRestore) rmSync(join(folder, DONE_FILE), { force: true })
  if (pathExists(disks)) rmSync(disks, { recursive: true })
  if (!hasBackupFiles(system)) return
  const steps = system.membership.setUpSteps(layout, system, { addresses, clients: 0 })
  if (!holdsBackup(layout, steps, addresses)) return
  makeFolder(folder)
  writeInitialDisks(layout, steps, { addresses }, disks)
}

/** Directories of 0.8 do not record that they were restored. Their disks are larger than those of a new cluster. */
function holdsBackup(layout: Layout, steps: SetUpSteps, addresses: Addresses): boolean {
  return Object.keys(addresses).some((node) => {
    const newFiles = [...steps.firstDisk(node).values()]
    const newBytes = newFiles.reduce((sum, { length }) => sum + length, 0)
    return sizeOfDisk(dataDirectoryOf(layout, node)) > newBytes
  })
}

function sizeOfDisk(dataDirectory: string): number {
  if (!hasDisk(dataDirectory)) return 0
  const disk = diskFolderOf(dataDirectory)
  const entries = readdirSync(disk, { recursive: true, encoding: 'utf8' }).map((name) => statSync(join(disk, name)))
  return entries.reduce((sum, entry) => sum + (entry.isFile() ? entry.size : 0), 0)
}

export interface DiskCopy {
  /** Lines of a shell script, in which Compose reads `$$` as `$`. */
  readonly script: readonly string[]
  readonly mounts: readonly string[]
}

export function planDiskCopy({ directory, data }: Layout): DiskCopy {
  if (!pathExists(data)) return { script: [], mounts: [] }
  const ifNew = (copy: readonly string[]): readonly string[] => [
    '# Only a new cluster gets initial disks. A node that lost its volume must not start as if it were new.',
    'if [ -z "$$(find data -mindepth 2 -maxdepth 2)" ]; then',
    ...copy.map((line) => `  ${line}`),
    `  chown -R ${CONTAINER_USER} data`,
    'fi',
  ]
  const dataMount = './data:/setup/data:ro'
  if (!pathExists(join(directory, RESTORE_FOLDER, EMPTY_DISKS))) {
    const copy = ['echo "The volumes are empty. Copying the initial disks from data/."', 'cp -R /setup/data/. data']
    return { script: ifNew(copy), mounts: [dataMount] }
  }
  const done = `${RESTORE_FOLDER}/${DONE_FILE}`
  const copy = [
    `if [ -e /setup/${done} ]; then`,
    `  echo "The volumes were deleted, so the cluster starts without keys. For the keys of the backup, run down --volumes and delete ${done}."`,
    `  cp -R /setup/${RESTORE_FOLDER}/${EMPTY_DISKS}/. data`,
    'else',
    '  echo "The volumes are empty. Copying the keys of the backup from data/."',
    '  cp -R /setup/data/. data',
    'fi',
  ]
  return {
    script: [...ifNew(copy), `: >/setup/${done}`],
    mounts: [dataMount, `./${RESTORE_FOLDER}:/setup/${RESTORE_FOLDER}`],
  }
}
