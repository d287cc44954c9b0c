import { UsageError } from '../../sim/validation/usage-error.ts'
import { exitingOnSignals } from '../../runner/terminal/interruption.ts'
import { warn } from '../../runner/terminal/output.ts'
import type { Layout } from '../../systems/cluster/layout.ts'
import { DataDirectoryInUse, type DataLock, lockDataDirectory } from '../../runtime/host/data/data-lock.ts'
import { endWithoutDirectory } from '../lost-directory.ts'

/**
 * Ensures that only one `petrel up` uses a directory. `use` is advice on reaching the cluster that is running there.
 */
export async function lockUp(layout: Layout, use: string): Promise<DataLock> {
  try {
    // After a power loss this takes seconds, and there is nothing to stop yet.
    return await exitingOnSignals(() => lockDataDirectory(layout.up, { onWait: warn, onLost: endWithoutDirectory }))
  } catch (error) {
    if (!(error instanceof DataDirectoryInUse)) throw error
    throw new UsageError(
      'up-already',
      `${layout.directory} is already in use by another petrel up. ${use}, or use another --directory.`,
    )
  }
}
