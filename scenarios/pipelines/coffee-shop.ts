import type { Scenario } from '../../explore/scenario/scenario.ts'
import { coffeeShopPipeline } from '../../nodes/coffee-shop/pipeline.ts'
import { Tally } from '../../nodes/coffee-shop/tally.ts'
import { madeTables } from '../../nodes/coffee-shop/trial/made-tables.ts'
import { pipelineBugs } from '../../nodes/pipeline/bugs/index.ts'
import { independentStream } from '../../sim/random/random.ts'
import { pipelineScenario, type PipelineTrial } from './pipeline-scenario.ts'

type Sales = Readonly<Parameters<typeof madeTables>[0] & { seed: number }>

const MONTHS = ['2023-12', '2024-06', '2024-07', '2025-12', '2026-01']

export const coffeeShopTrial: Omit<PipelineTrial<Sales>, 'name' | 'about' | 'bugs'> = {
  pipeline: (instances) => coffeeShopPipeline({ instances }),
  computation: () => new Tally(),
  drawInput: (random) => {
    const first = random.integer(0, MONTHS.length - 1)
    return {
      seed: random.integer(0, 0xffffffff),
      months: MONTHS.slice(first, first + 2),
      transactions: random.pick([0, 4, 15]),
      users: random.pick([1, 9, 60]),
      cataloguesLast: random.chance(0.5),
    }
  },
  tablesOf: ({ seed, ...sales }) => madeTables(sales, (name) => independentStream(seed, name)),
}

/** The coffee shop's pipeline. */
export const coffeeShop: Scenario = pipelineScenario({
  ...coffeeShopTrial,
  name: 'coffee-shop',
  about: 'A data pipeline that counts each row exactly once, whichever node crashes',
  bugs: pipelineBugs,
  copiesWorkers: true,
})

/** The same pipeline with its self-checks on. */
export const pipelineRecovery: Scenario = pipelineScenario({
  ...coffeeShopTrial,
  name: 'pipeline-recovery',
  about: 'The coffee-shop pipeline restarts its sessions when the broker loses its disk',
  bugs: [],
  losesBroker: true,
})
