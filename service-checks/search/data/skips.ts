import { DAY_MS, HOUR_MS, MINUTE_MS } from './instants.ts'

/**
 * Each round first skips at least `minMs`, and on to a round time of day, at which most schedules are due. The first
 * outlasts a lease of 15 minutes, and together they exceed a day. Further rounds repeat the last.
 */
export const GAPS = [
  { minMs: 16 * MINUTE_MS, unitMs: 15 * MINUTE_MS },
  { minMs: HOUR_MS, unitMs: HOUR_MS },
  { minMs: 23 * HOUR_MS, unitMs: DAY_MS },
]
/** The rounds after which more than a day has passed. */
export const ROUNDS_FOR_A_DAY = GAPS.length
/** A day is an hour longer when the clocks change. */
export const MAX_SKIP_MS = DAY_MS + HOUR_MS
