import type { Millis } from '../../../sim/machine/machine.ts'
import { clockReadingMs } from '../../../sim/sockets/clock-reading.ts'

/** A larger gap to `Date.now()`, beyond its rounding, means that the system's clock has been set. */
const WALL_TOLERANCE_MS = 0.5

/** A node's clocks, sampled once per event. The monotonic clock starts at 0. Both count microseconds. */
export class HostClock {
  private readonly startedMs = performance.now()
  /** The wall clock at `performance.now() === 0`. `Date.now()` alone would give consecutive events the same time. */
  private originMs = performance.timeOrigin
  now: Millis = 0
  wallClock: Millis = this.wallClockAt(this.startedMs)

  /** Call at the start of each event. */
  sample(): void {
    const processMs = performance.now()
    this.now = clockReadingMs((processMs - this.startedMs) * 1000)
    this.wallClock = this.wallClockAt(processMs)
  }

  /** Reads the monotonic clock without changing `now`. */
  present(): Millis {
    return clockReadingMs((performance.now() - this.startedMs) * 1000)
  }

  private wallClockAt(processMs: Millis): Millis {
    const systemMs = Date.now()
    const isAhead = this.originMs + processMs > systemMs + 1 + WALL_TOLERANCE_MS
    const isBehind = (atMs: Millis): boolean => this.originMs + atMs < systemMs - WALL_TOLERANCE_MS
    // The process may have stalled between the two readings, so a third one confirms that the clock is behind.
    if (isAhead || (isBehind(processMs) && isBehind(performance.now()))) this.originMs = systemMs - performance.now()
    return clockReadingMs((this.originMs + processMs) * 1000)
  }
}
