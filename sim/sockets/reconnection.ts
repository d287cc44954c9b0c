/** When a stream connects again. */
import type { Millis } from '../machine/machine.ts'

/** Shorter connections count as failed attempts, so two processes with one name back off instead of looping. */
const LASTING_MS = 1_000
/** Keeps the power of two finite. Any useful delay has reached its maximum long before. */
const MAX_DOUBLINGS = 20

/** Counts the consecutive connections that broke soon after they had opened, including this one. */
export function countBreaks(earlierBreaks: number, lastedMs: Millis): number {
  return lastedMs < LASTING_MS ? earlierBreaks + 1 : 1
}

/** The delay after a number of failures, from 1. It doubles each time, and `fraction`, in [0, 1), decides half of it. */
export function reconnectDelayMs(
  [firstMs, longestMs]: readonly [first: Millis, longest: Millis],
  failures: number,
  fraction: number,
): Millis {
  const backoffMs = Math.min(longestMs, firstMs * (1 << Math.min(MAX_DOUBLINGS, failures - 1)))
  return backoffMs * (0.5 + fraction / 2)
}
