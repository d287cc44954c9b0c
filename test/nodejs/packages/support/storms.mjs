// Loaded by Node instead of vitest, as Petrel is in a user's project.
import { defineScenario, executeRun, nodeClient, nodeProgram, outsidePromises, planRun } from 'petrel'

/** Three nodes with one program, and a client that reads and writes over HTTP. */
const scenarioOf = (name) =>
  defineScenario({
    name,
    about: `Three servers with ${name}`,
    protocol: {},
    defaults: { nodes: 3, clients: 1, operations: 15, durationMs: 2000 },
    server: () => nodeProgram(`../${name}.mjs`),
    client: nodeClient(async ({ id, input: { key, value }, servers }) => {
      const headers = { 'content-type': 'application/json' }
      const write = value === undefined ? {} : { method: 'PUT', headers, body: JSON.stringify({ value }) }
      const response = await fetch(`http://${servers[id % servers.length]}:3000/${key}`, write)
      if (!response.ok) throw new Error(await response.text())
      return await response.json()
    }),
    operation: (random, index) => ({ key: random.pick(['a', 'b']), ...(index % 2 === 0 ? { value: `${index}` } : {}) }),
    properties: [],
  })

/** Runs the scenario with faults once per seed. */
export function storms(name, seeds) {
  const scenario = scenarioOf(name)
  return outsidePromises(() => seeds.map((seed) => executeRun(scenario, planRun(scenario, seed, scenario.defaults))))
}
