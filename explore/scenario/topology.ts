import type { Random } from '../../sim/machine/machine.ts'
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
  streamOf: typeof independentStream = independentStream,
): readonly PlannedOperation[] {
  const { firstOperation = 0 } = scenario
  const all: PlannedOperation[] = []
  for (let client = 0; client < settings.clients; client++) {
    const count = Math.floor((settings.operations + settings.clients - 1 - client) / settings.clients)
    const random: Random = streamOf(seed, 'client', client)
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
  timeoutFactor = 1,
): Topology {
  const topology = scenario.topology({ settings, operations, choose: chooserOf(seed), timeoutFactor })
  return atOnce(topology, `topology of ${scenario.name}`, 'scenarios')
}

/** Creates the run's `choose` function. Each choice depends only on the seed and its name. */
export function chooserOf(seed: number): ScenarioInput['choose'] {
  const key = seedKey(seed)
  return (name, options) => options[draw(mixText(key, name), 0) % options.length]!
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
} {
  const { nodes, faults, changeMembers } = topologyOf(scenario, seed, settings, [])
  return { nodes, menu: extended(scenario.faults, faults ?? {}), changeMembers }
}
