import type { Millis } from '../../sim/machine/machine.ts'

/**
 * The φ accrual failure detector (Hayashibara, Défago, Yared and Katayama, SRDS 2004). It gives a suspicion level
 * instead of a verdict: φ = 3 means that a live node is silent this long once in a thousand heartbeats. It learns each
 * node's distribution from the recent intervals between its heartbeats.
 */
export interface Arrivals {
  lastMs: Millis
  /** The recent intervals between heartbeats, oldest first. */
  readonly gapsMs: Millis[]
}

export interface Memory {
  /** The number of intervals in the sliding window. */
  readonly gaps: number
  /** A lower bound on the standard deviation. Without it, very regular heartbeats would make any delay suspicious. */
  readonly leastDeviationMs: Millis
}

/** Creates the initial estimate: a heartbeat every `everyMs` ± 25%. */
export function expectArrivals(nowMs: Millis, everyMs: Millis): Arrivals {
  return { lastMs: nowMs, gapsMs: [0.75 * everyMs, 1.25 * everyMs] }
}

/** Records a heartbeat. Pass false for `isUsual` after a suspicion, to keep that interval out of the statistics. */
export function noteArrival(arrivals: Arrivals, nowMs: Millis, { gaps }: Memory, isUsual: boolean): void {
  const { gapsMs, lastMs } = arrivals
  if (isUsual) gapsMs.push(nowMs - lastMs)
  if (gapsMs.length > gaps) gapsMs.shift()
  arrivals.lastMs = nowMs
}

/** Returns the length of silence at which φ reaches `threshold`. */
export function silenceMs(arrivals: Arrivals, threshold: number, memory: Memory): Millis {
  const { meanMs, deviationMs } = statistics(arrivals, memory)
  return meanMs + deviationMs * deviationsOf(threshold)
}

function statistics({ gapsMs }: Arrivals, { leastDeviationMs }: Memory): { meanMs: Millis; deviationMs: Millis } {
  const meanMs = gapsMs.reduce((sum, gapMs) => sum + gapMs, 0) / gapsMs.length
  const variance = gapsMs.reduce((sum, gapMs) => sum + (gapMs - meanMs) * (gapMs - meanMs), 0) / gapsMs.length
  return { meanMs, deviationMs: Math.max(leastDeviationMs, Math.sqrt(variance)) }
}

/**
 * Intervals are assumed to be normally distributed. For a silence y standard deviations above the mean, φ is
 * approximated by A + B·y + C·y², which is within 0.04 up to y = 6. The exact formula needs Math functions whose last
 * digit differs between platforms.
 */
const A = 0.301
const B = 0.2616
const C = 0.1982

function deviationsOf(threshold: number): number {
  return (Math.sqrt(B * B + 4 * C * Math.max(0, threshold - A)) - B) / (2 * C)
}
