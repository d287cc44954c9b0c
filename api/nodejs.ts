/** The exports of `petrel` that need the simulated Node.js. */

// Unmodified Node.js programs as nodes.
export { nodeProgram } from '../nodejs/node-program.ts'
export type { NodeProgramOptions } from '../nodejs/program-options.ts'
export { nodeClient } from '../nodejs/node-client.ts'
export type { NodeClientOptions, NodeClientWork, NodeOperation } from '../nodejs/node-client.ts'
export { outsidePromises } from '../nodejs/host/microtasks.ts'

// Ordinary async objects as nodes.
export { defineAsyncScenario } from '../async-nodes/scenario.ts'
export { role } from '../async-nodes/role.ts'
export type {
  AsyncFake,
  AsyncNode,
  AsyncScenarioDefinition,
  AsyncScenarioOptions,
  Page,
  PageRole,
  ExploreOptions as PageExploreOptions,
  AsyncService,
  Draw,
  NodeNote,
  NodeSocket,
  NodeStorage,
  Role,
} from '../async-nodes/types.ts'
