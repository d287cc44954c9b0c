import * as fc from 'fast-check'
import seedrandom from 'seedrandom'
import { describe, expect, test } from 'vitest'
import type { Random } from '../../../sim/machine/machine.ts'
import { finish } from '../../../sim/random/mix.ts'
import { independentStream, nodeStream } from '../../../sim/random/random.ts'
import { Xor128 } from '../../../sim/random/xor128.ts'

const text = fc.string({ unit: 'binary' })
const numbersOf = (random: Random): number[] => Array.from({ length: 10 }, random.float)

test('the rewindable Xor128 generator matches seedrandom', async () => {
  await fc.assert(
    fc.property(text, (key) => {
      const [own, theirs] = [new Xor128(key), seedrandom.xor128(key)]
      for (let drawn = 0; drawn < 10; drawn++) expect(own.int32()).toBe(theirs.int32())
    }),
    { seed: 1 },
  )
})

test('an extra key is equivalent to a named substream', () => {
  expect(numbersOf(independentStream(7, 'client', 2))).toEqual(numbersOf(independentStream(7, 'client').named('2')))
  expect(numbersOf(independentStream(7, 'a', 'b'))).not.toEqual(numbersOf(independentStream(7, 'a/b')))
})

describe('coin flips from three streams', () => {
  const SEEDS = 4_000
  const NAMES = ['a', 'b', 'c']

  /** Counts each combination of results across all seeds, for the flip at index `coin`. */
  function outcomeCounts(streamsOf: (seed: number) => readonly Random[], coin: number): number[] {
    const counts = new Map<string, number>()
    for (let seed = 1; seed <= SEEDS; seed++) {
      const outcome = streamsOf(seed).map((random) => numbersOf(random)[coin]! < 0.5)
      counts.set(outcome.join(), (counts.get(outcome.join()) ?? 0) + 1)
    }
    return [...counts.values()]
  }

  test.each<[string, (seed: number) => readonly Random[]]>([
    ['of clients', (seed) => [0, 1, 2].map((client) => independentStream(seed, 'client', client))],
    ['of a plan', (seed) => ['network', 'members', 'outages'].map((part) => independentStream(seed, part))],
    ['within a node', (seed) => NAMES.map(nodeStream(seed, 'n1', finish(seed)).named)],
    ['of nodes', (seed) => [1, 2, 3].map((node) => nodeStream(seed, `n${node}`, finish(3 * seed + node)))],
    ['of consecutive seeds', (seed) => [0, 1, 2].map((more) => independentStream(3 * seed + more))],
  ])('%s give all eight combinations about equally often', (_, streamsOf) => {
    for (const coin of [0, 1, 9]) {
      const frequencies = outcomeCounts(streamsOf, coin)
      expect(frequencies).toHaveLength(8)
      // Five standard deviations.
      for (const count of frequencies) expect(Math.abs(count - SEEDS / 8)).toBeLessThan(105)
    }
  })
})
