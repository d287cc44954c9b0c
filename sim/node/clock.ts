import type { Millis } from '../machine/machine.ts'
import { clockReadingMs } from '../sockets/clock-reading.ts'

/** The moment every simulated wall clock begins at: 2023-11-14T22:13:20Z, in milliseconds since the epoch. */
export const EPOCH_MS = 1_700_000_000_000

/**
 * The clocks of one node: a monotonic one that may run fast or slow, and a wall clock that may also be off or jump.
 * Local time is kept in whole microseconds.
 */
export class Clock {
  private rate: number
  private anchorWorldUs = 0
  private anchorLocalUs = 0
  private bootLocalUs = 0
  private wallOffsetUs: number

  /** Assigned here rather than at their declarations, where V8 would deoptimize at the first clock fault. */
  constructor() {
    this.rate = 1
    this.wallOffsetUs = 0
  }

  private localUs(worldUs: number): number {
    return this.rate === 1
      ? this.anchorLocalUs + (worldUs - this.anchorWorldUs)
      : this.anchorLocalUs + Math.floor((worldUs - this.anchorWorldUs) * this.rate)
  }

  /** A new incarnation: its monotonic clock begins at 0. */
  boot(worldUs: number): void {
    this.bootLocalUs = this.localUs(worldUs)
  }

  /** Sets both clocks for a process that resumes from saved state. */
  goOn(worldUs: number, monotonicMs: Millis, wallMs: Millis): void {
    this.bootLocalUs = this.localUs(worldUs) - Math.round(monotonicMs * 1000)
    this.wallOffsetUs += Math.round((wallMs - this.wallMs(worldUs)) * 1000)
  }

  monotonicMs(worldUs: number): number {
    return clockReadingMs(this.localUs(worldUs) - this.bootLocalUs)
  }

  wallMs(worldUs: number): number {
    return EPOCH_MS + clockReadingMs(this.localUs(worldUs) + this.wallOffsetUs)
  }

  /** Converts a local duration to global time at the current rate, rounding up so that no timer fires early. */
  worldDurationUs(localUs: number): number {
    return this.rate === 1 ? localUs : Math.ceil(localUs / this.rate)
  }

  setRate(rate: number, worldUs: number): void {
    this.anchorLocalUs = this.localUs(worldUs)
    this.anchorWorldUs = worldUs
    this.rate = rate
  }

  shiftWall(byUs: number): void {
    this.wallOffsetUs += byUs
  }
}
