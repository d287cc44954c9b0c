import type { Scenario } from '../../explore/scenario/scenario.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'

/** A run of the deployed program takes seconds. */
const DEPLOYED_RUNS = 100

/** The size of a sweep for which none is given, or undefined for the usual one. An explored page is walked through first. */
export async function findDefaultRuns(scenario: Scenario): Promise<number | undefined> {
  if (scenario.deployed !== undefined) return DEPLOYED_RUNS
  const { explorer, defaultRuns } = scenario.asyncNodes ?? {}
  if (explorer === undefined) return defaultRuns
  await scenario.prepare?.()
  return await outsidePromises(explorer.countRuns)
}
