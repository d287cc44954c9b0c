/**
 * A default sweep must find each race in each framework, and pass the correct version. Prints the trace hashes of the
 * latter. Usage: node check.mjs [--runs RUNS_OF_CORRECT_VERSIONS] [--correct-only] [FRAMEWORK…]
 */
import assert from 'node:assert'
import { parseArgs } from 'node:util'
import { executeRun, outsidePromises, planRun } from 'petrel'
import { createScenario } from './scenario.js'

const RACES = { double: /took effect 2 times/, edit: /lost what was typed/, stale: /tab\d has/, rollback: /tab\d has/ }
const options = { runs: { type: 'string', default: '20' }, 'correct-only': { type: 'boolean' } }
const { values, positionals } = parseArgs({ options, allowPositionals: true })

/** Runs the seeds from 1 on, up to the first that does not pass. */
async function sweep(scenario, runs = scenario.asyncNodes.defaultRuns) {
  await scenario.prepare()
  const results = []
  while (results.length < runs && (results.at(-1)?.verdict ?? 'ok') === 'ok')
    results.push(
      await outsidePromises(() => executeRun(scenario, planRun(scenario, results.length + 1, scenario.defaults))),
    )
  return results
}

for (const framework of positionals.length > 0 ? positionals : ['react', 'vue', 'svelte']) {
  for (const [bug, summary] of values['correct-only'] ? [] : Object.entries(RACES)) {
    const results = await sweep(createScenario(framework, bug))
    const [violation] = results.at(-1).violations
    console.log(`${framework}, ${bug}: run ${results.length}: ${violation?.summary}`)
    assert.match(violation?.summary ?? 'not found', summary)
  }
  const results = await sweep(createScenario(framework), Number(values.runs))
  const { verdict, violations, seed } = results.at(-1)
  assert.equal(verdict, 'ok', `${framework}, seed ${seed}: ${violations[0]?.summary}`)
  const hash = results.reduce((sum, { traceHash }) => sum ^ BigInt(`0x${traceHash}`), 0n)
  console.log(`${framework}: ${results.length} runs pass, hash ${hash.toString(16)}`)
}
