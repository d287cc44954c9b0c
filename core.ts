/** The exports of `petrel`, except those for labs. The loader of labs offers these to the code that it loads. */

// State machines, protocols and reusable components.
export * from './sim/machine/machine.ts'
export { protocol } from './sim/machine/protocol.ts'
export type { MessageType, Protocol, Schema, Transport } from './sim/machine/protocol.ts'
export { embed, embedProtocol } from './sim/machine/embed.ts'
export type { Embedded, EmbeddedMessage, EmbeddedTimer } from './sim/machine/embed.ts'
export { compose, composeProtocols } from './sim/machine/compose.ts'
export type { Composed, ComposedMessage, ComposedState, ComposedTimer } from './sim/machine/compose.ts'
export { abandon, expire, newRequests, request, settle } from './sim/machine/request.ts'
export type { PendingRequest, Requests, RequestTimer } from './sim/machine/request.ts'
export { decodePlain, DecodeError, encodePlain } from './sim/encoding/encoding.ts'
export {
  appendRecord,
  JournalDamaged,
  journalImage,
  openJournal,
  recoverJournal,
  syncJournal,
} from './nodes/storage/journal.ts'
export type { Journal, Recovered } from './nodes/storage/journal.ts'
export { FileDamaged, readAtomically, writeAtomically } from './nodes/storage/atomic-file.ts'
export { messageBrokerWithBug as messageBroker } from './nodes/broker/bugs/index.ts'
export type { BrokerConfigurationWithBug as BrokerConfiguration } from './nodes/broker/bugs/index.ts'
export { brokerClient } from './nodes/broker/client/client.ts'
export type {
  BrokerClient,
  BrokerClientOptions,
  BrokerClientState,
  BrokerClientTimer,
  BrokerEvent,
  ConsumerOptions,
  Delivery,
} from './nodes/broker/client/client.ts'
export { brokerProtocol } from './nodes/broker/protocol.ts'
export type { BrokerMessage, Published } from './nodes/broker/messages.ts'
export type { Binding, BrokerTopology, Exchange, Queue } from './nodes/broker/topology.ts'
export { monitorWithBug as monitor } from './nodes/monitor/bugs/index.ts'
export type { MonitorConfigurationWithBug as MonitorConfiguration } from './nodes/monitor/bugs/index.ts'
export { healthPart, healthProtocol } from './nodes/monitor/health/health.ts'
export type { HealthState } from './nodes/monitor/health/health.ts'
export type { HealthMessage } from './nodes/monitor/health/messages.ts'
export type { MonitorMessage } from './nodes/monitor/messages/messages.ts'
export { monitorProtocol } from './nodes/monitor/messages/protocol.ts'
export type { WatchedNode } from './nodes/monitor/state/monitor.ts'
export { supervisorNode } from './nodes/supervisor/supervisor-node.ts'
export { supervisorProtocol } from './nodes/supervisor/messages.ts'
export type { SupervisorMessage } from './nodes/supervisor/messages.ts'
export { pipelineWorkerWithBug as pipelineWorker } from './nodes/pipeline/bugs/index.ts'
export { pipelineGatewayWithBug as pipelineGateway } from './nodes/pipeline/bugs/index.ts'
export { pipelineProtocol } from './nodes/pipeline/gateway/protocol.ts'
export { pipelineClient } from './nodes/pipeline/client/client.ts'
export { batchesOf } from './nodes/pipeline/client/uploads.ts'
export { pipelineProperties } from './nodes/pipeline/checks/properties.ts'
export type { Pipeline, RefusedRows, Stage } from './nodes/pipeline/declaration/pipeline.ts'
export type { WorkerOptionsWithBug as PipelineWorkerOptions } from './nodes/pipeline/bugs/index.ts'
export type { WorkerState as PipelineWorkerState } from './nodes/pipeline/worker/state.ts'
export type { GatewayOptionsWithBug as PipelineGatewayOptions } from './nodes/pipeline/bugs/index.ts'
export type { GatewayState as PipelineGatewayState } from './nodes/pipeline/gateway/state.ts'
export type {
  ClientOptions as PipelineClientOptions,
  ClientState as PipelineClientState,
} from './nodes/pipeline/client/state.ts'
export type { ClientTable, Upload } from './nodes/pipeline/client/uploads.ts'
export type { PipelineMessage } from './nodes/pipeline/gateway/messages.ts'
export { workloadClient } from './nodes/workload-client.ts'
export type { ClientOperation, Reply, WorkloadClientOptions } from './nodes/workload-client.ts'

// The simulator, for tests that control it directly.
export { World } from './sim/world.ts'
export type { Finding, Packet, RuleVerdict, WorldOptions } from './sim/world.ts'
export type { SimulatedNode, WorldNode } from './sim/node/node.ts'
export type { NetworkOptions } from './sim/network/network.ts'
export { independentStream, randomStream } from './sim/random/random.ts'
export { FAULT_KINDS, NOTED } from './sim/faults/faults.ts'
export type {
  ClockFault,
  Delay,
  DiskFault,
  DiskOnRestart,
  Fault,
  FaultKind,
  LinkFault,
  Links,
  MessageSelector,
  MessageFault,
  MessageName,
  Moment,
  ProcessFault,
} from './sim/faults/faults.ts'
export type { Trace, TraceEvent, TraceKind, TraceNote } from './sim/events/trace.ts'

// Unmodified Node.js programs as nodes.
export { nodeProgram } from './nodejs/node-program.ts'
export type { NodeProgramOptions } from './nodejs/program-options.ts'
export { nodeClient } from './nodejs/node-client.ts'
export type { NodeClientOptions, NodeClientWork, NodeOperation } from './nodejs/node-client.ts'
export { maelstromScenario } from './nodejs/maelstrom/maelstrom-scenario.ts'
export type { MaelstromOptions } from './nodejs/maelstrom/maelstrom-scenario.ts'
export { outsidePromises } from './nodejs/host/microtasks.ts'

// Ordinary async objects as nodes.
export { defineAsyncScenario } from './nodejs/async/scenario.ts'
export { role } from './nodejs/async/definition.ts'
export type {
  AsyncNode,
  AsyncScenarioDefinition,
  AsyncService,
  Draw,
  NodeNote,
  NodeSocket,
  NodeStorage,
  Role,
  RoleObjects,
} from './nodejs/async/types.ts'

// Scenarios and properties.
export { defineScenario } from './explore/scenario/define-scenario.ts'
export type {
  ClientSetup,
  ScenarioDefinition,
  ServersOnlyDefinition,
  ServerSetup,
} from './explore/scenario/define-scenario.ts'
export type {
  Control,
  FaultBounds,
  FaultMenu,
  GoingOn,
  Network,
  NodeBefore,
  NodePast,
  NodeSpec,
  PastOperation,
  PastOutput,
  PastSaying,
  PlannedOperation,
  PlantedBug,
  RunningPast,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from './explore/scenario/scenario.ts'
export { casRegister, check, dictionary, kv, linearizable } from './checks/index.ts'
export { afterwards, always, behind, eventually, inHistory, ofPart, sometimes } from './checks/index.ts'
export type {
  AlwaysProperty,
  AnyGate,
  Breach,
  Call,
  CasRegisterInput,
  CheckOptions,
  ClusterView,
  DictionaryInput,
  EventuallyProperty,
  Gate,
  History,
  HistoryProperty,
  KvInput,
  Model,
  NodeView,
  Operation,
  Outcome,
  Property,
  RegisterView,
  SometimesProperty,
  Verdict,
  VerdictName,
  Violation,
} from './checks/index.ts'
export { defineConfig } from './runner/project/config.ts'
export type { PetrelConfig } from './runner/project/config.ts'

// Lessons for petrel learn.
export type { Ask, Change, Choice, Lesson, LessonStep, Tell } from './explore/session/lesson.ts'
export { raftCluster } from './scenarios/lessons/clusters/raft-cluster.ts'
export { raftEventWords } from './scenarios/lessons/clusters/raft-words.ts'
export type { RaftCluster } from './scenarios/lessons/clusters/raft-cluster.ts'
export { monitorCluster } from './scenarios/lessons/clusters/monitor-cluster.ts'
export type { MonitorCluster } from './scenarios/lessons/clusters/monitor-cluster.ts'
export { stateMachineSafety } from './nodes/raft/properties/invariants.ts'
export { commitCluster } from './scenarios/lessons/clusters/commit-cluster.ts'
export type { CommitCluster } from './scenarios/lessons/clusters/commit-cluster.ts'
export { heartbeatCluster } from './scenarios/lessons/clusters/heartbeat-cluster.ts'
export type { HeartbeatCluster } from './scenarios/lessons/clusters/heartbeat-cluster.ts'
export { breakerCluster } from './scenarios/lessons/clusters/breaker-cluster.ts'
export type { BreakerCluster } from './scenarios/lessons/clusters/breaker-cluster.ts'
export { exclusionCluster } from './scenarios/lessons/clusters/exclusion-cluster.ts'
export type { ExclusionCluster } from './scenarios/lessons/clusters/exclusion-cluster.ts'
export { snapshotCluster } from './scenarios/lessons/clusters/snapshot-cluster.ts'
export type { SnapshotCluster } from './scenarios/lessons/clusters/snapshot-cluster.ts'
export { dhtAfterwards, dhtCluster } from './scenarios/lessons/clusters/dht-cluster.ts'
export type { DhtCluster, DhtGlance } from './scenarios/lessons/clusters/dht-cluster.ts'

// Running a scenario from a seed, a plan or a replay token.
export { planRun } from './explore/plan/plan-run.ts'
export { executeRun, worldOf } from './explore/run/run.ts'
export type { RunMode } from './explore/run/run.ts'
export { runTo } from './explore/run/run-to.ts'
export { exploreAll } from './explore/exhaustive/search.ts'
export type { ExhaustiveResult, SearchProgress } from './explore/exhaustive/result.ts'
export { smallSystem } from './explore/exhaustive/small-scenario.ts'
export type { SmallSystem } from './explore/exhaustive/system.ts'
export type { Bounds, NetworkKind, SearchLimit } from './explore/exhaustive/bounds.ts'
export { SweepMerge, sweepSeeds } from './explore/sweep/sweep.ts'
export type { RawFailure, SweepOrder, SweepPart, SweepRequest, SweepTotals } from './explore/sweep/sweep.ts'
export { readToken, TokenError } from './explore/run/token.ts'
export type { TokenContent } from './explore/run/token.ts'
export type {
  Failure,
  FourthPass,
  RunPlan,
  RunResult,
  Shrunk,
  SecondPass,
  SweepSummary,
  ThirdPass,
} from './explore/result.ts'
export { UsageError } from './explore/usage-error.ts'
