import { dirname } from 'node:path'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { findConfig } from '../project/find-config.ts'
import { loadUserCode } from '../project/load-user-code.ts'

/** The scenario that runs the deployed program of this one. Its commands use the configuration nearest to the test. */
export async function deployedInTest(scenario: Scenario, testFile: string): Promise<Scenario> {
  const { deployedScenario } = await import('../deployed/deploy.ts')
  return deployedScenario(scenario, await findConfigThatLists(scenario, testFile))
}

async function findConfigThatLists({ name }: Scenario, testFile: string): Promise<string | undefined> {
  const nearest = findConfig(dirname(testFile))
  if (nearest === undefined) return undefined
  const { config, path } = await loadUserCode(nearest)
  return config.scenarios.some((listed) => listed.name === name) ? path : undefined
}
