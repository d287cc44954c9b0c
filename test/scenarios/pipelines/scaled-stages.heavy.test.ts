import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { bikeRidesPipeline } from '../../../nodes/bike-rides/pipeline.ts'
import { coffeeShopPipeline } from '../../../nodes/coffee-shop/pipeline.ts'
import { bikeRides } from '../../../scenarios/pipelines/bike-rides.ts'
import { coffeeShop } from '../../../scenarios/pipelines/coffee-shop.ts'
import { sized } from '../../support/extended.ts'

test.each([
  ['coffee-shop', coffeeShop, coffeeShopPipeline()],
  ['bike-rides', bikeRides, bikeRidesPipeline()],
])('%s has exact results when every stage has two workers of its own', (_, plain, { stages }) => {
  const scale = Object.fromEntries(Object.keys(stages).map((stage) => [stage, 2]))
  const chosen: Record<string, unknown> = { settings: 'deployed', scale }
  const scenario: Scenario = {
    ...plain,
    topology: (input) =>
      plain.topology({ ...input, choose: (name, options) => (chosen[name] as never) ?? input.choose(name, options) }),
  }
  for (let seed = 1; seed <= sized(1, 10); seed++) {
    const plan = planRun(scenario, seed, scenario.defaults, { strategy: 'mixed' })
    const { nodes } = scenario.topology({
      settings: plan.settings,
      operations: [],
      choose: (_name, options) => options[0]!,
    })
    expect(nodes.filter(({ id }) => /^(?!client).*-2$/.test(id))).toHaveLength(Object.keys(stages).length)
    expect(executeRun(scenario, plan)).toMatchObject({ verdict: 'ok', violations: [] })
  }
})
