/** `petrel/systems`: the bundled Raft implementation and pipelines, for your own scenarios and hosted machines. */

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
