import { defineScenario, executeRun, nodeClient, outsidePromises, planRun, type RunResult } from '../../../index.ts'

/** A run in which an inline client does this once. */
export async function runInline(work: () => unknown, trace = false): Promise<RunResult> {
  const scenario = defineScenario({
    name: 'inline',
    about: 'One operation of an inline client',
    protocol: {},
    defaults: { nodes: 1, clients: 1, operations: 1, durationMs: 100 },
    server: () => ({ start: () => ({}), onMessage() {}, onTimer() {} }),
    client: nodeClient(async () => await work()),
    operation: () => null,
    properties: [],
    faults: { kinds: [] },
  })
  return await outsidePromises(() => executeRun(scenario, planRun(scenario, 1, scenario.defaults), { trace }))
}
