/** Finds a user's system by its name, or by that of one of its scenarios. */
import { resolve } from 'node:path'
import { programsOf } from '../../explore/plan/programs.ts'
import { refuseAsyncNodes } from '../../explore/scenario/async-nodes.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { isSystem, type System } from '../../nodes/system/system.ts'
import { loadCatalogue } from '../../runner/project/catalogue.ts'
import { findConfig } from '../../runner/project/find-config.ts'
import { loadUserModule } from '../../runner/project/load-user-code.ts'
import { sendConsoleToStderr } from '../../runner/terminal/output.ts'
import { unknownName } from '../../runner/terminal/suggest.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { panelsOfGauges } from '../fixed/panels.ts'
import { deployReplicated } from '../replicated/deploy.ts'
import { OwnMembership } from './membership.ts'
import { SEED } from './real-topology.ts'
import { deployScenario } from './scenario-system.ts'

interface Found {
  readonly definition: System | undefined
  /** The scenarios of the system, beginning with the one that was named. */
  readonly scenarios: readonly Scenario[]
}

/** @param bundledNames for the message if there is no such system */
export async function loadOwnSystem(
  name: string,
  configOption: string | undefined,
  bundledNames: readonly string[],
): Promise<DeployedSystem> {
  sendConsoleToStderr()
  const configPath = resolve(configOption ?? findConfig(process.cwd()) ?? unknownName('system', name, bundledNames))
  const { definition, scenarios } = await findIn(configPath, name, bundledNames)
  const source = { file: await findSmallestModule(definition, configPath), configPath, configOption }
  const system = {
    ...(definition === undefined ? deployScenario(scenarios[0]!) : deploy(definition, scenarios[0])),
    source,
  }
  const bugs = scenarios
    .flatMap(({ bugs: planted = [], controls = [] }) => [...planted, ...controls])
    .map(({ id }) => id)
  const withBugs = async (): Promise<DeployedSystem> => ({ ...system, bugs, withBugs })
  return { ...system, withBugs }
}

async function findIn(configPath: string, name: string, bundledNames: readonly string[]): Promise<Found> {
  const { exported, namespace } = await loadUserModule(configPath)
  const systems = Object.values(namespace).filter(isSystem)
  const hasScenarios = ['scenarios', 'topology'].some((field) => field in Object(exported))
  const hasOnlySystems = systems.length > 0 && !hasScenarios
  const own = hasOnlySystems ? [] : (await loadCatalogue(configPath, [name])).defaults
  const named = own.find((scenario) => scenario.name === name)
  if (named !== undefined && named.definition === undefined)
    return { definition: undefined, scenarios: [refuseOtherKinds(named)] }
  const all = [...systems, ...own.flatMap(({ definition }) => definition ?? [])]
  const names = new Set([...bundledNames, ...[...own, ...all].map((one) => one.name)])
  const definition =
    named?.definition ?? all.find((one) => one.name === name) ?? unknownName('system', name, [...names])
  if (bundledNames.includes(definition.name))
    throw new UsageError('bad-system', `${definition.name} is the name of a bundled system. Rename yours.`)
  const others = own.filter((scenario) => scenario !== named && scenario.definition?.name === definition.name)
  return { definition, scenarios: named === undefined ? others : [named, ...others] }
}

function refuseOtherKinds(scenario: Scenario): Scenario {
  refuseAsyncNodes(scenario, 'sockets')
  if (scenario.scripted !== true && programsOf(scenario, SEED, scenario.defaults).length === 0) return scenario
  throw new UsageError(
    'not-machines',
    `${scenario.name} runs Node.js programs, not state machines. Start those with node.`,
  )
}

async function findSmallestModule(definition: System | undefined, configPath: string): Promise<string> {
  if (definition?.definedIn === undefined || definition.definedIn === configPath) return configPath
  const { namespace, exported } = await loadUserModule(definition.definedIn)
  const isExported = [exported, ...Object.values(namespace)].includes(definition)
  return isExported ? definition.definedIn : configPath
}

function deploy(definition: System, scenario: Scenario | undefined): Omit<DeployedSystem, 'withBugs'> {
  return (
    deployReplicated(definition) ?? {
      name: definition.name,
      definition,
      membership: new OwnMembership(scenario),
      defaultClients: 0,
      headline: () => undefined,
      panels: panelsOfGauges(definition),
    }
  )
}
