import { UsageError } from '../../sim/validation/usage-error.ts'
import { PIPELINE_OPTIONS } from '../../nodes/deployments/pipeline.ts'
import { definePipeline, type PipelineParameters } from '../../nodes/deployments/pipeline-system.ts'
import { monitorProtocol } from '../../nodes/monitor/messages/protocol.ts'
import { monitor } from '../../nodes/monitor/monitor.ts'
import { pipelineGateway } from '../../nodes/pipeline/gateway/gateway.ts'
import { pipelineWorker } from '../../nodes/pipeline/worker/worker.ts'
import { SystemNode } from '../../nodes/system/system-node.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { rabbitMq } from '../../runtime/broker/rabbitmq.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { START_PERIOD_MS } from '../cluster/start-period.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import { passiveService, type PeerService, type ServiceHost } from '../../runtime/host/services.ts'
import type { PipelineSystem } from './pipeline-system.ts'
import { type NodeCode, nodeCodeOf } from '../cluster/node-code.ts'
import { crashGuard } from './crash-guard.ts'
import { heapLimitBytes } from './heap.ts'
import { checkScale } from './scale.ts'
import { defaultMonitorOptions } from '../../nodes/monitor/state/monitor.ts'
import {
  BROKER,
  isRabbitMq,
  monitorsOf,
  peersOf,
  type PipelineDeployment,
  pipelineNodes,
  readDeployment,
  supervisorOf,
  tlsOf,
  parametersOf,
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
  const { services, ...code } = memberCode(system, parametersOf(deployment), self, common.dataDirectory)
  return {
    ...common,
    ...code,
    services: { ...services, ...(isRabbitMq(broker) && { [BROKER]: await brokerAt(url!) }) },
  }
}

/** The broker, the gateway or a worker, with what only a process has: a crash guard, a heap limit and `/healthz`. */
function memberCode(
  system: PipelineSystem,
  parameters: PipelineParameters,
  self: NodeId,
  dataDirectory: string,
): NodeCode {
  const { maxClients = PIPELINE_OPTIONS.mostSessions } = parameters
  const maxStageBytes = heapLimitBytes() / (maxClients * HEAP_SHARES_PER_CLIENT)
  let crashes: ReturnType<typeof crashGuard> | undefined
  // This runs when the machine is created, because the data directory is not locked before.
  const guarded = <Options>(options: Options): Options => {
    crashes = crashGuard(dataDirectory)
    return { ...options, guard: crashes.guard, maxStageBytes }
  }
  const definition = definePipeline(system, {
    gateway: (pipeline, options) => pipelineGateway(pipeline, guarded(options)),
    worker: (pipeline, options) => pipelineWorker(pipeline, guarded(options)),
  })
  const member = new SystemNode(definition, { parameters }, self)
  const code = nodeCodeOf(definition, member)
  let host: ServiceHost | undefined
  const health: PeerService = {
    ...passiveService,
    attach: (attached) => {
      host = attached
    },
    // A node without its broker can do nothing, so it is not merely unready.
    problem: () => member.role.whyNotReady?.(host?.state(), parameters),
    stop: async () => crashes?.close(),
  }
  return { ...code, services: { ...code.services, health } }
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
