/** The exports of `petrel` that a scenario of state machines needs. `petrel run` can load them alone. */

// State machines, protocols and reusable components.
export * from '../sim/machine/machine.ts'
export { protocol } from '../sim/machine/protocol.ts'
export type { MessageType, Protocol, Schema, Transport } from '../sim/machine/protocol.ts'
export { embed, embedProtocol } from '../sim/machine/embed.ts'
export type { Embedded, EmbeddedMessage, EmbeddedTimer } from '../sim/machine/embed.ts'
export { compose, composeProtocols } from '../sim/machine/compose.ts'
export type { Composed, ComposedMessage, ComposedState, ComposedTimer } from '../sim/machine/compose.ts'
export { abandon, expire, newRequests, request, settle } from '../sim/machine/request.ts'
export type { PendingRequest, Requests, RequestTimer } from '../sim/machine/request.ts'
export { decodePlain, DecodeError, encodePlain } from '../sim/encoding/encoding.ts'
export {
  appendRecord,
  JournalDamaged,
  journalImage,
  openJournal,
  recoverJournal,
  syncJournal,
} from '../nodes/storage/journal.ts'
export type { Journal, Recovered } from '../nodes/storage/journal.ts'
export { FileDamaged, readAtomically, writeAtomically } from '../nodes/storage/atomic-file.ts'
export { workloadClient } from '../nodes/workload-client.ts'
export type { ClientOperation, Reply, WorkloadClientOptions } from '../nodes/workload-client.ts'

// The simulator, for tests that control it directly.
export { World } from '../sim/world.ts'
export type { Finding, Packet, RuleVerdict, WorldOptions } from '../sim/world.ts'
export type { SimulatedNode, WorldNode } from '../sim/node/node.ts'
export type { NetworkOptions } from '../sim/network/network.ts'
export type { HalfOpenConnection } from '../sim/events/trace.ts'
export type { DiskProfile } from '../sim/machine/kernel.ts'
export type { Deployment, SimulatedLimits } from '../sim/sockets/deployment.ts'
export type { Zones } from '../sim/network/zones.ts'
export type { RestartPolicy } from '../sim/node/node.ts'
export { independentStream, randomStream } from '../sim/random/random.ts'
export { FAULT_KINDS, NOTED } from '../sim/faults/faults.ts'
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
} from '../sim/faults/faults.ts'
export type { Trace, TraceEvent, TraceKind, TraceNote } from '../sim/events/trace.ts'

// Scenarios and properties.
export { defineScenario } from '../explore/scenario/define-scenario.ts'
export type {
  ClientSetup,
  ScenarioDefinition,
  ServersOnlyDefinition,
  ServerSetup,
} from '../explore/scenario/define-scenario.ts'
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
} from '../explore/scenario/scenario.ts'
export { casRegister, check, dictionary, kv, linearizable } from '../checks/index.ts'
export { afterwards, always, behind, eventually, inHistory, ofPart, sometimes } from '../checks/index.ts'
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
} from '../checks/index.ts'
export { defineConfig } from '../runner/project/config.ts'
export type { PetrelConfig } from '../runner/project/config.ts'

export { UsageError } from '../explore/usage-error.ts'
