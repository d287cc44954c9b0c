/** Records the servers of a user's scenario under `petrel up`, and recreates them for `petrel replay`. */
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { type Catalogue, findScenario } from '../../../runner/project/catalogue.ts'
import type { InputTap } from '../../../runtime/host/incarnation/input-tap.ts'
import { recordTo } from '../../../runtime/recording/record-to.ts'
import type { RecordedCode } from '../../../runtime/recording/replay/replay-node.ts'
import type { RecordedMachine } from '../../../runtime/recording/replay/replay-recording.ts'
import { folderFor } from '../../../systems/cluster/server-wishes.ts'
import { type ClusterFile, realTopology, settingsOf } from './cluster-file.ts'

/** What determines a server's machine, besides the scenario. */
type MachineParameters = Pick<ClusterFile, 'nodes' | 'bug'>

interface RecordedServer {
  readonly scenario: Scenario
  readonly cluster: MachineParameters
  readonly configPath: string
  readonly onProblem: (message: string) => void
}

export function recordServer(folder: string, { scenario, cluster, configPath, onProblem }: RecordedServer): InputTap {
  const { nodes, bug } = cluster
  return recordTo(folderFor(folder), {
    system: scenario.name,
    configuration: { scenarioCluster: { nodes, ...(bug !== undefined && { bug }) } },
    codeFile: configPath,
    onProblem,
  })
}

export function isOfScenarioCluster({ configuration }: RecordedMachine): boolean {
  return typeof configuration === 'object' && configuration !== null && 'scenarioCluster' in configuration
}

export function recordedClusterServer(catalogue: Catalogue, recorded: RecordedMachine): RecordedCode {
  const { self, system, configuration } = recorded
  const parameters = (configuration as unknown as { readonly scenarioCluster: MachineParameters }).scenarioCluster
  const scenario = findScenario(catalogue, system)
  const { protocol, nodes } = realTopology(scenario, settingsOf(scenario, parameters))
  const spec = nodes.find(({ id }) => id === self)
  if (spec === undefined)
    throw new UsageError('no-node', `${self} was recorded, but ${system} no longer has that node.`)
  return { machine: spec.machine, protocol }
}
