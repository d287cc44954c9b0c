import { expect, test } from 'vitest'
import { Occurrences } from '../../../sim/network/occurrences.ts'

test('counts occurrences of identical messages correctly in a long run', () => {
  // The small table fills quickly, so most keys end up in the overflow bit set.
  const occurrences = new Occurrences(2048)
  const counts = new Map<number, number>()
  for (let step = 0; step < 100_000; step++) {
    // Mostly new keys of either sign, with occasional repeats of recent and old keys.
    const key = (step % 7 === 0 ? step >> 5 : step) - 30_000
    const before = counts.get(key) ?? 0
    counts.set(key, before + 1)
    if (occurrences.next(key) !== before) expect.fail(`step ${step}: it was seen ${before} times`)
  }
  expect(Math.max(...counts.values())).toBeGreaterThan(2)
})
