import { join } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { unknownName } from '../../runner/terminal/suggest.ts'
import { writeDurably } from '../../runtime/disk/durable.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { DeployedSystem } from './system/system.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

/**
 * An empty file in every data directory that a server has used without `--bug`. Real data is marked, rather than test
 * data, because earlier releases marked neither and their test clusters must still start.
 */
const MARKER = 'no-planted-bugs'

/** Throws if the bug is unknown or would run on real data. */
export function checkBug({ bugs = [] }: DeployedSystem, bug: string | undefined, dataDirectory: string): void {
  if (bug === undefined) return
  if (!bugs.includes(bug)) unknownName('planted bug', bug, bugs)
  const marker = join(dataDirectory, MARKER)
  if (!pathExists(marker)) return
  throw new UsageError(
    'bug-on-real-data',
    `--bug ${bug} could destroy the data in ${dataDirectory}, which was written without a planted bug. ` +
      `Use a new directory, or delete ${marker} if the data is disposable.`,
  )
}

/** Marks the server's data as real when its machine starts. By then the host has created and locked the directory. */
export function markingRealData(server: HostOptions): HostOptions {
  const marker = join(server.dataDirectory, MARKER)
  return {
    ...server,
    machine: () => {
      if (!pathExists(marker)) writeDurably(marker, new Uint8Array())
      return server.machine()
    },
  }
}
