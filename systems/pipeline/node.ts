import { UsageError } from '../../sim/validation/usage-error.ts'
import { messageBroker } from '../../nodes/broker/broker.ts'
import { PIPELINE_BROKER_OPTIONS, PIPELINE_NODE_PROTOCOL, PIPELINE_OPTIONS } from '../../nodes/deployments/pipeline.ts'
import { watched } from '../../nodes/monitor/health/watched.ts'
import { monitorProtocol } from '../../nodes/monitor/messages/protocol.ts'
import { monitor } from '../../nodes/monitor/monitor.ts'
import { pipelineGateway } from '../../nodes/pipeline/gateway/gateway.ts'
import { pipelineWorker } from '../../nodes/pipeline/worker/worker.ts'
import type { AnyMachine, NodeId } from '../../sim/machine/machine.ts'
import { rabbitMq } from '../../runtime/broker/rabbitmq.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { START_PERIOD_MS } from '../cluster/start-period.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { PeerService } from '../../runtime/host/services.ts'
import type { PipelineSystem } from './pipeline-system.ts'
import { scaledPipeline, stagesOf, workersOf } from '../../nodes/deployments/workers.ts'
import { crashGuard } from './crash-guard.ts'
import { pipelineHealth } from './health.ts'
import { heapLimitBytes } from './heap.ts'
import { checkScale } from './scale.ts'
import { defaultMonitorOptions } from '../../nodes/monitor/state/monitor.ts'
import type { WorkGuard } from '../../nodes/pipeline/worker/options.ts'
import type { WorkerState } from '../../nodes/pipeline/worker/state.ts'
import type { GatewayState } from '../../nodes/pipeline/gateway/state.ts'
import {
  BROKER,
  GATEWAY,
  isRabbitMq,
  monitorsOf,
  peersOf,
  type PipelineDeployment,
  pipelineNodes,
  readDeployment,
  supervisorOf,
  tlsOf,
  versionOf,
  clusterOf,
} from './deployment.ts'

/** Divides a client's share of the heap, because one session can fill several stages of a node at once. */
const HEAP_SHARES_PER_CLIENT = 4

/** Creates the RabbitMQ peer service for a URL. Throws a `UsageError` if that fails. */
export async function brokerAt(url: string): Promise<PeerService> {
  try {
    return await rabbitMq(url)
  } catch (error) {
    throw new UsageError('bad-broker', `${(error as Error).message}.`)
  }
}

/**
 * Builds the `hostMachine` options for a pipeline node.
 *
 * @param url the RabbitMQ URL, if the pipeline uses RabbitMQ
 */
export async function pipelineNode(
  system: PipelineSystem,
  layout: Layout,
  self: NodeId,
  url?: string,
): Promise<HostOptions> {
  const deployment = readDeployment(layout, system.name)
  if (deployment === undefined)
    throw new UsageError(
      'no-such-node',
      `${layout.directory} is not set up. Run petrel setup ${system.name} or petrel up ${system.name} first.`,
    )
  // The file may have been edited by hand.
  checkScale(system, deployment.scale ?? {})
  const nodes = pipelineNodes(deployment)
  if (!nodes.includes(self))
    throw new UsageError(
      'no-such-node',
      `There is no node ${self} in ${layout.directory}. Its nodes are ${nodes.join(', ')}.`,
    )
  const { broker } = deployment
  const common = {
    self,
    ...tlsOf(layout, deployment),
    peers: peersOf(deployment),
    answersPing: true,
    cluster: clusterOf(layout, deployment, self),
    dataDirectory: dataDirectoryOf(layout, self),
  }
  const monitors = monitorsOf(deployment)
  if (monitors.includes(self)) {
    const watchedNodes = nodes.map((node) => ({ node, supervisor: supervisorOf(deployment, node) }))
    return {
      ...common,
      machine: () =>
        monitor({ monitors, nodes: watchedNodes, ...monitorTimings(deployment), startPeriodMs: START_PERIOD_MS }),
      protocol: monitorProtocol,
    }
  }
  if (isRabbitMq(broker) && url === undefined)
    throw new UsageError(
      'no-broker',
      `${layout.directory} uses RabbitMQ. Set PETREL_BROKER_URL, or pass --broker-file.`,
    )
  const protocol = PIPELINE_NODE_PROTOCOL
  if (self === BROKER) return { ...common, protocol, machine: () => watched(messageBroker(PIPELINE_BROKER_OPTIONS)) }
  let state: GatewayState | WorkerState | undefined
  let crashes: ReturnType<typeof crashGuard> | undefined
  return {
    ...common,
    protocol,
    machine: () => {
      // Create the guard here, because the data directory is not locked until the machine starts.
      crashes = crashGuard(common.dataDirectory)
      const machine = machineOf(system, self, deployment, crashes.guard)
      return watched({ ...machine, start: (ctx) => (state = machine.start(ctx)) })
    },
    services: {
      health: { ...pipelineHealth(() => state), stop: async () => crashes?.close() },
      ...(isRabbitMq(broker) ? { [BROKER]: await brokerAt(url!) } : {}),
    },
  }
}

export function monitorTimings(deployment: PipelineDeployment): typeof defaultMonitorOptions {
  const defaults = defaultMonitorOptions
  const {
    checkIntervalMs = defaults.checkIntervalMs,
    pingTimeoutMs = defaults.pingTimeoutMs,
    leaderTimeoutMs = defaults.leaderTimeoutMs,
    maxFailedChecks = defaults.maxFailedAttempts,
  } = deployment
  const heartbeatMs = Math.min(defaults.heartbeatMs, leaderTimeoutMs / 5)
  return {
    ...defaults,
    checkIntervalMs,
    pingTimeoutMs,
    leaderTimeoutMs,
    heartbeatMs,
    maxFailedAttempts: maxFailedChecks,
  }
}

function machineOf(system: PipelineSystem, self: NodeId, deployment: PipelineDeployment, guard: WorkGuard): AnyMachine {
  const { broker, maxClients = PIPELINE_OPTIONS.mostSessions } = deployment
  const own = scaledPipeline(system, deployment)
  const pipeline = { ...own, name: isRabbitMq(broker) ? broker.queues : own.name, version: versionOf(deployment) }
  const options = {
    ...PIPELINE_OPTIONS,
    guard,
    maxStageBytes: heapLimitBytes() / (maxClients * HEAP_SHARES_PER_CLIENT),
  }
  if (self === GATEWAY) return pipelineGateway(pipeline, { ...options, mostSessions: maxClients })
  const { kind, instance } = workersOf(deployment).find(({ id }) => id === self)!
  return pipelineWorker(pipeline, { ...options, instance, stages: stagesOf(own, deployment.scale ?? {}, kind) })
}
