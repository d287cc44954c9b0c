/** Finds how the system of a scenario is deployed. */
import { programsOf } from '../../explore/plan/programs.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { shippedScenarios } from '../project/shipped-scenarios.ts'
import { scenarioOfDriver } from './deployed-scenario.ts'
import type { Driver } from './site/driver.ts'

const BUNDLED: ReadonlyMap<string, () => Promise<Driver>> = new Map([
  ['raft-kv', async () => (await import('./bundled/raft-kv.ts')).raftKvDriver],
  ['dht-kv', async () => (await import('./bundled/dht-kv.ts')).dhtKvDriver],
  ['distrisearch', async () => (await import('./bundled/distrisearch/driver.ts')).distriSearchDriver],
  ['coffee-shop', async () => (await import('./bundled/pipeline.ts')).pipelineDriver('coffee-shop', '--transactions')],
  ['bike-rides', async () => (await import('./bundled/pipeline.ts')).pipelineDriver('bike-rides', '--trips')],
])

/** @param configPath the configuration that lists the scenario, if one does */
export async function deployedScenario(scenario: Scenario, configPath: string | undefined): Promise<Scenario> {
  const isBundled = scenario.definedIn === undefined && shippedScenarios.some(({ name }) => name === scenario.name)
  return scenarioOfDriver(scenario, await (isBundled ? bundledDriver(scenario) : ownDriver(scenario, configPath)))
}

function bundledDriver({ name }: Scenario): Promise<Driver> {
  const load = BUNDLED.get(name)
  if (load !== undefined) return load()
  const names = [...BUNDLED.keys()].join(', ')
  throw new UsageError('bad-option', `--deployed needs a system, and ${name} is only a scenario. Use one of: ${names}.`)
}

async function ownDriver(scenario: Scenario, configPath: string | undefined): Promise<Driver> {
  const { name, scripted, asyncNodes, defaults } = scenario
  if (scripted === true || asyncNodes !== undefined || programsOf(scenario, 1, defaults).length > 0)
    throw new UsageError(
      'bad-option',
      `--deployed applies to state machines. ${name} already runs its own code on simulated Node.js.`,
    )
  const { findSource } = await import('./own/system-source.ts')
  const { systemDriver } = await import('./own/system-driver.ts')
  return systemDriver(scenario, { source: await findSource(scenario, configPath) })
}
