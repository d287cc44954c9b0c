/** The entry point of the thread in which `petrel run` sweeps. */
import { enableCompileCache } from 'node:module'
import { serveCommand } from '../../runner/terminal/serve-command.ts'
import type { RunOptions } from './run-options.ts'

export interface RunInput {
  readonly names: readonly string[]
  readonly options: RunOptions
}

// Keeping the compiled code of the modules saves about a tenth of a short command.
enableCompileCache()

await serveCommand<RunInput>(async ({ names, options }, listen) => {
  const { runCommand } = await import('./run.ts')
  return await runCommand(names, options, listen)
})
