import type {
  NodeSpec,
  PlannedOperation,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../explore/scenario/scenario.ts'
import type { BrokerConfiguration } from '../nodes/broker/broker.ts'
import { brokerBugs, messageBrokerWithBug } from '../nodes/broker/bugs/index.ts'
import { brokerClientBugs } from '../nodes/broker/bugs/client.ts'
import { brokerInvariants } from '../nodes/broker/checks/invariants.ts'
import { BROKER_ROLE, WORKER_ROLE } from '../nodes/broker/checks/looking.ts'
import { nothingLost, unroutableReturned } from '../nodes/broker/checks/outcomes.ts'
import { brokerMoments, brokerSightings } from '../nodes/broker/checks/sightings.ts'
import { brokerProtocol } from '../nodes/broker/protocol.ts'
import { producer, type PublishInput, type PublishOperation } from '../nodes/broker/trial/producer.ts'
import type { Route } from '../nodes/broker/trial/routes.ts'
import { worker } from '../nodes/broker/trial/worker.ts'
import { clientsServedIn } from '../nodes/clients-served.ts'
import type { Random } from '../sim/machine/machine.ts'
import { type BugOption, describeBugs, findBug } from '../nodes/planted-bug.ts'
import { reportedBrokerBugs } from './reported-bugs/broker.ts'
import { plantReportedBug } from './reported-bugs/reported-bug.ts'

const CALM_AT = 0.3
/** Publishing stops at this fraction of the run, so that the workers can drain the queues. */
const LAST_OPERATION_AT = 0.42
const BROKER = 'broker'
const WORKERS = ['w1', 'w2', 'w3']
/** Repeated entries are drawn more often. */
const ROUTES: readonly Route[] = ['task', 'task', 'task', 'event', 'note', 'narrow', 'fragile', 'nowhere']
const BATCHES = [1, 1, 4]
const BODIES = [1, 50, 400]

function workload(
  _client: number,
  count: number,
  random: Random,
  { durationMs }: Settings,
): readonly Omit<PlannedOperation, 'id' | 'client'>[] {
  const spacingMs = (durationMs * LAST_OPERATION_AT) / count
  return Array.from({ length: count }, (_, place) => {
    const input: PublishInput = {
      action: 'publish',
      route: random.pick(ROUTES),
      messages: random.pick(BATCHES),
      bytes: random.pick(BODIES),
    }
    return { atMs: Math.round(1_000 * spacingMs * (place + random.float())) / 1_000, input }
  })
}

function createServer(configuration: BrokerConfiguration & BugOption): ReturnType<typeof messageBrokerWithBug> {
  return plantReportedBug(messageBrokerWithBug(configuration), reportedBrokerBugs, configuration.bug)
}

function topology({ settings, operations, choose, timeoutFactor = 1 }: ScenarioInput): Topology {
  const options: BrokerConfiguration & BugOption = {
    segmentBytes: choose('segment', [3_000, 12_000, 1_000_000]),
    memoryBytes: choose('memory', [10_000, 30_000, 1_000_000]),
    flushMs: timeoutFactor * choose('flush after', [100, 400]),
    markAhead: choose('mark ahead', [1, 5, 1_000]),
    bug: settings.bug,
  }
  const timings = {
    heartbeatMs: timeoutFactor * choose('heartbeat', [200, 1_000]),
    backoffMs: [timeoutFactor * 10, timeoutFactor * 300] as const,
  }
  const workerOptions = {
    ...timings,
    prefetch: choose('prefetch', [3, 6, 20]),
    thinksMs: choose('thinks', [1, 12, 80]),
    createClient: findBug(brokerClientBugs, settings.bug)?.createClient,
  }
  return {
    protocol: brokerProtocol,
    nodes: [
      {
        id: BROKER,
        role: BROKER_ROLE,
        machine: () => createServer(options),
        upgraded: () => createServer({ ...options, segmentBytes: 2_000, memoryBytes: 20_000 }),
      },
      ...WORKERS.map((id): NodeSpec => ({ id, role: WORKER_ROLE, machine: () => worker(BROKER, workerOptions) })),
      ...Array.from({ length: settings.clients }, (_, place): NodeSpec => {
        const own = operations.filter(({ client }) => client === place) as unknown as readonly PublishOperation[]
        return { id: `c${place + 1}`, role: 'client', machine: () => producer(BROKER, own, timings) }
      }),
    ],
  }
}

/** A message broker between producers and workers, all of which crash. */
export const broker: Scenario = {
  name: 'broker',
  about: 'A message broker with RabbitMQ semantics that never loses a confirmed message',
  defaults: { nodes: 1, clients: 3, operations: 120, durationMs: 20_000 },
  network: { latencyMs: [1, 10], loss: 0.01, duplication: 0.01 },
  calmAt: CALM_AT,
  bugs: describeBugs([...brokerBugs, ...brokerClientBugs, ...reportedBrokerBugs]),
  workload,
  topology,
  faults: {
    quorumRole: BROKER_ROLE,
    // The single broker's disk is not replicated.
    lostForGood: 0,
    cutsForGood: false,
    without: ['spawn', 'members'],
    emptyDiskRoles: ['client'],
    oldDiskRoles: ['client'],
    rollbacks: true,
    moments: brokerMoments,
  },
  properties: ({ durationMs }) => [
    ...brokerInvariants,
    nothingLost,
    unroutableReturned,
    clientsServedIn({
      calmAtMs: durationMs * CALM_AT,
      settlesWithinMs: 1_500,
      answersWithinMs: 500,
      isAsked: () => true,
      word: 'operations',
    }),
    ...brokerSightings,
  ],
  evidence: 0.6,
  real: { looksInside: true },
}
