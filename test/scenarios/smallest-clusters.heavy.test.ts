import { expect, test } from 'vitest'
import { planRun, subjectOf } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import { chord } from '../../scenarios/chord.ts'
import { dhtKv } from '../../scenarios/dht-kv.ts'
import { distriSearch } from '../../scenarios/distrisearch.ts'

const SEEDS = Array.from({ length: 20 }, (_, place) => place + 1)

test.each([dhtKv, distriSearch])(
  '$name allows permanent node loss at its default size, but not with one or two nodes',
  (scenario) => {
    const maxLost = (nodes: number): number =>
      Math.max(...SEEDS.map((seed) => subjectOf(scenario, seed, { ...scenario.defaults, nodes }).menu.lostForGood!))
    expect([1, 2, scenario.defaults.nodes].map(maxLost)).toEqual([0, 0, 1])
  },
)

test('nodes can join a Chord ring that has a single member', () => {
  const results = SEEDS.map((seed) => executeRun(chord, planRun(chord, seed, { ...chord.defaults, nodes: 1 })))
  expect(results.some(({ sometimes }) => 'node joined' in sometimes)).toBe(true)
  expect(results.flatMap(({ violations }) => violations)).toEqual([])
})
