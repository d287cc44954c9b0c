import { closeSync, fsync, fsyncSync, openSync, writeFileSync, renameSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { promisify } from 'node:util'
import { makeFolder } from './make-folder.ts'

/** What a power loss leaves of files: their data and their names are made durable apart, a name by syncing its folder. */

/** Makes the names in a folder durable. Windows has no such thing to ask for. */
export async function syncFolder(folder: string): Promise<void> {
  if (process.platform === 'win32') return
  const fd = openSync(folder, 'r')
  try {
    await promisify(fsync)(fd)
  } finally {
    closeSync(fd)
  }
}

/** Makes the names of all folders on the way to a file or folder durable: this process or one before it may have made them. */
export async function syncWayTo(path: string): Promise<void> {
  await Promise.all(foldersAbove(path).map((folder) => syncFolder(folder).catch(passOver)))
}

/** Writes a whole file; once this returns a power loss leaves it there. */
export function writeDurably(path: string, content: string | Uint8Array): void {
  makeFolder(dirname(path))
  writeFileSync(path, content, { flush: true })
  syncWayToNow(path)
}

/** As {@link syncWayTo}, for who cannot go on meanwhile. */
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
      passOver(error as NodeJS.ErrnoException)
    }
  }
}

/** A folder that may not be synced, as it is another user's or only to be read, has not been made by us. */
function passOver(error: NodeJS.ErrnoException): void {
  if (error.code === 'EIO') throw error
}

function foldersAbove(path: string): readonly string[] {
  const above = dirname(resolve(path))
  return above === resolve(path) ? [] : [above, ...foldersAbove(above)]
}

/** Replaces a file atomically and durably: a reader finds either the old or the new content. */
export function replaceDurably(path: string, content: string): void {
  const temporary = `${path}.${process.pid}.new`
  writeDurably(temporary, content)
  renameSync(temporary, path)
  syncWayToNow(path)
}
