/** The entry point of a worker thread. Loads the scenarios once, then runs tasks one at a time. */
import { parentPort, workerData } from 'node:worker_threads'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { type Catalogue, findScenario, loadCatalogue } from '../project/catalogue.ts'
import { sendConsoleToStderr } from '../terminal/output.ts'
import type { Task } from './task.ts'
import { perform } from './perform.ts'
import type { WorkerAnswer, WorkerMemory, WorkerStart } from './worker-pool.ts'
import { limitInlining } from '../../nodejs/host/inlining.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { useStopGate } from '../../nodejs/host/stop-gate.ts'

limitInlining()

const { configPath, scenarios, check, gate, loadedFlag } = workerData as WorkerStart & WorkerMemory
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
    Atomics.store(loadedFlag, 0, 1)
    return { ok: true, value: await outsidePromises(() => perform(scenario, task)) }
  } catch (error) {
    // An error loses its class between threads, so send the code separately.
    return { ok: false, error, ...(error instanceof UsageError ? { mistake: error.code } : {}) }
  }
}
