import { expect, test } from 'vitest'
import type { Bounds } from '../../../explore/exhaustive/bounds.ts'
import { exploreAll } from '../../../explore/exhaustive/search.ts'
import { independentStream } from '../../../sim/random/random.ts'
import { sized } from '../../support/extended.ts'
import { naiveSearch } from './naive/naive-search.ts'
import { randomModel, READS_PEER } from './naive/random-model.ts'

const MODELS = sized(60, 1_000)
const MIN_STATES = sized(150, 300)

test('verdicts, state counts and shortest paths equal those of a naive search', () => {
  const verdicts = new Set<boolean>()
  for (let seed = 1; seed <= MODELS; seed++) {
    const model = randomModel(independentStream(seed, 'model'))
    const naive = naiveSearch(model, MIN_STATES)
    verdicts.add(naive.isViolated)
    const reductions: Partial<Bounds>[] = [{}, { symmetry: true }]
    if (!model.system.properties.some(({ name }) => name === READS_PEER)) reductions.push({ partialOrder: true })
    for (const reduction of reductions) {
      const label = `seed ${seed} with ${JSON.stringify(reduction)}`
      const explore = (depth: number) => exploreAll(model.system, { ...model.bounds, ...reduction, depth })
      const { verdict, states } = explore(naive.depth)
      expect.soft([verdict, states], label).toEqual(['ok', reduction.symmetry ? naive.symmetryClasses : naive.states])
      if (!naive.isViolated) continue
      const deeper = explore(naive.depth + 2)
      expect.soft([deeper.verdict, deeper.path.length], label).toEqual(['violated', naive.depth + 1])
    }
  }
  expect(verdicts).toEqual(new Set([true, false]))
})
