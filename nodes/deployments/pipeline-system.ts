/** The definition of a deployed pipeline, from which its processes and its deployed runs are built. */
import { z } from 'zod'
import type { AnyMachine, NodeId } from '../../sim/machine/machine.ts'
import { messageBroker } from '../broker/broker.ts'
import type { BrokerOptions } from '../broker/state/handling.ts'
import { watched } from '../monitor/health/watched.ts'
import type { Pipeline } from '../pipeline/declaration/pipeline.ts'
import type { GatewayOptions, GatewayState } from '../pipeline/gateway/state.ts'
import type { WorkerOptions, WorkerState } from '../pipeline/worker/state.ts'
import { defineSystem } from '../system/define-system.ts'
import type { Gauge, Roles, System } from '../system/system.ts'
import { BROKER, GATEWAY, PIPELINE_BROKER_OPTIONS, PIPELINE_NODE_PROTOCOL, PIPELINE_OPTIONS } from './pipeline.ts'
import { MAX_WORKERS, type ScalablePipeline, scaledPipeline, stagesOf, workersOf } from './workers.ts'

export const pipelineParameters = z.strictObject({
  /** Large stages are partitioned across the workers, so this cannot change once there is data. */
  workers: z.int().min(0).max(MAX_WORKERS),
  /** The number of dedicated workers for a kind of stage or for one stage. `workers` share the other stages. */
  scale: z.record(z.string(), z.int().min(1).max(MAX_WORKERS)).optional(),
  maxClients: z.int().min(1).optional(),
  /** Selects RabbitMQ instead of the built-in broker, and is the prefix of the queue names there. */
  queues: z.string().optional(),
  /** Replaces the pipeline's own version. */
  version: z.string().optional(),
})

export type PipelineParameters = z.output<typeof pipelineParameters>

/** Creates the machines. A process adds its crash guard to the options, and a run shortens the times and plants bugs. */
export interface PipelineMachines {
  readonly gateway: (pipeline: Pipeline, options: GatewayOptions) => AnyMachine
  readonly worker: (pipeline: Pipeline, options: WorkerOptions) => AnyMachine
  readonly broker?: (options: BrokerOptions) => AnyMachine
}

export function definePipeline(
  source: ScalablePipeline & { readonly name: string },
  machines: PipelineMachines,
): System<PipelineParameters> {
  return defineSystem({
    name: source.name,
    protocol: PIPELINE_NODE_PROTOCOL,
    parameters: pipelineParameters,
    roles: (parameters) => rolesFor(source, machines, parameters),
  })
}

function rolesFor(
  source: ScalablePipeline,
  { gateway, worker, broker = messageBroker }: PipelineMachines,
  parameters: PipelineParameters,
): Roles<PipelineParameters> {
  const { scale = {}, maxClients = PIPELINE_OPTIONS.mostSessions, queues, version } = parameters
  const workers = workersOf(parameters)
  const buildPipeline = (): Pipeline => {
    const own = scaledPipeline(source, parameters)
    return { ...own, name: queues ?? own.name, ...(version !== undefined && { version }) }
  }
  const createWorker = (self: NodeId): AnyMachine => {
    const { kind, instance } = workers.find(({ id }) => id === self)!
    const pipeline = buildPipeline()
    return worker(pipeline, { ...PIPELINE_OPTIONS, instance, stages: stagesOf(pipeline, scale, kind) })
  }
  return {
    broker: {
      count: queues === undefined ? 1 : 0,
      nameOf: () => BROKER,
      machine: () => watched(broker(PIPELINE_BROKER_OPTIONS)),
    },
    gateway: {
      count: 1,
      nameOf: () => GATEWAY,
      machine: () => watched(gateway(buildPipeline(), { ...PIPELINE_OPTIONS, mostSessions: maxClients })),
      whyNotReady: findBrokerProblem,
      gauges: GATEWAY_GAUGES,
    },
    worker: {
      count: workers.length,
      nameOf: (index) => workers[index]!.id,
      machine: ({ id }) => watched(createWorker(id)),
      whyNotReady: findBrokerProblem,
    },
  }
}

/** @param state undefined until the machine has started */
export function findBrokerProblem(state: GatewayState | WorkerState | undefined): string | undefined {
  const broker = state?.broker
  if (broker?.status !== 'open') return 'not connected to the broker'
  return broker.outbox.isBlocked ? 'the broker is blocking publishers' : undefined
}

const GATEWAY_GAUGES: Readonly<Record<string, Gauge>> = {
  petrel_pipeline_sessions: { help: 'Active sessions', read: ({ keeper }: GatewayState) => keeper.sessions.size },
  petrel_pipeline_queue_messages: {
    help: 'Messages waiting for a consumer',
    label: 'queue',
    read: ({ probes }: GatewayState) => new Map(probes.queues.map(({ queue, messages }) => [queue, messages])),
  },
}
