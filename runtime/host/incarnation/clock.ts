import type { Millis } from '../../../sim/machine/machine.ts'

/** A node's clocks, sampled once per event. The monotonic clock starts at 0 and has microsecond resolution. */
export class HostClock {
  private readonly startedMs = performance.now()
  now: Millis = 0
  wallClock: Millis = Date.now()

  /** Call at the start of each event. */
  sample(): void {
    this.now = this.present()
    this.wallClock = Date.now()
  }

  /** Reads the monotonic clock without changing `now`. */
  present(): Millis {
    return Math.floor((performance.now() - this.startedMs) * 1000) / 1000
  }
}
