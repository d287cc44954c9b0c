import { expect, test } from 'vitest'
import { exploreAll } from '../../../explore/exhaustive/search.ts'
import { smallSystem } from '../../../explore/exhaustive/small-scenario.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { NETWORK } from '../../../explore/scenario/define-scenario.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { independentStream } from '../../../sim/random/random.ts'
import { sized } from '../../support/extended.ts'
import { APPEND, GET, mirror } from '../deviations/systems/mirror.ts'
import { randomModel } from './naive/random-model.ts'

const MODELS = sized(200, 3_000)

test('the simulator follows every counterexample to the same violation', () => {
  const kinds = new Set<string>()
  for (let seed = 1; seed <= MODELS; seed++) {
    const { system, bounds } = randomModel(independentStream(seed, 'model'))
    const scenario: Scenario = {
      name: 'random',
      about: 'A random model',
      defaults: { nodes: 3, clients: 0, operations: 0, durationMs: 1 },
      network: NETWORK,
      calmAt: 0.5,
      evidence: 0,
      faults: {},
      real: { socketRules: false },
      workload: () => [],
      topology: () => system,
      properties: () => system.properties,
    }
    const { violation, path, plan } = exploreAll(smallSystem(scenario, scenario.defaults), {
      ...bounds,
      maxStates: 1_000,
    })
    if (violation === undefined) continue
    for (const { kind } of path) kinds.add(kind)
    const replayed = plan === undefined ? [] : executeRun(scenario, plan).violations.map(({ property }) => property)
    expect.soft(replayed, `seed ${seed}`).toContain(violation.property)
  }
  expect([...kinds]).toEqual(expect.arrayContaining(['deliver', 'timeout', 'synced', 'restart', 'kill']))
})

test('after a fix, the path either passes or is known to have missed steps', () => {
  const scenario = mirror()
  const find = (bug: string) => {
    const system = smallSystem(scenario, { ...scenario.defaults, bug }, 1, [APPEND, GET])
    return exploreAll(system, { timeouts: 1, powerLosses: 1 }).plan!
  }
  const fixed = (bug: string) => executeRun(scenario, { ...find(bug), settings: scenario.defaults })
  expect(fixed('ack-before-sync')).toMatchObject({ verdict: 'ok', missedFaults: 0 })
  expect(fixed('local-reads')).toMatchObject({ verdict: 'ok', missedFaults: 1 })
})
