import type { Scenario, ScenarioInput, Topology } from '../explore/scenario/scenario.ts'
import { checkpointBugs } from '../nodes/distrisearch/bugs/checkpoints.ts'
import { checkpointClient, type CheckpointOperation } from '../nodes/distrisearch/client/checkpoint-client.ts'
import { checkpointSightings } from '../nodes/distrisearch/properties/sightings.ts'
import { checkpointsAreCuts } from '../nodes/distrisearch/properties/sees-files.ts'
import { searchProtocolOf, searchScenario, searchTopology } from './distrisearch.ts'
import { describeBugs } from '../nodes/planted-bug.ts'

/** The client that takes checkpoints, while the others change files. */
const ADMINISTRATOR = 0
const CHECKPOINTS = 10
/** From three replicas on, a file's record has five copies, and almost any half of the nodes has the current one. */
const REPLICAS = [3, 3, 2, 1]
const SERVER_TIMEOUT_MS = 400
const TIME_TO_RETRY_MS = 2_000

/** The `distrisearch` scenario with concurrent checkpoints of all files. */
export const distriSearchCheckpoints: Scenario = {
  ...searchScenario,
  name: 'distrisearch-checkpoints',
  about: 'DistriSearch backups: checkpoints are consistent while files and membership change',
  defaults: { nodes: 9, clients: 4, operations: 120, durationMs: 15_000 },
  bugs: describeBugs(checkpointBugs),
  workload: (client, count, random, settings, choose) => {
    if (client !== ADMINISTRATOR) return searchScenario.workload(client, count, random, settings, choose)
    const spacingMs = settings.durationMs / CHECKPOINTS
    return Array.from({ length: Math.min(count, CHECKPOINTS) }, (_, place) => ({
      atMs: Math.round(spacingMs * (place + random.float())),
      input: { action: 'checkpoint', node: `n${random.integer(1, settings.nodes)}` },
    }))
  },
  topology: (input) =>
    withAdministrator(input, searchTopology(input, { replicas: input.choose('replicas', REPLICAS) })),
  // The administrator completes fewer operations than the other clients.
  evidence: 0.2,
  properties: (settings) => [...searchScenario.properties(settings), checkpointsAreCuts, ...checkpointSightings],
}

/** Replaces the first client with one that takes checkpoints. */
export function withAdministrator(input: ScenarioInput, topology: Topology): Topology {
  const { operations, settings, timeoutFactor = 1 } = input
  const administrator = `c${ADMINISTRATOR + 1}`
  const client = {
    servers: Array.from({ length: settings.nodes }, (_, place) => `n${place + 1}`),
    operations: operations.filter((operation) => operation.client === ADMINISTRATOR) as readonly object[],
    serverTimeoutMs: timeoutFactor * SERVER_TIMEOUT_MS,
    timeToRetryMs: timeoutFactor * TIME_TO_RETRY_MS,
  } as { readonly operations: readonly CheckpointOperation[] } & Parameters<typeof checkpointClient>[0]
  return {
    ...topology,
    // Markers need channels that keep their order.
    protocol: searchProtocolOf(input, 'stream'),
    nodes: topology.nodes.map((node) =>
      node.id === administrator ? { ...node, machine: () => checkpointClient(client) } : node,
    ),
  }
}
