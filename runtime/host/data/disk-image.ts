import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { writeDurably } from '../../disk/durable.ts'

/** Returns the folder within a data directory that holds the node's files. */
export function diskFolderOf(dataDirectory: string): string {
  return join(dataDirectory, 'disk')
}

/** Durably initializes a node's disk with these files. Returns false and changes nothing if the disk already exists. */
export function writeDisk(dataDirectory: string, files: ReadonlyMap<string, Uint8Array>): boolean {
  const folder = diskFolderOf(dataDirectory)
  if (hasDisk(dataDirectory)) return false
  for (const [path, bytes] of files) writeDurably(join(folder, path), bytes)
  return true
}

/** Whether the node's disk holds any file. */
export function hasDisk(dataDirectory: string): boolean {
  const folder = diskFolderOf(dataDirectory)
  return existsSync(folder) && readdirSync(folder).length > 0
}
