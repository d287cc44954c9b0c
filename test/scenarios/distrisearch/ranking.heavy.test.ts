import { expect, test } from 'vitest'
import { executeRun, planRun, type Scenario } from '../../../index.ts'
import { AS_DEPLOYED, searchTopology } from '../../../scenarios/distrisearch.ts'
import { distriSearchRanking } from '../../../scenarios/distrisearch-ranking.ts'
import { sized } from '../../support/extended.ts'

const SEEDS = Array.from({ length: sized(3, 100) }, (_, index) => index + 1)

test.each(SEEDS)('searches rank as one index after the faults of seed %i', (seed) => {
  const plan = planRun(distriSearchRanking, seed, distriSearchRanking.defaults)
  expect(executeRun(distriSearchRanking, plan)).toMatchObject({ verdict: 'ok' })
})

test('nodes that score with their own statistics violate the property', () => {
  const local: Scenario = { ...distriSearchRanking, topology: (input) => searchTopology(input, AS_DEPLOYED) }
  expect(executeRun(local, planRun(local, 1, local.defaults, { nemesis: [] }))).toMatchObject({
    violations: [{ property: 'a search ranks as one index of the readable files would' }],
  })
})
