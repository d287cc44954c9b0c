import { closeSync, existsSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { inChunks } from './output.ts'

/** Validates the output path up front, rather than after hours of runs. */
export function checkOutputFile(path: string | undefined, option = '--output-file'): void {
  if (path === undefined || existsSync(dirname(resolve(path)))) return
  throw new UsageError(
    'output-file',
    `${option} ${path}: there is no folder ${dirname(resolve(path))}. Create it first.`,
  )
}

/** Writes a string or chunks to a file. `option` names the flag in error messages. */
export function writeReport(option: string, path: string, text: string | Iterable<string>): void {
  try {
    if (typeof text === 'string') writeFileSync(path, text.endsWith('\n') ? text : `${text}\n`)
    else writeChunks(path, text)
  } catch (error) {
    throw new UsageError('output-file', `${option} ${path} can't be written: ${(error as Error).message}.`)
  }
}

function writeChunks(path: string, chunks: Iterable<string>): void {
  writeAll(openSync(path, 'w'), chunks)
}

function writeAll(file: number, chunks: Iterable<string>): void {
  try {
    for (const chunk of inChunks(chunks)) writeFileSync(file, chunk)
  } finally {
    closeSync(file)
  }
}

/**
 * Creates a file without overwriting another, even under concurrent use. Returns its name, such as `run.md` or
 * `run-2.md`.
 */
export function writeNewFile(folder: string, name: string, ending: string, chunks: Iterable<string>): string {
  for (let number = 1; ; number++) {
    const own = `${name}${number === 1 ? '' : `-${number}`}.${ending}`
    const path = join(folder, own)
    try {
      const file = openSync(path, 'wx')
      try {
        writeAll(file, chunks)
      } catch (error) {
        rmSync(path)
        throw error
      }
      return own
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
  }
}
