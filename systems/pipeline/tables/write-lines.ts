import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'

const CHUNK_CHARACTERS = 1 << 18

/**
 * Writes lines, which must include their line endings, and periodically yields to the event loop. The file appears only
 * once it is complete and its contents are durable.
 *
 * @param signal cancels the work, rejecting the promise with its reason and leaving no file
 * @returns the number of lines
 */
export async function writeLines(path: string, lines: Iterable<string>, signal?: AbortSignal): Promise<number> {
  const unfinished = `${path}.${process.pid}`
  try {
    const count = await writeAndSync(unfinished, lines, signal)
    renameSync(unfinished, path)
    return count
  } catch (error) {
    rmSync(unfinished, { force: true })
    throw error
  }
}

async function writeAndSync(path: string, lines: Iterable<string>, signal: AbortSignal | undefined): Promise<number> {
  const file = openSync(path, 'w')
  try {
    let count = 0
    let text = ''
    for (const line of lines) {
      text += line
      count++
      if (text.length < CHUNK_CHARACTERS) continue
      writeFileSync(file, text)
      text = ''
      await setImmediate()
      signal?.throwIfAborted()
    }
    writeFileSync(file, text)
    fsyncSync(file)
    return count
  } finally {
    closeSync(file)
  }
}
