import { relative, sep } from 'node:path'
import { isMainThread } from 'node:worker_threads'
import { state } from '../state.ts'

const VITEST_COMMAND = /[\\/]vitest(?:\.mjs)?$/
const GLOB_SYNTAX = /[()[\]{}*?!+@|]/g

/** Emptying a file instead would run its set-up, and mark it as failed in the user's cache. */
export function excludeSkippedFiles(): void {
  const { argv } = process
  if (!isMainThread || state.skippedFiles.length === 0 || !VITEST_COMMAND.test(argv[1] ?? '')) return
  for (const file of state.skippedFiles) {
    const path = relative('.', file).replaceAll(sep, '/')
    argv.push(`--exclude=${path.replaceAll(GLOB_SYNTAX, '\\$&')}`)
  }
  if (!argv.includes('--passWithNoTests')) argv.push('--passWithNoTests')
}
