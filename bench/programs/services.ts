import { existsSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { History } from '../../checks/history.ts'
import { check, dictionary, type DictionaryInput, linearizable } from '../../checks/index.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import type { RunResult } from '../../explore/result.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import { executeRun } from '../../explore/run/run.ts'
import { defineScenario } from '../../explore/scenario/define-scenario.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { shrinkFailure } from '../../explore/shrinking/shrink.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { nodeClient } from '../../nodejs/node-client.ts'
import { nodeProgram } from '../../nodejs/node-program.ts'
import type { Figure } from '../../reports/documents/json.ts'
import { warn } from '../../runner/terminal/output.ts'
import type { Operation } from './programs.ts'
import { runForReal } from './real-service.ts'
import { SERVICES } from './service-sources.ts'

const RUNS = { simulated: 100, real: 4 }

/**
 * Tests a store under kills and power losses, in simulation and as real child processes. The framework is loaded from
 * the working directory. Times are wall-clock and include the cold start, because that is what a user waits for.
 */
export async function service(framework: keyof typeof SERVICES, runs = RUNS): Promise<readonly Figure[]> {
  const { packages, source } = SERVICES[framework]
  const name = `service-${framework}`
  if (!packages.every((one) => existsSync(resolve('node_modules', one)))) {
    warn(`${name} was skipped. It needs: npm install --no-save ${packages.join(' ')}`)
    return []
  }
  const folder = mkdtempSync(join(tmpdir(), 'petrel-bench-'))
  try {
    const file = join(folder, 'store.mjs')
    writeFileSync(file, source)
    writeFileSync(join(folder, 'package.json'), '{}')
    symlinkSync(resolve('node_modules'), join(folder, 'node_modules'), 'junction')
    return await measure(name, file, runs)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

async function measure(name: string, file: string, runs: typeof RUNS): Promise<readonly Figure[]> {
  let starts = 0
  const scenario = storeOf(file, true, () => starts++)
  const results: RunResult[] = []
  const simulatedSeconds = await secondsOf(async () => {
    for (let seed = 1; seed <= runs.simulated; seed++)
      results.push(await outsidePromises(() => executeRun(scenario, planRun(scenario, seed, scenario.defaults))))
  })
  mustPass(results)
  const failureSeconds = await secondsOf(() => outsidePromises(() => findAndShrink(storeOf(file, false, () => {}))))
  const restarts = starts / runs.simulated - 1
  const realSeconds = await secondsOf(async () => {
    for (let seed = 1; seed <= runs.real; seed++) {
      // Few real runs are affordable, so they get the average number of restarts instead of that of their seeds.
      const steps = stepsOf(scenario, seed, Math.floor(seed * restarts) - Math.floor((seed - 1) * restarts))
      const history = (await runForReal(file, steps)) as History<DictionaryInput, never>
      if (check(history, dictionary).verdict !== 'ok') throw new Error(`${name}: the real store lost a write`)
    }
  })
  const [simulated, real] = [runs.simulated / simulatedSeconds, runs.real / realSeconds]
  return [
    { name, value: simulated, unit: 'runs/s in simulation', ratio: simulated / real },
    { name: `${name}-real`, value: real, unit: 'runs/s with child processes' },
    { name: `${name}-restarts`, value: restarts, unit: 'restarts per run of 20 requests' },
    { name: `${name}-failure`, value: failureSeconds, unit: 's to find and shrink a missing fsync, after warm-up' },
  ]
}

function storeOf(file: string, syncs: boolean, onStart: () => void): Scenario {
  return defineScenario({
    name: 'store',
    about: 'A store that keeps its values in a file',
    defaults: { nodes: 1, clients: 1, operations: 20, durationMs: 2000 },
    server: () => {
      const machine = nodeProgram(file, { env: { HOST: '0.0.0.0', PORT: '3000', SYNC: syncs ? '1' : '' } })
      return { ...machine, start: (ctx) => (onStart(), machine.start(ctx) as unknown) }
    },
    client: nodeClient(new URL('./store-client.js', import.meta.url)),
    operation: (random, index) => ({ action: random.pick(['get', 'set']), key: 'x', value: `${index}` }),
    properties: [linearizable(dictionary)],
    faults: { kinds: ['kill', 'power-loss'] },
  })
}

function stepsOf(scenario: Scenario, seed: number, restarts: number): readonly (Operation | 'restart')[] {
  const { operations } = planRun(scenario, seed, scenario.defaults)
  const steps = operations.map(({ input }): Operation | 'restart' => input as unknown as Operation)
  for (let left = restarts; left > 0; left--) steps.splice((left * operations.length) / (restarts + 1), 0, 'restart')
  return steps
}

/** A service that fails, or answers few requests, would look fast. */
function mustPass(results: readonly RunResult[]): void {
  const failed = results.find(({ verdict }) => verdict !== 'ok')
  if (failed !== undefined)
    throw new Error(`Seed ${failed.seed} failed: ${failed.violations[0]?.summary ?? failed.reason}`)
  const outcomes = results.flatMap(({ history }) => history.map(({ outcome }) => outcome))
  if (2 * outcomes.filter((outcome) => outcome === 'ok').length <= outcomes.length)
    throw new Error('Most requests failed.')
}

function findAndShrink(scenario: Scenario): void {
  for (let seed = 1; seed <= RUNS.simulated; seed++) {
    const plan = planRun(scenario, seed, scenario.defaults)
    const [violation] = executeRun(scenario, plan).violations
    if (violation !== undefined) return void shrinkFailure(scenario, plan, fingerprintOf(scenario.name, violation))
  }
  throw new Error('The missing fsync was not found.')
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
  const startedMs = performance.now()
  await work()
  return (performance.now() - startedMs) / 1000
}
