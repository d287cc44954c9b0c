/** `petrel/systems`: the bundled Raft implementation and pipelines, for your own scenarios and hosted machines. */

export { replicated } from '../nodes/replicated/replicated.ts'
export type {
  Applied,
  ClientCommand,
  Proposing,
  Replicated,
  ReplicatedDefinition,
  ReplicatedOptions,
  ReplicatedRole,
  ShownAnswer,
} from '../nodes/replicated/definition.ts'
export { durationSchema } from '../nodes/system/duration.ts'

export { raftServer } from '../nodes/raft/server.ts'
export type { RaftServerConfiguration } from '../nodes/raft/server.ts'
export { raftClient } from '../nodes/raft/clients/client.ts'
export { raftProtocol } from '../nodes/raft/messages/protocol.ts'
export { raftSchemas } from '../nodes/raft/messages/schemas.ts'
export type { StateMachine as RaftStateMachine } from '../nodes/raft/messages/state-machine.ts'
export { formatServer as raftInitialDisk } from '../nodes/raft/storage/persistence.ts'
export { dictionary as dictionaryStateMachine } from '../nodes/dictionary/dictionary.ts'
export { dictionaryAnswerSchema, dictionaryCommandSchema } from '../nodes/dictionary/schemas.ts'
export { bikeRidesPipeline } from '../nodes/bike-rides/pipeline.ts'
export type { BikeRidesOptions } from '../nodes/bike-rides/queries.ts'
export { coffeeShopPipeline } from '../nodes/coffee-shop/pipeline.ts'
export type { CoffeeShopOptions } from '../nodes/coffee-shop/pipeline.ts'
export type { RaftOptions } from '../nodes/raft/state/raft.ts'

// Further systems for lessons, and what the bundled lessons use.
export { raftEventWords } from '../scenarios/lessons/clusters/raft-words.ts'
export { stateMachineSafety } from '../nodes/raft/properties/invariants.ts'
export { commitCluster } from '../scenarios/lessons/clusters/commit-cluster.ts'
export type { CommitCluster } from '../scenarios/lessons/clusters/commit-cluster.ts'
export { heartbeatCluster } from '../scenarios/lessons/clusters/heartbeat-cluster.ts'
export type { HeartbeatCluster } from '../scenarios/lessons/clusters/heartbeat-cluster.ts'
export { breakerCluster } from '../scenarios/lessons/clusters/breaker-cluster.ts'
export type { BreakerCluster } from '../scenarios/lessons/clusters/breaker-cluster.ts'
export { exclusionCluster } from '../scenarios/lessons/clusters/exclusion-cluster.ts'
export type { ExclusionCluster } from '../scenarios/lessons/clusters/exclusion-cluster.ts'
export { snapshotCluster } from '../scenarios/lessons/clusters/snapshot-cluster.ts'
export type { SnapshotCluster } from '../scenarios/lessons/clusters/snapshot-cluster.ts'
export { dhtAfterwards } from '../scenarios/lessons/clusters/dht-cluster.ts'
export { coffeeShopCluster } from '../scenarios/lessons/clusters/coffee-shop-cluster.ts'
export type { CoffeeShopCluster } from '../scenarios/lessons/clusters/coffee-shop-cluster.ts'
export { bikeRidesCluster } from '../scenarios/lessons/clusters/bike-rides-cluster.ts'
export type { BikeRidesCluster } from '../scenarios/lessons/clusters/bike-rides-cluster.ts'
export { searchCluster } from '../scenarios/lessons/clusters/search-cluster.ts'
export type { SearchCluster } from '../scenarios/lessons/clusters/search-cluster.ts'
