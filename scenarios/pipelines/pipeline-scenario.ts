import type {
  AdjustablePlan,
  NodeSpec,
  PlannedOperation,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../../explore/scenario/scenario.ts'
import { type BrokerConfiguration, messageBroker } from '../../nodes/broker/broker.ts'
import { BROKER, GATEWAY, PIPELINE_BROKER_OPTIONS, PIPELINE_OPTIONS } from '../../nodes/deployments/pipeline.ts'
import { definePipeline } from '../../nodes/deployments/pipeline-system.ts'
import { scaleTime } from '../../nodes/deployments/scale-time.ts'
import { PLAIN_WORKER, type Scale, stagesOf } from '../../nodes/deployments/workers.ts'
import { type PipelineBug, pipelineWorkerWithBug, pipelineGatewayWithBug } from '../../nodes/pipeline/bugs/index.ts'
import {
  allSent,
  gatewayLost,
  pipelineProperties,
  pipelineSightings,
  brokerLost,
} from '../../nodes/pipeline/checks/properties.ts'
import { pipelineClient } from '../../nodes/pipeline/client/client.ts'
import { isWorthRetrying, MAX_SESSIONS_PER_UPLOAD } from '../../nodes/pipeline/client/retries.ts'
import { batchesOf, type ClientTable, type Upload } from '../../nodes/pipeline/client/uploads.ts'
import type { Pipeline } from '../../nodes/pipeline/declaration/pipeline.ts'
import { pipelineProtocol } from '../../nodes/pipeline/gateway/protocol.ts'
import type { GatewayOptions } from '../../nodes/pipeline/gateway/state.ts'
import { answersRight } from '../../nodes/pipeline/trial/answers-right.ts'
import type { PlainComputation } from '../../nodes/pipeline/trial/plain-computation.ts'
import { listNodes, SystemNode } from '../../nodes/system/system-node.ts'
import type { NodeId, PlainData, Random } from '../../sim/machine/machine.ts'
import { describeBugs } from '../../nodes/planted-bug.ts'
import { planOf } from '../../nodes/pipeline/declaration/plan.ts'
import { type ConfiguredNode, hasDeployedSettings } from '../deployed.ts'
import { pipelineNodeWords } from '../summaries/pipeline.ts'
import { explainTrace } from './explain-trace.ts'
import { bounded } from '../../explore/scenario/bounded.ts'

/** The role of all stateful nodes. Their disks are not replicated, so none may be lost permanently. */
const SERVER = 'server'
/** The deployed self-checks then have the interval of the varied ones. */
const TIME_SCALE = 0.2

/** The rows of all sessions fit on a disk of this size, if the node compacts its journal in time. */
const SMALL_DISK_BYTES = [160 * 1024, 320 * 1024] as const
/** The broker gets a share of that, which the queues of a few sessions can fill. */
const BROKER_DISK_SHARE = 1 / 3

const DURATION_MS = 36_000
/** Recovery is long, because a session takes many seconds with 80 ms syncs and only five rows in memory. */
const CALM_AT = 9_000 / DURATION_MS
/** No session starts after this fraction of the run, so that all can finish. */
const LAST_OPERATION_AT = 6_900 / DURATION_MS

export interface Tuning {
  readonly pipeline: Partial<GatewayOptions>
  readonly broker: BrokerConfiguration
}

/** A pipeline, and what its clients send. */
export interface PipelineTrial<Input> extends Pick<Scenario, 'name' | 'about'> {
  readonly pipeline: (instances: number) => Pipeline
  readonly computation: () => PlainComputation
  /** Keep the input small, such as a seed and a size, because failure reports print it. */
  readonly drawInput: (random: Random) => Input
  readonly tablesOf: (input: Input) => readonly ClientTable[]
  readonly bugs: readonly PipelineBug[]
  /** Whether the gateway may lose its disk, which makes clients start over. */
  readonly losesGateway?: boolean
  /** True if the broker may lose its disk. Only then are self-checks on: their restarts would hide lost batches. */
  readonly losesBroker?: boolean
  /** Whether a second copy of a worker may be started, as if the first were wrongly considered dead. */
  readonly copiesWorkers?: boolean
  /** Whether `tune` makes sessions fail on purpose. Clients then upload again after any failure, as a user would. */
  readonly failsSessions?: boolean
  /** Overrides options of the workers and the gateway, and of the broker. */
  readonly tune?: (input: ScenarioInput) => Tuning
}

/** Concurrent clients while any node can crash. Each must get the same results as a single-process computation. */
export function pipelineScenario<Input extends { readonly [field: string]: PlainData }>(
  trial: PipelineTrial<Input>,
): Scenario {
  const { name, about, bugs, tablesOf, computation, losesGateway = false, copiesWorkers = false } = trial
  return {
    name,
    about,
    defaults: { nodes: 2, clients: 3, operations: 5, durationMs: DURATION_MS },
    network: { latencyMs: [1, 10], loss: 0.01, duplication: 0.01 },
    calmAt: CALM_AT,
    bugs: describeBugs(bugs),
    workload: (_client, count, random, settings) => workload(trial, count, random, settings),
    topology: (input) => (hasDeployedSettings(input) ? deployedTopology(trial, input) : variedTopology(trial, input)),
    adjustPlan: shrinkBrokerDisk,
    faults: {
      quorumRole: SERVER,
      lostForGood: 0,
      cutsForGood: false,
      without: copiesWorkers ? ['members'] : ['spawn', 'members'],
      emptyDiskRoles: ['client', ...(losesGateway ? [GATEWAY] : []), ...(trial.losesBroker === true ? [BROKER] : [])],
      oldDiskRoles: ['client'],
    },
    properties: () => [
      answersRight(tablesOf, computation),
      ...pipelineProperties,
      bounded(),
      ...pipelineSightings,
      ...(losesGateway ? [gatewayLost] : []),
      ...(trial.losesBroker === true ? [brokerLost] : []),
    ],
    evidence: 0.5,
    nodeWords: pipelineNodeWords,
    explainTrace: (trace, violation, view) => explainTrace(planOf(trial.pipeline(1)), trace, violation, view!),
    real: { looksInside: true, clientsFinish: allSent, operations: 60, broker: BROKER },
  }
}

/** The fault model gives one size to a role, and the broker shares its role with the other servers. */
function shrinkBrokerDisk(plan: AdjustablePlan): AdjustablePlan {
  const faults = plan.faults.map((fault) => {
    if (fault.kind !== 'small-disk' || fault.node !== BROKER) return fault
    return { ...fault, capacityBytes: Math.floor(BROKER_DISK_SHARE * fault.capacityBytes) }
  })
  return { ...plan, faults }
}

function workload<Input extends { readonly [field: string]: PlainData }>(
  { drawInput }: PipelineTrial<Input>,
  count: number,
  random: Random,
  { durationMs, isLong }: Settings,
): readonly Omit<PlannedOperation, 'id' | 'client'>[] {
  const spacingMs = (durationMs * (isLong === true ? 1 : LAST_OPERATION_AT)) / count
  return Array.from({ length: count }, (_, place) => {
    const input = { action: 'analyse', ...drawInput(random) }
    return { atMs: Math.round(1_000 * spacingMs * (place + random.float())) / 1_000, input }
  })
}

/** Even a long run does too little to reach the usual limits, at which files are compacted and sessions forgotten. */
function limitsOf({ isLong }: Settings): Tuning {
  return isLong === true
    ? { pipeline: { journalBytes: 32_768, maxEndedSessions: 100 }, broker: { segmentBytes: 16_384 } }
    : { pipeline: {}, broker: {} }
}

function deployedTopology<Input>(trial: PipelineTrial<Input>, input: ScenarioInput): Topology {
  const { settings, choose, timeoutFactor = 1 } = input
  const scaled = <Options extends object>(options: Options): Options => scaleTime(options, TIME_SCALE * timeoutFactor)
  const { bug } = settings
  const system = definePipeline(trial, {
    broker: (options) => messageBroker({ ...scaled(options), ...limitsOf(settings).broker }),
    gateway: (pipeline, options) =>
      pipelineGatewayWithBug(pipeline, { ...scaled(options), ...limitsOf(settings).pipeline, bug }),
    worker: (pipeline, options) =>
      pipelineWorkerWithBug(pipeline, { ...scaled(options), ...limitsOf(settings).pipeline, bug }),
  })
  const scale = chooseScale(trial.pipeline(1), choose)
  const hasPlainWorkers = stagesOf(trial.pipeline(1), scale, PLAIN_WORKER).length > 0
  const parameters = { workers: hasPlainWorkers ? settings.nodes : 0, scale }
  const faultRoles: Readonly<Record<NodeId, string>> = { [BROKER]: brokerRole(trial), [GATEWAY]: gatewayRole(trial) }
  const ids = Object.values(listNodes(system, parameters)).flat()
  const servers = ids.map((id): ConfiguredNode => ({
    id,
    role: faultRoles[id] ?? SERVER,
    options: scaled(id === BROKER ? PIPELINE_BROKER_OPTIONS : PIPELINE_OPTIONS),
    machine: () => new SystemNode(system, { parameters }, id).machine(),
  }))
  return {
    protocol: system.protocol!,
    deployment: { tls: choose('tls', [false, true]) },
    nodes: [...servers, ...clientsOf(trial, input)],
    faults: { without: ['spawn', 'members'], diskBytes: { [SERVER]: SMALL_DISK_BYTES } },
  }
}

/** No dedicated workers, some for one stage or one kind beside the plain ones, or one kind for each stage. */
function chooseScale({ stages }: Pipeline, choose: ScenarioInput['choose']): Scale {
  const stage = choose('scaled stage', Object.keys(stages))
  return choose<Scale>('scale', [{}, { [stage]: 2 }, { aggregate: 2 }, { filter: 2, join: 1, aggregate: 1 }])
}

function brokerRole({ losesBroker }: Pick<PipelineTrial<never>, 'losesBroker'>): string {
  return losesBroker === true ? BROKER : SERVER
}

function gatewayRole({ losesGateway }: Pick<PipelineTrial<never>, 'losesGateway'>): string {
  return losesGateway === true ? GATEWAY : SERVER
}

function clientsOf<Input>(trial: PipelineTrial<Input>, input: ScenarioInput): readonly NodeSpec[] {
  const { settings, operations, choose, timeoutFactor = 1 } = input
  // A further attempt that the real client would not make could hide a failed session.
  const patience =
    trial.failsSessions === true ? { attempts: 1_000 } : { attempts: MAX_SESSIONS_PER_UPLOAD, retries: isWorthRetrying }
  const options = { gateway: GATEWAY, window: 4, askEveryMs: timeoutFactor * 150, ...patience }
  const rowsPerBatch = choose('rows of a client', [8, 40])
  return Array.from({ length: settings.clients }, (_, place): NodeSpec => {
    const own = operations.filter(({ client }) => client === place)
    const uploads = own.map((operation): Upload => {
      const batches = batchesOf(trial.tablesOf(operation.input as Input), rowsPerBatch)
      return { id: operation.id, atMs: operation.atMs, input: operation.input, batches }
    })
    return { id: `c${place + 1}`, role: 'client', peers: [GATEWAY], machine: () => pipelineClient(uploads, options) }
  })
}

function variedTopology<Input>(trial: PipelineTrial<Input>, input: ScenarioInput): Topology {
  const { settings, choose, timeoutFactor = 1 } = input
  // Each instance needs a worker.
  const pipeline = trial.pipeline(Math.min(settings.nodes, choose('instances', [1, 2])))
  const tuning = trial.tune?.(input)
  const options = {
    broker: BROKER,
    prefetch: choose('prefetch', [4, 16]),
    rowsPerBatch: choose('rows of a batch', [8, 1_000]),
    rowsInMemory: choose('rows in memory', [5, 50_000]),
    journalBytes: choose('journal', [3_000, 1_000_000]),
    heartbeatMs: timeoutFactor * choose('heartbeat', [300, 1_000]),
    backoffMs: [timeoutFactor * 10, timeoutFactor * 300],
    // Repeated worker crashes redeliver valid batches, which must not hit the limit.
    deliveryLimit: 1_000,
    selfChecks: trial.losesBroker === true,
    bug: settings.bug,
    ...limitsOf(settings).pipeline,
    ...tuning?.pipeline,
  } as const
  const gatewayOptions = {
    ...options,
    // Fewer than there are clients, so that some must wait.
    mostSessions: Math.max(2, Math.ceil(settings.clients / 3)),
    resumeWithinMs: timeoutFactor * choose('resume within', [500, 3_000]),
    probeMs: timeoutFactor * 1_000,
    partLength: choose('part', [400, 1_000_000]),
  }
  // These machine objects are stateless, so each can serve all incarnations of its node.
  const gateway = pipelineGatewayWithBug(pipeline, gatewayOptions)
  const workerOf = (place: number): NodeSpec => {
    const worker = pipelineWorkerWithBug(pipeline, { ...options, instance: place % settings.nodes })
    return { id: `w${place + 1}`, role: SERVER, machine: () => worker }
  }
  // A duplicate worker aborts the active sessions, so most runs have none.
  const copies = trial.copiesWorkers === true && choose('copies of workers', [true, false, false, false])
  return {
    protocol: pipelineProtocol,
    nodes: [
      {
        id: BROKER,
        role: brokerRole(trial),
        machine: () => messageBroker({ ...limitsOf(settings).broker, ...tuning?.broker }),
      },
      { id: GATEWAY, role: gatewayRole(trial), machine: () => gateway },
      ...Array.from({ length: settings.nodes }, (_, place) => workerOf(place)),
      ...clientsOf(trial, input),
    ],
    spawn: (index) => workerOf(settings.nodes + index),
    faults: copies ? {} : { without: ['spawn', 'members'] },
  }
}
