import { describe, expect, test } from 'vitest'
import { outsidePromises, planRun } from '../../index.ts'
import { simulate } from '../../runner/vitest/simulate.ts'
import { sized } from '../support/extended.ts'
import { sweep } from './support.ts'
import { RECOVERIES } from './systems/recoveries.mjs'

const FIRST_SEEDS = sized([1], [1, 1001, 2001])
/** The small size has every kind of run. With the later passes, the full size is over 1,000 runs. */
const FIRST_PASS_RUNS = sized(20, 450)

test('the default sweep of a page gives its retry a fault', async () => {
  const [, create] = RECOVERIES["a page's write arrives after its successor"]
  const scenario = create(false)
  await scenario.prepare()
  const seeds = Array.from({ length: scenario.asyncNodes.defaultRuns }, (_, index) => index + 1)
  const plans = await outsidePromises(() => seeds.map((seed) => planRun(scenario, seed, scenario.defaults)))
  const children = plans.filter(({ seed, luck }) => seed !== luck)
  expect(children.some(({ faults }) => faults.length > 1 && faults.at(-1).aim?.name === 'POST /set')).toBe(true)
})

describe.each(Object.entries(RECOVERIES))('%s', (_name, [property, create]) => {
  test.each(FIRST_SEEDS)('a default sweep from seed %i finds it', async (seed) => {
    const { failures } = await simulate(create(true), { seed }, 'test')
    expect(failures[0]?.violation.property).toBe(property)
  })

  test('its correct twin passes', async () => {
    const { verdict, failures } = await sweep(create(false), FIRST_PASS_RUNS)
    expect(failures.map(({ seed, violation }) => `${seed}: ${violation.summary}`)).toEqual([])
    expect(verdict).toBe('ok')
  })
})
