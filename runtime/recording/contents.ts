import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { readText } from '../text/read-text.ts'
import { parseSegmentName } from './segments/layout.ts'
import { pathExists } from '../disk/io-error.ts'

/**
 * The manifest of a finished recording, with the size of each segment. A killed process's recording can end anywhere,
 * so only the manifest can reveal that a file was truncated later.
 */
const CONTENTS = 'contents.json'

type Contents = Readonly<Record<string, number>>

/**
 * Writes the manifest. Nothing may be recorded in the directory afterwards. Returns a warning if that fails, in which
 * case the recording is still usable.
 */
export function writeContents(directory: string): string | undefined {
  if (!pathExists(directory)) return undefined
  const file = join(directory, CONTENTS)
  const bytesOf = (path: string): number => statSync(join(directory, path)).size
  const contents: Contents = Object.fromEntries(segmentsIn(directory).map((path) => [path, bytesOf(path)]))
  try {
    writeFileSync(file, `${JSON.stringify(contents, null, 1)}\n`)
    return undefined
  } catch (error) {
    // A partial manifest would make the recording look damaged.
    rmSync(file, { recursive: true, force: true })
    return `a replay will be unable to detect truncation of ${directory}, because ${CONTENTS} cannot be written there: ${(error as Error).message}`
  }
}

/** Throws a UsageError if any segment under the directory is missing or differs in size from its manifest. */
export function refuseCutShort(directory: string): void {
  for (const path of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
    const file = join(directory, path)
    if (!file.endsWith(CONTENTS) || !statSync(file).isFile()) continue
    const folder = join(file, '..')
    for (const [segment, bytes] of Object.entries(readContents(file))) {
      const left = pathExists(join(folder, segment)) ? statSync(join(folder, segment)).size : undefined
      if (left === bytes) continue
      const now = left === undefined ? 'is missing' : `was ${count(bytes)} bytes long but is now ${count(left)}`
      throw new UsageError(
        'recording-cut-short',
        `${join(folder, segment)} ${now}, according to ${CONTENTS}. An incomplete recording cannot be replayed; copy the whole folder again.`,
      )
    }
  }
}

function readContents(file: string): Contents {
  try {
    const contents: unknown = JSON.parse(readText(file))
    if (typeof contents === 'object' && contents !== null && !Array.isArray(contents)) return contents as Contents
  } catch {
    // Reported below.
  }
  throw new UsageError(
    'recording-damaged',
    `${file} is damaged, so the recording cannot be checked for completeness. Restore it from the original.`,
  )
}

function segmentsIn(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => parseSegmentName(path.slice(path.lastIndexOf('/') + 1)) !== undefined)
    .sort()
}

function count(bytes: number): string {
  return bytes.toLocaleString('en-US')
}
