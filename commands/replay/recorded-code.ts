import { SystemNode } from '../../nodes/system/system-node.ts'
import type { NodePlan } from '../../nodes/system/system.ts'
import { isOfChaos, recordedConfig, recordedServer } from '../../runner/chaos/servers/recorded.ts'
import { loadCatalogue } from '../../runner/project/catalogue.ts'
import { loadUserModule } from '../../runner/project/load-user-code.ts'
import { readRecording } from '../../runtime/recording/read-recording.ts'
import type { RecordedMachine, ReplayRecordingOptions } from '../../runtime/recording/replay/replay-recording.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { DeployedSystem } from '../../systems/cluster/system/system.ts'
import { systemOf } from '../../systems/index.ts'
import type { RecordedCode } from '../../runtime/recording/replay/replay-node.ts'

type Machines = Pick<ReplayRecordingOptions, 'codeOf' | 'codeFile'>

interface Sources {
  /** The module that creates the machines of a user's own launcher. */
  readonly machines?: string | undefined
  readonly config?: string | undefined
}

/** Recreates the machines of a recording, and names the user's file for the code hash. */
export async function recordedMachines(directory: string, { machines, config }: Sources): Promise<Machines> {
  if (machines !== undefined) return { codeOf: await loadCodeOf(machines), codeFile: machines }
  const heads = readRecording(directory).map(({ segments }) => segments[0]!.head)
  const catalogue = heads.some(isOfChaos) ? await loadCatalogue(config) : undefined
  const systems = new Map<string, DeployedSystem>()
  for (const head of heads)
    if (!isOfChaos(head) && !systems.has(head.system)) systems.set(head.system, await loadSystem(head, config))
  return {
    codeOf: (recorded) =>
      isOfChaos(recorded)
        ? recordedServer(catalogue!, recorded)
        : codeOfSystem(systems.get(recorded.system)!, recorded),
    codeFile: (recorded) =>
      isOfChaos(recorded) ? recordedConfig(catalogue!, recorded) : systems.get(recorded.system)!.source?.file,
  }
}

export function codeOfSystem({ definition }: DeployedSystem, recorded: RecordedMachine): RecordedCode {
  const node = new SystemNode(definition, planOf(recorded), recorded.self)
  return { machine: () => node.machine(), protocol: node.protocol, role: node.roleName }
}

async function loadCodeOf(file: string): Promise<Machines['codeOf']> {
  const { exported } = await loadUserModule(file)
  if (typeof exported === 'function') return exported as Machines['codeOf']
  throw new UsageError(
    'no-machines',
    `${file} must have a default export of the form ({ self, system, configuration }) => ({ machine, protocol }) that creates the recorded machines.`,
  )
}

async function loadSystem(
  { self, system: name }: RecordedMachine,
  config: string | undefined,
): Promise<DeployedSystem> {
  try {
    return await (await systemOf(name, config)).withBugs()
  } catch (error) {
    if (!(error instanceof UsageError) || error.code !== 'unknown-system') throw error
    throw new UsageError(
      'unknown-system',
      `${self} was recorded with the system "${name}", which is not bundled. Pass its configuration with --config FILE, or the module that creates its machine with --machines FILE.`,
    )
  }
}

/** Releases up to 0.9 recorded a scenario's cluster with its size and its bug alone. */
function planOf({ configuration }: RecordedMachine): NodePlan {
  const { scenarioCluster: old } = configuration as { readonly scenarioCluster?: { nodes: number; bug?: string } }
  return old === undefined ? (configuration as unknown as NodePlan) : { parameters: { nodes: old.nodes }, bug: old.bug }
}
