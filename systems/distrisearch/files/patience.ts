import { setTimeout } from 'node:timers/promises'
import type { FileAnswer, FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { Dropped } from '../../cluster/queue.ts'
import { type Desk, ENDING } from './desk.ts'

const FIRST_WAIT_MS: Millis = 50
const LONGEST_WAIT_MS: Millis = 2_000

/** A deadline for retries. */
export interface Patience {
  readonly untilMs: Millis
  /** Ends the retries, and drops work that is waiting in a queue. */
  readonly signal?: AbortSignal
  /** Called whenever a part of a long write has been stored. */
  readonly onProgress?: () => void
}

/** Creates a deadline `forMs` from now. */
export function patience(forMs: Millis, signal?: AbortSignal): Patience {
  return { untilMs: performance.now() + forMs, ...(signal === undefined ? {} : { signal }) }
}

/**
 * Runs a client's write. Its signal aborts when the client hangs up, or when the write has made no progress for `forMs`.
 * A large file can take longer than that as a whole.
 */
export async function whileClientWaits<Result>(
  forMs: Millis,
  hungUp: AbortSignal | undefined,
  write: (deadline: Patience) => Promise<Result>,
): Promise<Result> {
  const over = new AbortController()
  const abort = (): void => over.abort()
  const stalled = globalThis.setTimeout(abort, forMs)
  if (hungUp?.aborted === true) abort()
  hungUp?.addEventListener('abort', abort)
  try {
    return await write({ ...patience(forMs, over.signal), onProgress: () => void stalled.refresh() })
  } finally {
    clearTimeout(stalled)
    hungUp?.removeEventListener('abort', abort)
  }
}

/**
 * Retries a request with exponential backoff while it fails with 503. The request must be idempotent. A failure has
 * `mayTakeEffect` if any of the attempts may.
 */
export async function insist(
  desk: Pick<Desk, 'ask'>,
  request: FileRequest,
  { untilMs, signal }: Patience,
): Promise<FileAnswer> {
  let answer = await desk.ask(request)
  let mayTakeEffect = false
  for (let waitMs = FIRST_WAIT_MS; ; waitMs = Math.min(2 * waitMs, LONGEST_WAIT_MS)) {
    mayTakeEffect ||= answer.mayTakeEffect === true
    const isOver = answer === ENDING || signal?.aborted === true || performance.now() + waitMs > untilMs
    if (answer.status !== 503 || isOver) break
    // Add jitter, so that waiting requests do not all retry at once.
    await pause(waitMs * (0.5 + Math.random() / 2), signal)
    answer = await desk.ask(request).catch(answerDropped)
  }
  return answer.status !== 200 && mayTakeEffect ? { ...answer, mayTakeEffect } : answer
}

function answerDropped(error: unknown): FileAnswer {
  if (error instanceof Dropped) return { status: 503, message: error.message }
  throw error
}

/** Waits for this time, or until the signal aborts. Returns whether the whole time has passed. */
export function pause(forMs: Millis, signal?: AbortSignal): Promise<boolean> {
  return setTimeout(forMs, true, { signal }).catch(() => false)
}
