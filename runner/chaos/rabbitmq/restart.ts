import { spawn } from 'node:child_process'
import { closeSync, openSync, readFileSync } from 'node:fs'
import type { Millis } from '../../../sim/machine/machine.ts'

const OUTPUT_TAIL_LENGTH = 500

/**
 * Runs the user's restart command without a shell, and rejects if it fails. It gets its own process group, so that
 * Ctrl-C cannot interrupt it and leave the service down.
 *
 * @param output The log file. A service that the command starts may keep writing to it.
 */
export async function runRestart(
  [program, ...args]: readonly string[],
  output: string,
  withinMs: Millis,
): Promise<void> {
  const file = openSync(output, 'a')
  const child = spawn(program!, args, { detached: true, stdio: ['ignore', file, file] })
  closeSync(file)
  let timeout: NodeJS.Timeout | undefined
  const end = await new Promise<string | undefined>((resolve) => {
    timeout = setTimeout(() => resolve(`is still running after ${withinMs / 1_000} s`), withinMs)
    child.once('error', (error) => resolve(`can't be started: ${error.message}`))
    child.once('exit', (code, signal) =>
      resolve(code === 0 ? undefined : `ended with ${signal ?? `exit code ${code}`}`),
    )
  })
  clearTimeout(timeout)
  child.unref()
  if (end !== undefined)
    throw new Error(`${program} ${end}. ${readFileSync(output, 'utf8').slice(-OUTPUT_TAIL_LENGTH)}`.trim())
}
