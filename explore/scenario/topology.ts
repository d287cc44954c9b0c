import type { Random } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { extended } from '../../sim/machine/records.ts'
import { draw, mixText, seedKey } from '../../sim/random/mix.ts'
import { atOnce } from '../../sim/machine/promise.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { FaultMenu, NodeSpec, PlannedOperation, Scenario, ScenarioInput, Settings, Topology } from './scenario.ts'

/** Generates the workload of a run. */
export function planOperations(
  scenario: Scenario,
  seed: number,
  settings: Settings,
  choose: ScenarioInput['choose'] = chooserOf(seed),
): readonly PlannedOperation[] {
  const { firstOperation = 0 } = scenario
  const all: PlannedOperation[] = []
  for (let client = 0; client < settings.clients; client++) {
    const count = Math.floor((settings.operations + settings.clients - 1 - client) / settings.clients)
    const random: Random = independentStream(seed, 'client', client)
    const workload = atOnce(
      scenario.workload(client, count, random, settings, choose),
      `workload of ${scenario.name}`,
      'scenarios',
    )
    for (const [index, operation] of workload.entries()) {
      all.push({
        id: firstOperation + client + settings.clients * index,
        client,
        atMs: operation.atMs,
        input: atOnce(operation.input, `the operation generator of ${scenario.name}`, 'scenarios'),
      })
    }
  }
  return all
}

/** The nodes of a plan, as the scenario builds them. `timeoutFactor` as in {@link ScenarioInput}. */
export function topologyOf(
  scenario: Scenario,
  seed: number,
  settings: Settings,
  operations: readonly PlannedOperation[],
  timeoutFactor = settings.timeoutFactor ?? 1,
): Topology {
  const topology = scenario.topology({ settings, operations, choose: chooserOf(seed), timeoutFactor })
  return atOnce(topology, `topology of ${scenario.name}`, 'scenarios')
}

/** Creates the run's `choose` function. Each choice depends only on the seed and its name. */
export function chooserOf(seed: number): ScenarioInput['choose'] {
  const key = seedKey(seed)
  return (name, options) => options[draw(mixText(key, name), 0) % options.length]!
}

/** Programs bring their own sockets and declare no messages. A catch-all protocol is not meant for the runtime. */
export function followsSocketRules({ real }: Scenario, protocol: Protocol): boolean {
  return real?.socketRules !== false && Object.keys(protocol).length > 0 && !('*' in protocol)
}

/** The nodes and the effective fault model of a run. */
export function subjectOf(
  scenario: Scenario,
  seed: number,
  settings: Settings,
): {
  readonly nodes: readonly NodeSpec[]
  readonly menu: FaultMenu
  readonly changeMembers: Topology['changeMembers']
  readonly deploysDatagrams: boolean
} {
  const { nodes, faults, changeMembers, protocol, deployment } = topologyOf(scenario, seed, settings, [])
  const hasDatagrams = Object.values(protocol).some(({ transport }) => transport === 'datagram')
  const deploysDatagrams = followsSocketRules(scenario, protocol) && deployment?.tls !== true && hasDatagrams
  const overridden = extended(scenario.faults, faults ?? {})
  const excluded = [...(scenario.faults.without ?? []), ...(faults?.without ?? [])]
  const menu = faults?.without === undefined ? overridden : { ...overridden, without: excluded }
  return { nodes, menu, changeMembers, deploysDatagrams }
}
