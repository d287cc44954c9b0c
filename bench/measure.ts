import type { Figure } from '../reports/documents/json.ts'

const ROUNDS = 5

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  return sorted[sorted.length >> 1]!
}

/** Runs `work` and divides the amount that it returns by the elapsed seconds. */
export function rate(work: () => number): number
export function rate(work: () => Promise<number>): Promise<number>
export function rate(work: () => number | Promise<number>): number | Promise<number> {
  const startedMs = performance.now()
  const perSecond = (amount: number): number => amount / ((performance.now() - startedMs) / 1000)
  const amount = work()
  return typeof amount === 'number' ? perSecond(amount) : amount.then(perSecond)
}

/**
 * Compares the simulator with a baseline loop and reports medians. Their rounds alternate, so that host load affects
 * both equally. The first round of each is a warm-up.
 */
export function against(
  name: string,
  unit: string,
  simulated: () => number,
  bare: () => number,
  rounds = ROUNDS,
): readonly Figure[] {
  rate(bare)
  rate(simulated)
  const pairs = Array.from({ length: rounds }, () => ({ bare: rate(bare), simulated: rate(simulated) }))
  const value = median(pairs.map((pair) => pair.simulated))
  const ratio = median(pairs.map((pair) => pair.simulated / pair.bare))
  return [
    { name, value, unit, ratio },
    { name: `${name}/bare`, value: ratio, unit: 'ratio' },
  ]
}
