import { mkdirSync, statSync, chmodSync } from 'node:fs'
import { dirname } from 'node:path'

/**
 * Creates a directory and its missing parents, one level at a time. Node's recursive mkdir loops forever on file
 * systems such as /proc.
 */
export function makeFolder(path: string): void {
  if (isFolder(path)) return
  const above = dirname(path)
  if (above !== path) makeFolder(above)
  try {
    mkdirSync(path)
  } catch (error) {
    // Another process may have made it meanwhile.
    if (!isFolder(path)) throw error
  }
}

/** Creates the folder if needed and restricts it to its owner. */
export function makePrivateFolder(path: string): void {
  makeFolder(path)
  try {
    chmodSync(path, statSync(path).mode & 0o7700)
  } catch (error) {
    // FAT and some network mounts have no modes, and a shared volume may belong to another user.
    if (!['EPERM', 'ENOTSUP', 'ENOSYS', 'EROFS'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
  }
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
}
