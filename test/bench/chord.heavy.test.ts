import { expect, test } from 'vitest'
import { chordHops } from '../../bench/simulation/chord.ts'

test('a lookup takes about ½ log₂ N hops, and at most log₂ N at the 99th percentile', () => {
  for (const size of [8, 32, 128]) {
    const { mean, most99 } = chordHops(size, 400)
    expect(Math.abs(mean - Math.log2(size) / 2)).toBeLessThan(0.75)
    expect(most99).toBeLessThanOrEqual(Math.log2(size))
  }
})
