import { closeSync, fsync, fsyncSync, openSync, writeFileSync, renameSync, rmSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { promisify } from 'node:util'
import { makeFolder } from './make-folder.ts'

/** Helpers for surviving power loss. A file's data and name are synced separately; the name needs a directory sync. */

/** Syncs a directory's entries. Windows does not support this. */
export async function syncFolder(folder: string): Promise<void> {
  if (process.platform === 'win32') return
  const fd = openSync(folder, 'r')
  try {
    await promisify(fsync)(fd)
  } finally {
    closeSync(fd)
  }
}

/** Syncs all ancestors of a path, since this process or an earlier one may have created them. */
export async function syncWayTo(path: string): Promise<void> {
  await Promise.all(foldersAbove(path).map((folder) => syncFolder(folder).catch(rethrowIoError)))
}

/** Writes a file so that it survives a power loss once this returns. */
export function writeDurably(path: string, content: string | Uint8Array): void {
  makeFolder(dirname(path))
  writeFileSync(path, content, { flush: true })
  syncWayToNow(path)
}

/** The synchronous version of {@link syncWayTo}. */
export function syncWayToNow(path: string): void {
  if (process.platform === 'win32') return
  for (const folder of foldersAbove(path)) {
    try {
      const fd = openSync(folder, 'r')
      try {
        fsyncSync(fd)
      } finally {
        closeSync(fd)
      }
    } catch (error) {
      rethrowIoError(error as NodeJS.ErrnoException)
    }
  }
}

/** Ignores errors other than EIO. A read-only directory, or another user's, was not created by this process. */
function rethrowIoError(error: NodeJS.ErrnoException): void {
  if (error.code === 'EIO') throw error
}

function foldersAbove(path: string): readonly string[] {
  const above = dirname(resolve(path))
  return above === resolve(path) ? [] : [above, ...foldersAbove(above)]
}

/** Replaces a file atomically and durably: a reader finds either the old or the new content. */
export function replaceDurably(path: string, content: string): void {
  const temporary = `${path}.${process.pid}.new`
  try {
    writeDurably(temporary, content)
    renameSync(temporary, path)
  } catch (error) {
    rmSync(temporary, { force: true })
    throw error
  }
  syncWayToNow(path)
}
