/** Keeps keys, data and recordings away from other users of the host, and out of Git. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathExists } from './io-error.ts'
import { makePrivateFolder } from './make-folder.ts'

const IGNORE_FILE = '.gitignore'
/** The folder may be a read-only mount, or a volume of another user. */
const UNWRITABLE: ReadonlySet<string> = new Set(['EACCES', 'EPERM', 'EROFS'])

/** Creates or protects a folder that holds nothing but Petrel's files. */
export function protectFolder(folder: string): void {
  makePrivateFolder(folder)
  const file = join(folder, IGNORE_FILE)
  if (!pathExists(file) || readFileSync(file, 'utf8') !== '*\n') writeIgnoreFile(file, ['*'])
}

/**
 * Protects a folder that the user has named. One that has files already may have other uses, so it keeps its mode, and
 * Git ignores only Petrel's own files in it, which match `patterns`.
 */
export function protectNamedFolder(folder: string, patterns: readonly string[]): void {
  const file = join(folder, IGNORE_FILE)
  // That file is the user's, or was written here before.
  if (pathExists(file)) return
  if (entriesOf(folder).length === 0) protectFolder(folder)
  else writeIgnoreFile(file, [`/${IGNORE_FILE}`, ...patterns])
}

/** The names in a folder, without the file that protects it. Empty if the folder does not exist. */
export function entriesOf(folder: string): readonly string[] {
  return pathExists(folder) ? readdirSync(folder).filter((name) => name !== IGNORE_FILE) : []
}

function writeIgnoreFile(file: string, patterns: readonly string[]): void {
  try {
    writeFileSync(file, patterns.map((pattern) => `${pattern}\n`).join(''), { flush: true })
  } catch (error) {
    if (!UNWRITABLE.has((error as NodeJS.ErrnoException).code ?? '')) throw error
  }
}
