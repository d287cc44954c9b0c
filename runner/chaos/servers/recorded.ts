import type { NodeId, PlainData } from '../../../sim/machine/machine.ts'
import { planDrawnRun } from '../../../explore/plan/drawn-plan.ts'
import type { RunPlan } from '../../../explore/result.ts'
import type { NodeSpec, Scenario } from '../../../explore/scenario/scenario.ts'
import { INGREDIENT_NAMES, STRATEGY_NAMES } from '../../../explore/strategies/names.ts'
import { configOf, findScenario, loadCatalogue, type Catalogue } from '../../project/catalogue.ts'
import type { InputTap } from '../../../runtime/host/incarnation/input-tap.ts'
import { recordTo } from '../../../runtime/recording/record-to.ts'
import type { RecordedCode } from '../../../runtime/recording/replay/replay-node.ts'
import type { RecordedMachine } from '../../../runtime/recording/replay/replay-recording.ts'
import type { ServerRequest } from './server-messages.ts'
import { machineOf, specsOf, type SystemRequest, systemUnderTest, type SystemUnderTest } from '../system-under-test.ts'

/** The parameters, besides the scenario, that determine a server's machine. */
type MachineParameters = Pick<ServerRequest, 'seed' | 'settings' | 'nemesis' | 'strategy' | 'upgraded'>

/** A chaos server to record, with a callback for recording errors. */
export interface RecordedServer {
  readonly scenario: Scenario
  readonly request: ServerRequest
  readonly config: string | undefined
  readonly onProblem: (sentence: string) => void
}

/** Creates a recorder that stores the server's scenario, so the recording can be replayed and branched. */
export async function recordServer(
  folder: string,
  { scenario, request, config, onProblem }: RecordedServer,
): Promise<InputTap> {
  const catalogue = await loadCatalogue(config)
  const { seed, settings, nemesis, strategy, upgraded } = request
  const parameters: MachineParameters = {
    seed,
    settings,
    strategy,
    upgraded,
    ...(nemesis === undefined ? {} : { nemesis }),
  }
  const codeFile = configOf(catalogue, scenario)
  return recordTo(folder, {
    system: scenario.name,
    configuration: { chaos: parameters as unknown as PlainData },
    ...(codeFile === undefined ? {} : { codeFile }),
    onProblem,
  })
}

export function isOfChaos({ configuration }: RecordedMachine): boolean {
  return typeof configuration === 'object' && configuration !== null && 'chaos' in configuration
}

/** Recreates a recorded server's machine and protocol. */
export function recordedServer(catalogue: Catalogue, { self, system, configuration }: RecordedMachine): RecordedCode {
  const parameters = (configuration as unknown as { readonly chaos: MachineParameters }).chaos
  const request = { ...parameters, scenario: findScenario(catalogue, system) }
  const tested = systemUnderTest(request, planOfRetiredStrategy(request))
  return { machine: machineOf(specOf(tested, self), parameters.upgraded), protocol: tested.protocol }
}

/**
 * A recording of 0.9 may name a strategy that users can no longer choose. Its plan says which servers were added. In
 * `petrel chaos`, `guided` drew the same servers as the default.
 */
function planOfRetiredStrategy({ strategy: name, nemesis, ...request }: SystemRequest): RunPlan | undefined {
  if (STRATEGY_NAMES.includes(name)) return undefined
  const strategy = INGREDIENT_NAMES.find((ingredient) => ingredient === (name as string)) ?? 'default'
  return planDrawnRun({ ...request, choice: { nemesis, strategy } })
}

function specOf(tested: SystemUnderTest, self: NodeId): NodeSpec {
  return specsOf(tested).find(({ id }) => id === self)!
}

/** The module that the machine depends on beside Petrel's own code. */
export function recordedConfig(catalogue: Catalogue, { system }: RecordedMachine): string | undefined {
  return configOf(catalogue, findScenario(catalogue, system))
}
