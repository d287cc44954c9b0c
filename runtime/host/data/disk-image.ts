import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { writeDurably } from '../../disk/durable.ts'
import { type FileNameRules, FilePlaces } from '../../disk/file-places.ts'
import { pathExists } from '../../disk/io-error.ts'
import { protectNamedFolder } from '../../disk/protect-folder.ts'

/** Marks a data directory whose disk was created with flat file names. Releases up to 0.8 did not write it. */
const FLAT_NAMES_FILE = 'flat-names'

/** Returns the folder within a data directory that holds the node's files. */
export function diskFolderOf(dataDirectory: string): string {
  return join(dataDirectory, 'disk')
}

export function protectDataDirectory(dataDirectory: string): void {
  protectNamedFolder(dataDirectory, ['/disk/', '/access.key'])
}

/** Durably initializes a node's disk with these files. Returns false and changes nothing if the disk already exists. */
export function writeDisk(dataDirectory: string, files: ReadonlyMap<string, Uint8Array>): boolean {
  const folder = diskFolderOf(dataDirectory)
  if (hasDisk(dataDirectory)) return false
  protectDataDirectory(dataDirectory)
  markFlatNames(dataDirectory)
  const places = new FilePlaces(folder)
  for (const [path, bytes] of files) writeDurably(places.reserve(path), bytes)
  return true
}

/** Returns the rules for the names on a node's disk. A disk that is still empty gets flat names. */
export function settleFileNames(dataDirectory: string): FileNameRules {
  if (!hasDisk(dataDirectory)) markFlatNames(dataDirectory)
  return pathExists(join(dataDirectory, FLAT_NAMES_FILE)) ? 'flat' : 'resolved'
}

function markFlatNames(dataDirectory: string): void {
  const file = join(dataDirectory, FLAT_NAMES_FILE)
  if (!pathExists(file)) writeDurably(file, '')
}

/** Whether the node's disk holds any file. */
export function hasDisk(dataDirectory: string): boolean {
  const folder = diskFolderOf(dataDirectory)
  return pathExists(folder) && readdirSync(folder).length > 0
}
