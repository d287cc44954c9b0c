import { UsageError } from '../../sim/validation/usage-error.ts'
import { loadCatalogue, type Catalogue } from '../../runner/project/catalogue.ts'
import { isOfChaos, recordedConfig, recordedServer } from '../../runner/chaos/servers/recorded.ts'
import { loadUserModule } from '../../runner/project/load-user-code.ts'
import { loadSystems } from '../../systems/index.ts'
import type { DeployedSystem } from '../../systems/cluster/system/system.ts'
import type { RecordedCode } from '../../runtime/recording/replay/replay-node.ts'
import type { RecordedMachine, ReplayRecordingOptions } from '../../runtime/recording/replay/replay-recording.ts'
import { isOfScenarioCluster, recordedClusterServer } from '../cluster/scenario/recorded.ts'

/** Recreates the machines of a recording from the user's module, or from the bundled systems. */
export async function recordedCode(file: string | undefined): Promise<(recorded: RecordedMachine) => RecordedCode> {
  if (file === undefined) {
    const systems = await Promise.all((await loadSystems()).map((system) => system.withBugs()))
    return (recorded) => shippedCode(systems, recorded)
  }
  const { exported } = await loadUserModule(file)
  if (typeof exported === 'function') return exported as (recorded: RecordedMachine) => RecordedCode
  throw new UsageError(
    'no-machines',
    `${file} must have a default export of the form ({ self, system, configuration }) => ({ machine, protocol }) that creates the recorded machines.`,
  )
}

/** Like `recordedCode`, but also handles recordings of scenarios, and returns the user's file for the code hash. */
export async function recordedMachines(
  file: string | undefined,
  config: string | undefined,
): Promise<Pick<ReplayRecordingOptions, 'codeOf' | 'codeFile'>> {
  const codeOf = await recordedCode(file)
  if (file !== undefined) return { codeOf, codeFile: file }
  // A configuration error matters only if the recording needs a scenario.
  const loaded = await loadCatalogue(config).catch((error: Error) => error)
  const catalogue = (): Catalogue => {
    if (loaded instanceof Error) throw loaded
    return loaded
  }
  return {
    codeOf: (recorded) => {
      if (isOfChaos(recorded)) return recordedServer(catalogue(), recorded)
      return isOfScenarioCluster(recorded) ? recordedClusterServer(catalogue(), recorded) : codeOf(recorded)
    },
    codeFile: (recorded) =>
      isOfChaos(recorded) || isOfScenarioCluster(recorded) ? recordedConfig(catalogue(), recorded) : undefined,
  }
}

function shippedCode(
  systems: readonly DeployedSystem[],
  { self, system: name, configuration }: RecordedMachine,
): RecordedCode {
  const system = systems.find((each) => each.name === name)
  if (system === undefined)
    throw new UsageError(
      'unknown-system',
      `${self} was recorded with the system "${name}", which is not bundled. Pass the module that creates its machine with --machines FILE.`,
    )
  // The recorded configuration has whichever further fields its system uses.
  const made = configuration as unknown as { readonly parameters: unknown }
  return { machine: () => system.server({ self, ...made }), protocol: system.protocol }
}
