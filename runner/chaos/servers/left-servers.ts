import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { processIn } from '../../../runtime/host/data/data-lock.ts'

/**
 * Kills the servers that a killed `petrel chaos` left behind. Servers normally exit with the command and resume their
 * paused peers, but that fails if all of them were paused.
 */
export function endLeftServers(directory: string): void {
  for (const run of foldersIn(directory)) {
    // Full application nodes keep their data one directory deeper.
    for (const node of [...foldersIn(run), ...foldersIn(join(run, 'data'))]) {
      const pid = processIn(node)
      if (pid !== undefined && pid !== process.pid) process.kill(pid, 'SIGKILL')
    }
  }
}

function foldersIn(directory: string): readonly string[] {
  const entries = existsSync(directory) ? readdirSync(directory, { withFileTypes: true }) : []
  return entries.flatMap((entry) => (entry.isDirectory() ? [join(directory, entry.name)] : []))
}
