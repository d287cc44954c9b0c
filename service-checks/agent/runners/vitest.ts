import { isMainThread } from 'node:worker_threads'
import { state } from '../state.ts'

const VITEST_COMMAND = /[\\/]vitest(?:\.mjs)?$/

/**
 * Adds `--passWithNoTests` if files are skipped. A command may start vitest several times, and all files of one start
 * may be skipped.
 */
export function allowSkippingAllFiles(): void {
  const { argv } = process
  const skipsFiles = state.skippedFiles.length > 0 || state.onlyFiles !== undefined
  if (!isMainThread || !skipsFiles || !VITEST_COMMAND.test(argv[1] ?? '')) return
  if (!argv.includes('--passWithNoTests')) argv.push('--passWithNoTests')
}
