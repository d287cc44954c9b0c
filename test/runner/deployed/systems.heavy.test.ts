import { describe, expect, test } from 'vitest'
import { jobQueueScenario } from '../../../examples/job-queue/scenario.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { shippedScenarios } from '../../../runner/project/shipped-scenarios.ts'
import { simulate, simulationTest } from '../../../runner/vitest/index.ts'
import { SYSTEM_NAMES } from '../../../systems/index.ts'
import { echo } from '../vitest/echo.ts'
import { listUnusedKinds } from '../../../explore/sweep/doubts.ts'
import { deployedScenario } from '../../../runner/deployed/deploy.ts'

const load = (name: string) => shippedScenarios.find((scenario) => scenario.name === name)!.load()
const systems = [...(await Promise.all(SYSTEM_NAMES.map(load))), jobQueueScenario as unknown as Scenario]

// `.ci/extended deployed` makes the long sweeps.
describe('the deployed program passes ten runs', () => {
  for (const scenario of systems)
    simulationTest(scenario.name, scenario, { deployed: true, runs: 10, timeoutMs: 1_800_000 })
})

test('kinds of fault that a short sweep has not drawn leave no doubt, unless they were asked for', async () => {
  const scenario = await deployedScenario(await load('raft-kv'), undefined)
  const passes = [{ runs: 20, faults: { kill: 1 }, neverSeen: [] }] as never
  const doubts = (nemesis?: ['pause']) => JSON.stringify(listUnusedKinds(scenario, nemesis, passes))
  expect([doubts(), doubts(['pause'])]).toEqual(['[]', expect.stringContaining('never took effect')])
})

test('a scenario that is no system is refused', async () => {
  await expect(simulate(await load('raft-kv-http'), { deployed: true })).rejects.toThrow('--deployed needs a system')
})

test('a scenario that the petrel command cannot load is refused', async () => {
  await expect(simulate(echo(), { deployed: true })).rejects.toThrow('List the scenario in petrel.config.ts')
})
