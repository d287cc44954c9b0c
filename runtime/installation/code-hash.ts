import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { OWN_FOLDERS } from '../../sim/process/own-folders.ts'

/** The directories whose code affects the outcome of a run. */
const DECIDING_FOLDERS = Object.entries(OWN_FOLDERS).flatMap(([folder, { decidesRuns }]) => {
  if (typeof decidesRuns === 'boolean') return decidesRuns ? [folder] : []
  return decidesRuns.map((subfolder) => `${folder}/${subfolder}`)
})

let shippedCode: Buffer | undefined

/**
 * Hashes Petrel's code and the given files to the 7 hex digits that tokens store. The sources and `dist/` give
 * different but stable hashes. Petrel's own files are read only once.
 */
export function codeHash(extraFiles: readonly string[] = [], databases = ''): string {
  shippedCode ??= digestOf(shippedFiles(DECIDING_FOLDERS))
  const hash = createHash('sha256').update(shippedCode).update(databases)
  if (extraFiles.length > 0) hash.update(digestOf([...extraFiles].sort()))
  return hash.digest('hex').slice(0, 7)
}

/** The code files in some of Petrel's folders. Throws if a folder is missing, so a move cannot drop it from a hash. */
export function shippedFiles(folders: readonly string[]): readonly string[] {
  const root = fileURLToPath(new URL('../..', import.meta.url))
  return folders.flatMap((folder) => {
    const names = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    const paths = names.map((name) => join(root, folder, name))
    const unshipped = new Set(paths.filter((path) => basename(path) === '.npmignore').flatMap(listIgnoredFiles))
    const codeFiles = paths.filter((path) => /\.[jt]s$/.test(path) && !path.endsWith('.d.ts'))
    return codeFiles.filter((path) => !unshipped.has(path)).sort()
  })
}

/** The files of a clone's build that the package leaves out of one folder. Skipping them gives both the same hash. */
function listIgnoredFiles(listPath: string): readonly string[] {
  const rules = readFileSync(listPath, 'utf8').split('\n')
  return rules.map((rule) => join(dirname(listPath), rule))
}

/** Hashes the length-prefixed contents, normalizing line endings. */
export function digestOf(paths: readonly string[]): Buffer {
  const hash = createHash('sha256')
  for (const path of paths) {
    const bytes = readFileSync(path)
    const code = bytes.includes('\r') ? Buffer.from(bytes.toString('utf8').replaceAll('\r\n', '\n')) : bytes
    hash.update(`${code.length}\n`).update(code)
  }
  return hash.digest()
}
