/** Decides whether a series of measurements, evenly spread over a run, shows growth. */

/** The lowest and the highest measurement in a quarter of the run. */
export interface Range {
  readonly low: number
  readonly high: number
}

export type Quarters = readonly [Range, Range, Range, Range]

/** The smallest rise within a quarter that counts: an amount, and a share of the earlier size. */
export interface Tolerance {
  readonly amount: number
  readonly share: number
}

/** A rise that falls below this share of the one before it is levelling off. A logarithm does, and a square root does not. */
const KEPT_PACE = 0.6

export function quartersOf(series: Float64Array): Quarters {
  const length = series.length / 4
  const rangeOf = (quarter: number): Range => {
    const values = series.subarray(quarter * length, (quarter + 1) * length)
    return { low: Math.min(...values), high: Math.max(...values) }
  }
  return [rangeOf(0), rangeOf(1), rangeOf(2), rangeOf(3)]
}

/**
 * Whether the whole last quarter lies above the whole second one. The first quarter is left for warming up. Noise and a
 * saw-tooth come back down, so they do not rise in this sense.
 */
export function hasRisen([, second, , fourth]: Quarters, { amount, share }: Tolerance): boolean {
  return fourth.low - second.high >= Math.max(amount, share * second.high)
}

/** Whether it has risen in every quarter, and is not levelling off. A single step is no growth. */
export function keepsGrowing(quarters: Quarters, tolerance: Tolerance): boolean {
  const [, second, third, fourth] = quarters
  const earlierRise = third.low - second.low
  const laterRise = fourth.low - third.low
  const risesToTheEnd = fourth.high - third.high >= tolerance.amount
  const keepsPace = earlierRise >= tolerance.amount && laterRise >= KEPT_PACE * earlierRise
  return hasRisen(quarters, tolerance) && keepsPace && risesToTheEnd
}
