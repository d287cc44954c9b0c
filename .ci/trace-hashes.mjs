// Prints the trace hash of each bundled scenario's first seeds, to compare Node versions or commits.
// Usage: node .ci/trace-hashes.mjs [BUILT_CLONE]
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

const built = (path) => import(pathToFileURL(resolve(process.argv[2] ?? '.', 'dist', path)).href)
const { executeRun, planRun } = await built('index.js')
const { shippedScenarios } = await built('runner/project/shipped-scenarios.js')

for (const { name, load } of shippedScenarios) {
  const scenario = await load()
  for (let seed = 1; seed <= (name === 'raft-kv' ? 200 : 3); seed++) {
    const plan = planRun(scenario, seed, scenario.defaults, { strategy: 'default' })
    const { traceHash, verdict } = executeRun(scenario, plan)
    process.stdout.write(`${name} ${seed} ${traceHash} ${verdict}\n`)
    if (verdict === 'violated') process.exitCode = 1
  }
}

// The clone of an older release has no async nodes.
if (process.argv[2] === undefined) {
  const { outsidePromises } = await built('index.js')
  const { loadUserCode } = await built('runner/project/load-user-code.js')
  for (const path of ['examples/yjs/petrel.config.ts', 'test/async-nodes/systems/petrel.config.mjs']) {
    const [scenario] = (await loadUserCode(path)).config.scenarios
    await scenario.prepare()
    for (let seed = 1; seed <= 20; seed++) {
      const strategy = seed % 2 === 0 ? 'messages' : 'default'
      const run = () => executeRun(scenario, planRun(scenario, seed, scenario.defaults, { strategy }))
      const { traceHash, verdict } = await outsidePromises(run)
      process.stdout.write(`${scenario.name} ${seed} ${traceHash} ${verdict}\n`)
    }
  }
}
