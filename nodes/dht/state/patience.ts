import type { Millis } from '../../../sim/machine/machine.ts'
import type { Dht } from './dht.ts'
import type { AnyOperation, DhtContext, Patience } from './state.ts'

/** Creates the backoff state for a request that is being sent now. */
export function newPatience(nowMs: Millis, waitMs: Millis): Patience {
  return { isAwaited: true, sinceMs: nowMs, askedMs: nowMs, waitMs }
}

/** Returns whether a request or retry is due, and if so records it. Each retry doubles the timeout. */
export function mayAsk(backoff: Patience, nowMs: Millis, maxMs: Millis): boolean {
  const { isAwaited, askedMs, waitMs } = backoff
  if (isAwaited && nowMs - askedMs < waitMs) return false
  if (isAwaited) backoff.waitMs = Math.min(2 * waitMs, maxMs)
  else backoff.sinceMs = nowMs
  backoff.isAwaited = true
  backoff.askedMs = nowMs
  return true
}

/** Records a reply, and sets the next timeout to twice its latency, within the given bounds. */
export function isAnswered(backoff: Patience, nowMs: Millis, minMs: Millis, maxMs: Millis): void {
  backoff.isAwaited = false
  backoff.waitMs = Math.min(Math.max(minMs, 2 * (nowMs - backoff.sinceMs)), maxMs)
}

/** How long an unsuspected replica has to reply, as a multiple of `retryMs`. */
const WAITS = 2

/** Whether the operation has waited long enough to proceed without the silent replicas. */
export function isInDoubt(dht: Dht, { beganMs }: AnyOperation): boolean {
  const { ctx, options } = dht
  return ctx.now - beganMs >= options.retryMs * WAITS
}

/** Broken connections are retried at least once a second, so a restarted node can be back within this time. */
const RECONNECT_MS = 1_000

/** Whether a read has waited long enough for suspected members to reconnect. */
export function isOverdue(ctx: DhtContext, { beganMs }: AnyOperation): boolean {
  return ctx.now - beganMs >= RECONNECT_MS
}

/** A transfer gets another `retryMs` for each so many bytes, so that a slow replica is not sent its value again. */
const BYTES_PER_WAIT = 262_144

/** The time before the first retry of a read or a write that moves this many bytes. */
export function firstWaitMs({ options }: Dht, bytes: number): Millis {
  return options.retryMs * (1 + Math.floor(bytes / BYTES_PER_WAIT))
}

/** Schedules an operation's next retry with exponential backoff, no later than its deadline. */
export function armRetry(ctx: DhtContext, operation: AnyOperation): void {
  const { id, asker, waitMs } = operation
  // Wait at least 1 ms, because a tiny remainder could round to zero and fire before the deadline.
  ctx.setTimer({ type: 'operation', id }, Math.max(1, Math.min(waitMs, asker.untilMs - ctx.now)))
  operation.waitMs = 2 * waitMs
}

/** Forgets a read or a write and cancels its retry timer. */
export function endOperation({ state, ctx }: Dht, { id }: AnyOperation): void {
  state.operations.delete(id)
  ctx.cancelTimer({ type: 'operation', id })
}
