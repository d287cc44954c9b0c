import type { Log } from '../../../runtime/log/log.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { Unavailable } from '../files/lookup.ts'
import { pause } from '../files/patience.ts'

const FIRST_WAIT_MS: Millis = 250
const LONGEST_WAIT_MS: Millis = 30_000
/** A cluster that is starting or recovering is asked again soon. */
const LONGEST_QUORUM_WAIT_MS: Millis = 1_000

/**
 * Runs a background task again after each failure, until it succeeds or the signal aborts. Never rejects.
 *
 * @param activity the subject of the message about a failure, such as `Reindexing`
 */
export async function keepTrying(
  activity: string,
  log: Log,
  signal: AbortSignal,
  task: () => Promise<void>,
): Promise<void> {
  let waitMs = FIRST_WAIT_MS
  while (!signal.aborted) {
    const startedMs = performance.now()
    try {
      return await task()
    } catch (error) {
      if (signal.aborted) return
      const lacksQuorum = error instanceof Unavailable
      if (!lacksQuorum) log.warn({}, `${activity} failed and will be retried: ${(error as Error).message}`)
      // A task that has run for a long time starts with short waits again.
      if (!lacksQuorum && performance.now() - startedMs > LONGEST_WAIT_MS) waitMs = FIRST_WAIT_MS
      waitMs = Math.min(waitMs, lacksQuorum ? LONGEST_QUORUM_WAIT_MS : LONGEST_WAIT_MS)
      await pause(waitMs, signal)
      waitMs *= 2
    }
  }
}
