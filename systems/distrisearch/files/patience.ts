import { setTimeout } from 'node:timers/promises'
import type { FileAnswer, FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { type Desk, ENDING } from './desk.ts'

const FIRST_WAIT_MS: Millis = 50
const LONGEST_WAIT_MS: Millis = 2_000

/** A deadline for retries. */
export interface Patience {
  readonly untilMs: Millis
  readonly signal?: AbortSignal
}

/** Creates a deadline `forMs` from now. */
export function patience(forMs: Millis, signal?: AbortSignal): Patience {
  return { untilMs: performance.now() + forMs, ...(signal === undefined ? {} : { signal }) }
}

/** Retries a request with exponential backoff while it fails with 503. The request must be idempotent. */
export async function insist(
  desk: Pick<Desk, 'ask'>,
  request: FileRequest,
  { untilMs, signal }: Patience,
): Promise<FileAnswer> {
  for (let waitMs = FIRST_WAIT_MS; ; waitMs = Math.min(2 * waitMs, LONGEST_WAIT_MS)) {
    const answer = await desk.ask(request)
    if (answer.status !== 503 || answer === ENDING || signal?.aborted === true || performance.now() + waitMs > untilMs)
      return answer
    // Add jitter, so that waiting requests do not all retry at once.
    await setTimeout(waitMs * (0.5 + Math.random() / 2), undefined, { signal }).catch(() => undefined)
  }
}
