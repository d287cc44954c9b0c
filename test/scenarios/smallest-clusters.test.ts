import { expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import { chord } from '../../scenarios/chord.ts'
import { dhtKv } from '../../scenarios/dht-kv.ts'
import { distriSearch } from '../../scenarios/distrisearch.ts'

/** Seeds that would take a node for good, or add one to a ring whose only member keeps no successor. */
test.each([
  { scenario: dhtKv, nodes: 1, seed: 0x4 },
  { scenario: dhtKv, nodes: 2, seed: 0x1e },
  { scenario: distriSearch, nodes: 2, seed: 0x1 },
  { scenario: chord, nodes: 1, seed: 0x3 },
])('$scenario.name asks no more of $nodes nodes than they can do', ({ scenario, nodes, seed }) => {
  const { violations } = executeRun(scenario, planRun(scenario, seed, { ...scenario.defaults, nodes }))
  expect(violations).toEqual([])
})
