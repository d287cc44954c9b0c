import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type Arrivals, expectArrivals, noteArrival, silenceMs } from '../../../nodes/phi-accrual/phi-accrual.ts'

const MEMORY = { gaps: 20, leastDeviationMs: 5 }
const gaps = fc.array(fc.integer({ min: 1, max: 500 }), { minLength: 1, maxLength: 60 })

function heardAfter(gapsMs: readonly number[], memory = MEMORY): Arrivals {
  const arrivals = expectArrivals(0, 100)
  let nowMs = 0
  for (const gapMs of gapsMs) noteArrival(arrivals, (nowMs += gapMs), memory, true)
  return arrivals
}

describe('the φ accrual failure detector', () => {
  test('times out a live node with probability 10^-φ', () => {
    // Gaps of 90 and 110 ms have a standard deviation of 10. The probabilities are normal distribution tails.
    const arrivals = heardAfter(Array.from({ length: 20 }, (_, place) => (place % 2 === 0 ? 90 : 110)))
    for (const [deviations, chance] of [
      [1, 0.158655],
      [2, 0.02275],
      [3, 0.0013499],
      [5, 2.8665e-7],
      [8, 6.221e-16],
    ] as const) {
      expect(Math.abs(silenceMs(arrivals, -Math.log10(chance), MEMORY) - 100 - 10 * deviations)).toBeLessThan(1)
    }
  })

  test('waits longer for a higher φ, and never less than the mean gap', async () => {
    await fc.assert(
      fc.property(gaps, fc.double({ min: 0, max: 16, noNaN: true }), (all, threshold) => {
        const arrivals = heardAfter(all)
        const waitMs = silenceMs(arrivals, threshold, MEMORY)
        expect(waitMs).toBeGreaterThanOrEqual(silenceMs(arrivals, 0, MEMORY))
        expect(silenceMs(arrivals, threshold + 1, MEMORY)).toBeGreaterThan(waitMs)
      }),
    )
  })

  test('waits longer for a node whose heartbeats come less regularly', () => {
    const regular = heardAfter(Array.from({ length: 20 }, () => 100))
    const irregular = heardAfter(Array.from({ length: 20 }, (_, place) => (place % 2 === 0 ? 40 : 160)))
    expect(silenceMs(regular, 8, MEMORY)).toBeCloseTo(128, 0)
    expect(silenceMs(irregular, 8, MEMORY)).toBeCloseTo(437, -1)
  })

  test('uses a minimum deviation, so that a perfectly regular node survives a small delay', () => {
    const regular = Array.from({ length: 20 }, () => 100)
    const waitMs = (leastDeviationMs: number): number => {
      const memory = { ...MEMORY, leastDeviationMs }
      return silenceMs(heardAfter(regular, memory), 8, memory)
    }
    expect(waitMs(5)).toBeGreaterThan(125)
    expect(waitMs(1e-3)).toBeLessThan(100.01)
  })

  test('forgets old gaps and ignores gaps during which the node was suspected', () => {
    const arrivals = heardAfter([5_000, ...Array.from({ length: 20 }, () => 100)])
    expect(silenceMs(arrivals, 8, MEMORY)).toBeLessThan(150)
    noteArrival(arrivals, arrivals.lastMs + 60_000, MEMORY, false)
    expect(silenceMs(arrivals, 8, MEMORY)).toBeLessThan(150)
  })
})
