import type { Millis } from '../../../sim/machine/machine.ts'
import { Queue } from '../../cluster/queue.ts'

/** Slower responses indicate overloaded nodes. */
const TARGET_LATENCY_MS: Millis = 600
const INITIAL_WIDTH = 16
const MIN_WIDTH = 2
const MAX_WIDTH = 64

/**
 * An adaptive concurrency limit with additive increase and multiplicative decrease, as in TCP (Congestion Avoidance and
 * Control, Jacobson, SIGCOMM '88). Excess requests would only queue elsewhere, where they would time out, be resent,
 * and delay searches.
 */
export class Lane {
  private width = INITIAL_WIDTH
  private narrowedMs = 0
  private readonly queue = new Queue(() => Math.floor(this.width))

  /** Throws `Dropped` if the signal aborts while the request waits. */
  pass<Answer>(request: () => Promise<Answer>, signal?: AbortSignal): Promise<Answer> {
    return this.queue.run(() => {
      const startedMs = performance.now()
      return request().finally(() => this.adapt(startedMs))
    }, signal)
  }

  private adapt(startedMs: number): void {
    const nowMs = performance.now()
    if (nowMs - startedMs <= TARGET_LATENCY_MS) this.width = Math.min(MAX_WIDTH, this.width + 1 / this.width)
    else if (startedMs > this.narrowedMs) {
      // Decrease once per window: requests that were already in flight signal the same congestion.
      this.width = Math.max(MIN_WIDTH, this.width * 0.7)
      this.narrowedMs = nowMs
    }
  }
}
