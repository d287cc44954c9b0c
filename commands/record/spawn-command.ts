import type { ChildProcess, SpawnOptions } from 'node:child_process'
import { spawn } from 'cross-spawn'

/**
 * Starts a user's command, with each argument as it was given. On Windows, npm and npx are batch files, which need
 * cmd.exe, and Node's `shell` option does not quote for it.
 */
export function spawnCommand([program, ...parameters]: readonly string[], options: SpawnOptions): ChildProcess {
  return spawn(program!, parameters, options)
}
