import type {
  FaultMenu,
  NodeSpec,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { maelstromClient } from '../../nodes/maelstrom/client.ts'
import { COORDINATOR, coordinator } from '../../nodes/maelstrom/coordinator.ts'
import type { Body } from '../../nodes/maelstrom/messages.ts'
import { maelstromServices } from '../../nodes/maelstrom/services/index.ts'
import type { AnyMachine, NodeId } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { MessageLimit } from './message-limit.ts'
import { scheduleOf } from './schedule.ts'
import { commonProperties, metricsOf } from './statistics.ts'
import { CALM_AT, maelstromPlan, nodeIds, timeLimitOf, timelineOf } from './timeline.ts'
import { type WorkloadName, workloads } from './workloads/index.ts'
import type { MaelstromSettings, Workload } from './workloads/workload.ts'
import { finalReadsSucceed } from './workloads/final-reads.ts'

export { COORDINATOR } from '../../nodes/maelstrom/coordinator.ts'
export { setUpError } from '../../nodes/maelstrom/schema.ts'
export type { WorkloadName } from './workloads/index.ts'
export type { MaelstromParameters, MaelstromSettings } from './workloads/workload.ts'

/** The configuration of a node that runs the program. */
export interface MaelstromNode {
  readonly id: NodeId
  /** All nodes that run the program, itself included. */
  readonly nodes: readonly NodeId[]
  /** The requests sent after `init` and before any client request. */
  readonly setUp: readonly Body[]
  readonly settings: Settings
  /** If true, each set-up response goes to the coordinator, which decides when the next request is due. */
  readonly isCoordinated?: boolean
  /** Called for each message that the program sends. */
  readonly onSend?: (dest: NodeId, type: string) => void
}

export interface MaelstromDefinition {
  readonly name: string
  readonly workload: WorkloadName
  readonly node: (node: MaelstromNode) => AnyMachine
  readonly defaults?: Partial<MaelstromSettings>
  readonly faults?: FaultMenu
}

const DURATION_MS = 30_000
const TIMEOUT_MS = 5000
const MAX_OPERATIONS = 1_000_000
/** The limit on extending a run. Every phase has its own timeout, so only a very slow final read gets near it. */
const MAX_RECOVERY_MS = 3_600_000

/**
 * As in Maelstrom, links between nodes can fail, clients and services are always reachable, and processes do not crash.
 * Other faults selected by the user affect only nodes and are never permanent.
 */
const FAULTS: FaultMenu = {
  quorumRole: 'server',
  kinds: ['partition', 'delay'],
  sparedRoles: ['client', 'service'],
  lostForGood: 0,
  cutsForGood: false,
}

/** The program chooses its message types and sizes, so the datagram size limit must not apply. */
const PROTOCOL: Protocol = { '*': { transport: 'datagram', sizeBytes: () => 200 } }

/** Builds the scenario for a Maelstrom workload, given a factory for its nodes. */
export function maelstromWith({ name, workload, node, defaults, faults }: MaelstromDefinition): Scenario {
  const chosen: Workload = workloads[workload]
  const settings = defaultsOf(workload, defaults ?? {})
  return {
    name,
    about: chosen.about,
    defaults: settings,
    network: { latencyMs: [1, 10], loss: 0, duplication: 0 },
    calmAt: CALM_AT,
    maxRecoveryMs: MAX_RECOVERY_MS,
    // Maelstrom does not require nodes to keep up with a rate. Each type of operation must succeed instead.
    evidence: settings.rate === undefined ? 0.5 : 0,
    faults: { ...FAULTS, ...faults },
    properties: (ofRun) => [
      ...chosen.properties(ofRun),
      ...(chosen.last === undefined ? [] : [finalReadsSucceed]),
      ...commonProperties(chosen, ofRun),
    ],
    metrics: (history, view, ofRun) => metricsOf(chosen, history, view, ofRun),
    workload: scheduleOf(chosen),
    adjustPlan: (plan, seed) => maelstromPlan(chosen, plan, seed),
    topology: (input) => topologyOf(chosen, node, input),
  }
}

function defaultsOf(workload: WorkloadName, given: Partial<MaelstromSettings>): MaelstromSettings {
  const { defaults, metrics }: Workload = workloads[workload]
  const { nodes = defaults.nodes, rate, timeLimitMs } = given
  if (metrics === undefined && (given.maxMedianLatencyMs ?? given.maxLatencyMs) !== undefined)
    throw new UsageError('bad-option', `${workload} has no stable latency to limit. Only broadcast and g-set do.`)
  const durationMs = timeLimitMs === undefined ? (given.durationMs ?? DURATION_MS) : timeLimitMs / CALM_AT
  const settings = { ...defaults, clients: nodes, ...given, durationMs }
  if (rate === undefined) return settings
  const operations = Math.ceil((rate * timeLimitOf(settings)) / 1000)
  if (operations <= MAX_OPERATIONS) return { ...settings, operations }
  throw new UsageError(
    'out-of-range',
    `This test has ${operations} operations, and the limit is ${MAX_OPERATIONS}. Lower the rate or the time limit.`,
  )
}

function topologyOf(
  workload: Workload,
  node: MaelstromDefinition['node'],
  { settings, operations }: ScenarioInput,
): Topology {
  const nodes = nodeIds(settings)
  const clients = Array.from({ length: settings.clients }, (_, client) => `c${client + 1}`)
  const setUp = workload.setUp?.(nodes, settings) ?? []
  const { workloadEndMs, stopAtMs, quietMs } = timelineOf(workload, settings)
  const queue = [...operations].sort((a, b) => a.atMs - b.atMs)
  const firstFinalId = operations.reduce((next, { id }) => Math.max(next, id + 1), 0)
  let serverMessages = 0
  const limit = new MessageLimit(settings)
  const onSend = (dest: NodeId, type: string): void => {
    if (dest.startsWith('n')) limit.count(type)
    // A request to a service also counts for its response.
    if (!dest.startsWith('c')) serverMessages += Object.hasOwn(maelstromServices, dest) ? 2 : 1
  }
  const clientOf = (client: number): AnyMachine => {
    const target = nodes[client % nodes.length]!
    const finalRead = workload.last && { id: firstFinalId + client, input: workload.last(target) }
    return maelstromClient({
      operations: queue.filter((operation) => operation.client === client),
      node: target,
      dialogue: workload.dialogue,
      timeoutMs: workload.timeoutMs?.(settings) ?? TIMEOUT_MS,
      coordination: { queue, stopAtMs, finalRead },
    })
  }
  const phases = { nodes, clients, setUp, workloadEndMs, quietMs: workload.last && quietMs }
  return {
    protocol: PROTOCOL,
    limitExceeded: (nowMs) => limit.exceeded(nowMs),
    nodes: [
      ...nodes.map((id): NodeSpec => ({
        id,
        role: 'server',
        machine: () => node({ id, nodes, setUp, settings, isCoordinated: true, onSend }),
      })),
      ...Object.entries(maelstromServices).map(([id, machine]): NodeSpec => ({ id, role: 'service', machine })),
      ...clients.map((id, client): NodeSpec => ({ id, role: 'client', machine: () => clientOf(client) })),
      {
        id: COORDINATOR,
        role: 'service',
        machine: () => coordinator({ ...phases, serverMessages: () => serverMessages }),
      },
    ],
  }
}
