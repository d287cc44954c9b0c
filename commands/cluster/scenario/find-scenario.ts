import { SYSTEM_NAMES } from '../../../systems/index.ts'
import { programsOf } from '../../../explore/plan/programs.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { loadCatalogue } from '../../../runner/project/catalogue.ts'
import { sendConsoleToStderr } from '../../../runner/terminal/output.ts'
import { unknownName } from '../../../runner/terminal/suggest.ts'
import { SEED } from './cluster-file.ts'
import { refuseAsyncNodes } from '../../../explore/scenario/async-nodes.ts'

/** Loads one of the user's scenarios, to run its machines on sockets. */
export async function findOwnScenario(name: string, config: string | undefined): Promise<Scenario> {
  return (await loadOwnScenario(name, config)).scenario
}

/** Like `findOwnScenario`, but also returns the file that defines the scenario. */
export async function loadOwnScenario(
  name: string,
  config: string | undefined,
): Promise<{ readonly scenario: Scenario; readonly configPath: string }> {
  sendConsoleToStderr()
  const { configPath, defaults } = await loadCatalogue(config, [name])
  const own = configPath === undefined ? [] : defaults
  const scenario =
    own.find((one) => one.name === name) ??
    unknownName('system', name, [...SYSTEM_NAMES, ...own.map((one) => one.name)])
  refuseAsyncNodes(scenario, 'sockets')
  if (scenario.scripted === true || programsOf(scenario, SEED, scenario.defaults).length > 0)
    throw new UsageError('not-machines', `${name} runs Node.js programs, not state machines. Start those with node.`)
  return { scenario, configPath: configPath! }
}
