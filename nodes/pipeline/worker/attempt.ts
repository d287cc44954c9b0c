import { DiskError } from '../../../sim/machine/machine.ts'

/** Passes errors from pipeline functions to `failed`, since a retry would fail too. Disk errors are rethrown. */
export function attempt<Result>(act: () => Result, failed: (reason: string) => Result): Result {
  try {
    return act()
  } catch (error) {
    if (error instanceof DiskError) throw error
    return failed(error instanceof Error ? error.message : String(error))
  }
}
