import type { Scenario } from '../../explore/scenario/scenario.ts'
import { inspectProgram } from '../../nodejs/maelstrom/program-kind.ts'
import {
  type MaelstromSettings,
  typedScenario,
  typedScenarios,
  WORKLOADS,
} from '../../runner/project/typed-scenarios.ts'
import { type Catalogue, loadCatalogue } from '../../runner/project/catalogue.ts'
import { type TypedProgram, typedProgram } from '../../runner/project/typed-program.ts'
import { unknownName } from '../../runner/terminal/suggest.ts'
import { runChosen } from '../run/run.ts'
import type { MaelstromRunOptions } from './maelstrom-options.ts'

/** Sweeps a program under a Maelstrom workload, as `petrel run` does for a scenario. Returns the exit code. */
export async function maelstromCommand(
  workload: string,
  program: TypedProgram,
  options: MaelstromRunOptions,
): Promise<number> {
  const { config, nodes, topology, consistency } = options
  const { catalogue, scenario } = await openWorkload(workload, config, { ...program, nodes, topology, consistency })
  return runChosen(catalogue, [scenario], options)
}

/** Creates the scenario of a workload, and checks that its program can be simulated. */
export async function openWorkload(
  workload: string,
  config: string | undefined,
  settings: TypedProgram & { readonly [Name in keyof MaelstromSettings]?: MaelstromSettings[Name] | undefined },
): Promise<{ readonly catalogue: Catalogue; readonly scenario: Scenario }> {
  if (!WORKLOADS.includes(workload)) return unknownName('workload', workload, WORKLOADS)
  const names = [typedScenario(workload)]
  const given = Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined))
  const scenario = typedScenarios(names, given)[0]!
  inspectProgram(typedProgram(scenario.defaults)!)
  return { catalogue: { ...(await loadCatalogue(config, names)), scenarios: [scenario] }, scenario }
}
