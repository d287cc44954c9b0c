import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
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
  const unshipped = unshippedFiles(root)
  return folders.flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => /\.[jt]s$/.test(path) && !path.endsWith('.d.ts'))
      .map((path) => join(root, folder, path))
      .filter((path) => !unshipped.has(path))
      .sort(),
  )
}

/** The files of a clone's build that the package leaves out. Skipping them gives both the same hash. */
function unshippedFiles(root: string): ReadonlySet<string> {
  const list = join(root, '.npmignore')
  const paths = existsSync(list) ? readFileSync(list, 'utf8').split('\n') : []
  return new Set(paths.map((path) => join(root, path)))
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
