import type { Millis } from '../../../sim/machine/machine.ts'
import { type RateLimit, takeToken, type TokenBucket } from './token-bucket.ts'

const MINUTE_MS = 60_000

/** In-memory token buckets, one per client. */
export class RateLimiter {
  private readonly buckets = new Map<string, TokenBucket>()
  private readonly now: () => Millis

  constructor(now: () => Millis = () => performance.now()) {
    this.now = now
  }

  /** The number of clients seen in the last minute. */
  get size(): number {
    return this.buckets.size
  }

  /** Takes a token and returns 0, or returns how long to wait for one. */
  take(name: string, limit: RateLimit): Millis {
    const nowMs = this.now()
    const { bucket, waitMs } = takeToken(this.buckets.get(name), limit, nowMs)
    // Reinsert to keep the map ordered by last use.
    this.buckets.delete(name)
    this.buckets.set(name, bucket)
    this.forgetBefore(nowMs - MINUTE_MS)
    return waitMs
  }

  /** A bucket that has been idle for a minute is full, so it can be dropped. */
  private forgetBefore(atMs: Millis): void {
    for (const [name, bucket] of this.buckets) {
      if (bucket.atMs > atMs) return
      this.buckets.delete(name)
    }
  }
}
