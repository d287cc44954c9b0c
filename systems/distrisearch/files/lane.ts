import type { Millis } from '../../../sim/machine/machine.ts'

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
  private inFlight = 0
  private narrowedMs = 0
  private readonly waiting: (() => void)[] = []

  async pass<Answer>(request: () => Promise<Answer>): Promise<Answer> {
    while (this.inFlight >= Math.floor(this.width)) await new Promise<void>((resolve) => this.waiting.push(resolve))
    this.inFlight++
    const startedMs = performance.now()
    try {
      return await request()
    } finally {
      this.inFlight--
      this.adapt(startedMs)
      for (let free = Math.floor(this.width) - this.inFlight; free > 0; free--) this.waiting.shift()?.()
    }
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
