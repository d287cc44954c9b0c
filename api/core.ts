/** The exports of `petrel`, except those for labs. The loader of labs offers these to the code that it loads. */

export * from './simulator.ts'
export * from './nodejs.ts'

// The bundled components.
export { messageBrokerWithBug as messageBroker } from '../nodes/broker/bugs/index.ts'
export type { BrokerConfigurationWithBug as BrokerConfiguration } from '../nodes/broker/bugs/index.ts'
export { brokerClient } from '../nodes/broker/client/client.ts'
export type {
  BrokerClient,
  BrokerClientOptions,
  BrokerClientState,
  BrokerClientTimer,
  BrokerEvent,
  Delivery,
} from '../nodes/broker/client/client.ts'
export { brokerProtocol } from '../nodes/broker/protocol.ts'
export type { BrokerMessage } from '../nodes/broker/messages.ts'
export type { BrokerTopology, Queue } from '../nodes/broker/topology.ts'
export { monitorWithBug as monitor } from '../nodes/monitor/bugs/index.ts'
export type { MonitorConfigurationWithBug as MonitorConfiguration } from '../nodes/monitor/bugs/index.ts'
export { healthPart, healthProtocol } from '../nodes/monitor/health/health.ts'
export type { HealthState } from '../nodes/monitor/health/health.ts'
export type { HealthMessage } from '../nodes/monitor/health/messages.ts'
export type { MonitorMessage } from '../nodes/monitor/messages/messages.ts'
export { monitorProtocol } from '../nodes/monitor/messages/protocol.ts'
export type { WatchedNode } from '../nodes/monitor/state/monitor.ts'
export { supervisorNode } from '../nodes/supervisor/supervisor-node.ts'
export { supervisorProtocol } from '../nodes/supervisor/messages.ts'
export type { SupervisorMessage } from '../nodes/supervisor/messages.ts'
export { pipelineWorkerWithBug as pipelineWorker } from '../nodes/pipeline/bugs/index.ts'
export { pipelineGatewayWithBug as pipelineGateway } from '../nodes/pipeline/bugs/index.ts'
export { pipelineProtocol } from '../nodes/pipeline/gateway/protocol.ts'
export { pipelineClient } from '../nodes/pipeline/client/client.ts'
export { batchesOf } from '../nodes/pipeline/client/uploads.ts'
export { pipelineProperties } from '../nodes/pipeline/checks/properties.ts'
export type { Pipeline, Stage } from '../nodes/pipeline/declaration/pipeline.ts'
export type { WorkerOptionsWithBug as PipelineWorkerOptions } from '../nodes/pipeline/bugs/index.ts'
export type { GatewayOptionsWithBug as PipelineGatewayOptions } from '../nodes/pipeline/bugs/index.ts'
export type {
  ClientOptions as PipelineClientOptions,
  ClientState as PipelineClientState,
} from '../nodes/pipeline/client/state.ts'
export type { ClientTable, Upload } from '../nodes/pipeline/client/uploads.ts'
export type { PipelineMessage } from '../nodes/pipeline/gateway/messages.ts'

// Maelstrom's workloads.
export { maelstromScenario } from '../nodejs/maelstrom/maelstrom-scenario.ts'
export type { MaelstromOptions } from '../nodejs/maelstrom/maelstrom-scenario.ts'

// Lessons for petrel learn.
export type { Lesson, LessonStep } from '../explore/session/lesson.ts'
export { raftCluster } from '../scenarios/lessons/clusters/raft-cluster.ts'
export type { RaftCluster } from '../scenarios/lessons/clusters/raft-cluster.ts'
export { monitorCluster } from '../scenarios/lessons/clusters/monitor-cluster.ts'
export type { MonitorCluster } from '../scenarios/lessons/clusters/monitor-cluster.ts'
export { dhtCluster } from '../scenarios/lessons/clusters/dht-cluster.ts'
export type { DhtCluster, DhtGlance } from '../scenarios/lessons/clusters/dht-cluster.ts'

// Running a scenario from a seed, a plan or a replay token.
export { planRun } from '../explore/plan/plan-run.ts'
export { executeRun } from '../explore/run/run.ts'
export type { RunMode } from '../explore/run/run.ts'
export { runTo } from '../runner/tokens/run-to.ts'
export { exploreAll } from '../explore/exhaustive/explore-all.ts'
export type { ExhaustiveResult } from '../explore/exhaustive/result.ts'
export { smallSystem } from '../explore/exhaustive/small-scenario.ts'
export type { SmallSystem } from '../explore/exhaustive/system.ts'
export type { Bounds } from '../explore/exhaustive/bounds.ts'
export { TokenError } from '../runner/tokens/payload.ts'
export type { Failure, RunPlan, RunResult, SweepSummary } from '../explore/result.ts'
