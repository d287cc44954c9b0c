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

// Systems, which are simulated and deployed from one definition.
export { defineSystem } from '../nodes/system/define-system.ts'
export type { Gauge, NodeSetup, Role as SystemRole, System, SystemDefinition } from '../nodes/system/system.ts'
export type { CallOutcome } from '../nodes/system/outcome.ts'
export { json } from '../nodes/system/http/messages.ts'
export type { HttpRequest, HttpResponse } from '../nodes/system/http/messages.ts'
export { respondNow, route } from '../nodes/system/http/route.ts'
export type { Route, RouteRequest, RouteRules } from '../nodes/system/http/route.ts'
export type { Http } from '../nodes/system/http/routes-part.ts'
export type { Fetching, Outside } from '../nodes/system/http/outside-part.ts'
export { fakeOutside } from '../nodes/system/testing/fake-outside.ts'
export type { FakeOutside, FakeOutsideDefinition } from '../nodes/system/testing/fake-outside.ts'
export { httpClient } from '../nodes/system/testing/http-client.ts'
export type { HttpClientOptions } from '../nodes/system/testing/http-client.ts'

// The simulator, for tests that control it directly.
export { World } from './world.ts'
export type { WorldOptions } from './world.ts'
export type { Finding, Packet, RuleVerdict } from '../sim/world.ts'
export type { NetworkOptions } from '../sim/network/network.ts'
export type { DiskProfile } from '../sim/machine/kernel.ts'
export type { Deployment } from '../sim/sockets/deployment.ts'
export type { Zones } from '../sim/network/zones.ts'
export type { RestartPolicy } from '../sim/node/node.ts'
export { independentStream } from '../sim/random/random.ts'
export { NOTED } from '../sim/faults/faults.ts'
export type { Fault, FaultKind, MessageSelector, Moment } from '../sim/faults/faults.ts'
export type { Trace, TraceEvent } from '../sim/events/trace.ts'

// Scenarios and properties.
export { defineScenario } from '../explore/scenario/define-scenario.ts'
export type {
  ClientSetup,
  ScenarioDefinition,
  ServersOnlyDefinition,
  ServerSetup,
  SystemScenarioDefinition,
} from '../explore/scenario/define-scenario.ts'
export type {
  FaultMenu,
  GoingOn,
  NodeBefore,
  NodeSpec,
  PlannedOperation,
  PlantedBug,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../explore/scenario/scenario.ts'
export { casRegister, check, dictionary, kv, linearizable } from '../checks/index.ts'
export type { BoundedOptions, BoundedProperty } from '../checks/bounded.ts'
export { bounded } from '../explore/scenario/bounded.ts'
export { afterwards, always, behind, eventually, inHistory, ofPart, sometimes } from '../checks/index.ts'
export type {
  AlwaysProperty,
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
  SometimesProperty,
  Verdict,
  VerdictName,
  Violation,
} from '../checks/index.ts'
export { defineConfig } from '../runner/project/config.ts'
export type { PetrelConfig } from '../runner/project/config.ts'

export { UsageError } from '../sim/validation/usage-error.ts'
