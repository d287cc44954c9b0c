import { statSync } from 'node:fs'
import { enableCompileCache } from 'node:module'
import { setImmediate } from 'node:timers/promises'
import { Script } from 'node:vm'
import { isGzipFile } from '../../runtime/text/file-bytes.ts'
import type { CheckOutcome } from './check-files.ts'
import type { CheckWork } from './in-worker.ts'

/** Files of this total size are read in a moment, and cannot fill the heap. */
const MAX_BYTES = 4_000_000
/** The longest that Ctrl+C has to wait. */
const MAX_BLOCKED_MS = 1000

/**
 * Checks small files in this thread, since starting a worker costs about as much as such a check.
 *
 * @returns undefined if the work is not small, or was stopped for taking long. Nothing has been written then.
 */
export async function checkQuickly({ paths, options, style }: CheckWork): Promise<CheckOutcome | undefined> {
  const hasEffects = (options.scenario ?? options.html ?? options.outputFile) !== undefined
  if (hasEffects || paths.reduce((bytes, path) => bytes + plainBytesOf(path), 0) > MAX_BYTES) return undefined
  enableCompileCache()
  const { readFiles, judgeFiles, reportOn } = await import('./check-files.ts')
  const input = await readFiles(paths, options)
  const outcome = withinTime(() => reportOn(judgeFiles(input), input, options, style))
  // Lets a signal that came meanwhile end the process.
  await setImmediate()
  return outcome
}

/** Infinity unless the path names an uncompressed file, which can be read twice. */
function plainBytesOf(path: string): number {
  if (path === '-') return Infinity
  try {
    const stats = statSync(path)
    return stats.isFile() && !isGzipFile(path) ? stats.size : Infinity
  } catch {
    // Reading the file reports the problem.
    return Infinity
  }
}

/** Only `node:vm` can stop synchronous code. */
function withinTime<Result>(work: () => Result): Result | undefined {
  try {
    return new Script('work()').runInNewContext({ work }, { timeout: MAX_BLOCKED_MS, displayErrors: false })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined
    throw error
  }
}
