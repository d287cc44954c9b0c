// Compares three Yjs replicas with raft-kv, in runs per CPU second, and shows the heap as the runs add up.
// Usage, in a built clone: node [--expose-gc] bench/async-nodes.mjs [RUNS] [SCENARIO…]
import { fileURLToPath } from 'node:url'
import { sweepSeeds } from '../dist/explore/sweep/sweep.js'
import { outsidePromises } from '../dist/index.js'
import { findScenario, loadCatalogue } from '../dist/runner/project/catalogue.js'

/** The scenarios take turns, so that a change in the speed of the host affects both. */
const TURNS = 10

const [runs = 1000, ...given] = process.argv.slice(2)
const names = given.length > 0 ? given : ['yjs', 'raft-kv']
const showsHeap = globalThis.gc !== undefined
const runsPerTurn = Math.ceil(runs / TURNS)
const catalogue = await loadCatalogue(
  fileURLToPath(new URL('../examples/yjs/petrel.config.ts', import.meta.url)),
  names,
)
const entries = names.map((name) => ({ scenario: findScenario(catalogue, name), cpuSeconds: 0 }))

for (let turn = 0; turn < TURNS; turn++) {
  for (const entry of entries) {
    const { scenario } = entry
    const before = process.cpuUsage()
    await scenario.prepare?.()
    const request = { settings: scenario.defaults }
    const { failures } = await outsidePromises(() => sweepSeeds(scenario, request, 1 + turn * runsPerTurn, runsPerTurn))
    if (failures.length > 0) throw new Error(`${scenario.name} failed with seed ${failures[0].seed}`)
    const { user, system } = process.cpuUsage(before)
    entry.cpuSeconds += (user + system) / 1e6
  }
  // A forced collection slows the runs after it, so it comes only where the heap is measured.
  if (showsHeap) globalThis.gc()
  const done = (turn + 1) * runsPerTurn
  const rates = entries.map(({ scenario, cpuSeconds }) => `${scenario.name} ${(done / cpuSeconds).toFixed(1)}`)
  const { heapUsed, rss } = process.memoryUsage()
  const memory = `heap ${(heapUsed / 2 ** 20).toFixed(1)} MiB, resident ${Math.round(rss / 2 ** 20)} MiB`
  process.stdout.write(`${done} runs: ${rates.join(', ')} per CPU second${showsHeap ? `; ${memory}` : ''}\n`)
}
