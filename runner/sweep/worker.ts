/** The entry point of a worker thread. Loads the scenarios once, then runs tasks one at a time. */
import { setFlagsFromString } from 'node:v8'
import { parentPort, workerData } from 'node:worker_threads'
import { UsageError } from '../../explore/usage-error.ts'
import { type Catalogue, findScenario, loadCatalogue } from '../project/catalogue.ts'
import { sendConsoleToStderr } from '../terminal/output.ts'
import { perform, type Task } from './task.ts'
import type { WorkerAnswer, WorkerStart } from './worker-pool.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { type StopGate, useStopGate } from '../../nodejs/host/stop-gate.ts'

// A worker spends a third of its first hundred runs on JIT compilation. Reducing inlining to a third saves half a
// second, without slowing later runs.
setFlagsFromString('--max-inlined-bytecode-size-cumulative=300')

const { configPath, scenarios, check, gate } = workerData as WorkerStart & { readonly gate: StopGate }
useStopGate(gate)
const catalogue = load()
sendConsoleToStderr()

parentPort!.on('message', (task: Task) => {
  void answer(task).then((value) => parentPort!.postMessage(value))
})

async function load(): Promise<Catalogue> {
  if (check === undefined) return await loadCatalogue(configPath, scenarios)
  const scenario = await (await import('./portable-check.ts')).scenarioOfCheck(check)
  return { scenarios: [scenario], defaults: [scenario], configPath: undefined, files: [] }
}

async function answer(task: Task): Promise<WorkerAnswer> {
  try {
    const scenario = findScenario(await catalogue, task.scenario)
    return { ok: true, value: await outsidePromises(() => perform(scenario, task)) }
  } catch (error) {
    // An error loses its class between threads, so send the code separately.
    return { ok: false, error, ...(error instanceof UsageError ? { mistake: error.code } : {}) }
  }
}
