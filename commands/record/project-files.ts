/** Finds things in the recorded project's own source files. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'

export interface SourceFile {
  readonly path: string
  readonly text: string
}

const SOURCE = /\.[cm]?[jt]sx?$/
const OTHER_FOLDER = /^(?:\.|(?:node_modules|dist|build|coverage|petrel-reports)$)/
/** A larger file is generated. */
const MAX_FILE_BYTES = 2 ** 19
/** Bounds the search if the command is run in a folder such as the home directory. */
const MAX_ENTRIES = 50_000

/** Those nearest to the root come first. */
export function* sourceFiles(root: string): Generator<SourceFile> {
  const folders = [root]
  let entries = 0
  for (const folder of folders)
    for (const entry of readable(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
      if (++entries > MAX_ENTRIES) return
      const path = join(folder, entry.name)
      if (entry.isDirectory() && !OTHER_FOLDER.test(entry.name)) folders.push(path)
      if (!entry.isFile() || !SOURCE.test(entry.name) || statSync(path).size > MAX_FILE_BYTES) continue
      yield { path, text: readable(() => readFileSync(path, 'utf8')) ?? '' }
    }
}

/** A project may have a folder that belongs to another user, such as the volume of a container. */
function readable<Result>(read: () => Result): Result | undefined {
  try {
    return read()
  } catch (error) {
    if (/^(?:EACCES|EPERM)$/.test((error as NodeJS.ErrnoException).code ?? '')) return undefined
    throw error
  }
}
