import { type MessagePort, type ResourceLimits, Worker } from 'node:worker_threads'
import type { SweepPart } from '../../explore/sweep/sweep.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { closeStopGate, createStopGate, type StopGate } from '../../nodejs/host/stop-gate.ts'
import type { PortableCheck } from './portable-check.ts'
import type { OpenRunner, Runner, Task, TaskKind, TaskResults } from './task.ts'
import { verify } from './verify.ts'
import { workerHeap } from './worker-heap.ts'

/** The configuration file and the bundled scenarios that a worker must load. */
export interface WorkerStart {
  readonly configPath: string | undefined
  readonly scenarios: readonly string[]
  /** Replaces both. */
  readonly check?: PortableCheck | undefined
}

/** The memory that a worker shares with its pool. */
export interface WorkerMemory {
  readonly gate: StopGate
  /** The worker sets this to 1 once it has loaded its scenarios. */
  readonly loadedFlag: Int32Array
}

/** What workers need of a catalogue. */
interface Loadable extends Omit<WorkerStart, 'scenarios'> {
  readonly scenarios: readonly { readonly name: string }[]
}

export type WorkerAnswer =
  | { readonly ok: true; readonly value: unknown }
  /** `mistake` is the code of the error if it was a UsageError. */
  | { readonly ok: false; readonly error: unknown; readonly mistake?: string }

/** Replaces the entry point of a pool's workers with one that does something else first. */
export interface WorkerEntry {
  readonly url: URL
  /** Called for each worker. The entry point finds the port in `workerData.port`. */
  readonly connect: () => MessagePort
}

interface Waiting {
  readonly task: Task
  readonly resolve: (value: unknown) => void
  readonly reject: (error: unknown) => void
}

/**
 * Runs tasks in up to `jobs` worker threads. Even one job gets a worker, so that the main thread can handle signals and
 * timers while user code runs.
 */
export function localRunners(catalogue: Loadable, jobs: number): OpenRunner {
  return (mostTasks) => new WorkerPool(catalogue, Math.max(1, Math.min(jobs, mostTasks)))
}

/** Worker threads that take tasks as they become free. A worker that dies fails its task; nothing is retried. */
export class WorkerPool implements Runner {
  readonly parallel: number
  readonly sharesMemory = true
  private readonly workerStart: WorkerStart
  private readonly workers = new Set<SweepWorker>()
  private readonly idle: SweepWorker[] = []
  private readonly queue: Waiting[] = []
  private readonly entry: WorkerEntry | undefined
  private closed = false

  constructor({ configPath, scenarios, check }: Loadable, parallel: number, entry?: WorkerEntry) {
    this.entry = entry
    this.workerStart = { configPath, scenarios: scenarios.map(({ name }) => name), check }
    this.parallel = parallel
  }

  run<Kind extends TaskKind>(task: Task<Kind>): Promise<TaskResults[Kind]> {
    return new Promise((resolve, reject) => {
      this.queue.push({ task, resolve: resolve as (value: unknown) => void, reject })
      this.dispatch()
    })
  }

  verify(task: Task<'print'>): Promise<SweepPart> {
    return verify(task, this, (again) => runInFreshWorker(this.workerStart, workerHeap(this.parallel), again))
  }

  get isLoading(): boolean {
    return [...this.workers].some(({ hasLoaded }) => !hasLoaded)
  }

  async abandonTasks(): Promise<void> {
    this.queue.length = 0
    const busy = [...this.workers].filter((worker) => !this.idle.includes(worker))
    for (const worker of busy) this.workers.delete(worker)
    await Promise.all(busy.map((worker) => worker.terminate()))
  }

  async close(): Promise<void> {
    this.closed = true
    this.queue.length = 0
    await Promise.all([...this.workers].map((worker) => worker.terminate()))
  }

  private dispatch(): void {
    while (this.queue.length > 0 && !this.closed) {
      const worker = this.idle.pop() ?? (this.workers.size < this.parallel ? this.start() : undefined)
      if (worker === undefined) return
      this.give(worker, this.queue.shift()!)
    }
  }

  private start(): SweepWorker {
    const worker = new SweepWorker(this.workerStart, workerHeap(this.parallel), this.entry)
    this.workers.add(worker)
    return worker
  }

  private give(worker: SweepWorker, { task, resolve, reject }: Waiting): void {
    const answered = (value: unknown): void => {
      if (this.workers.has(worker)) this.idle.push(worker)
      resolve(value)
      this.dispatch()
    }
    const failed = (error: unknown): void => {
      this.workers.delete(worker)
      void worker.terminate()
      reject(error)
      this.dispatch()
    }
    ask(worker, task).then(answered, failed)
  }
}

/** Runs one task in a new worker. */
async function runInFreshWorker<Kind extends TaskKind>(
  start: WorkerStart,
  heap: ResourceLimits,
  task: Task<Kind>,
): Promise<TaskResults[Kind]> {
  const worker = new SweepWorker(start, heap)
  try {
    return (await ask(worker, task)) as TaskResults[Kind]
  } finally {
    await worker.terminate()
  }
}

class SweepWorker extends Worker {
  private readonly gate: StopGate
  private readonly loadedFlag: Int32Array

  constructor(start: WorkerStart, resourceLimits: ResourceLimits, entry?: WorkerEntry) {
    const gate = createStopGate()
    const loadedFlag = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
    const port = entry?.connect()
    super(entry?.url ?? new URL('./worker.js', import.meta.url), {
      workerData: { ...start, gate, loadedFlag, port },
      transferList: port === undefined ? [] : [port],
      resourceLimits,
    })
    this.gate = gate
    this.loadedFlag = loadedFlag
    this.setMaxListeners(0)
  }

  get hasLoaded(): boolean {
    return Atomics.load(this.loadedFlag, 0) === 1
  }

  override async terminate(): Promise<number> {
    await closeStopGate(this.gate)
    return await super.terminate()
  }
}

function ask(worker: Worker, task: Task): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const settle = (act: () => void): void => {
      worker.off('message', onMessage)
      worker.off('error', onError)
      worker.off('exit', onExit)
      act()
    }
    const onMessage = (answer: WorkerAnswer): void =>
      settle(() => (answer.ok ? resolve(answer.value) : reject(errorOf(answer))))
    const onError = (error: unknown): void => settle(() => reject(error))
    const onExit = (): void => settle(() => reject(new Error('a worker exited without returning a result')))
    worker.on('message', onMessage)
    worker.on('error', onError)
    worker.on('exit', onExit)
    worker.postMessage(task)
  })
}

function errorOf({ error, mistake }: Extract<WorkerAnswer, { readonly ok: false }>): unknown {
  return mistake === undefined ? error : new UsageError(mistake, (error as Error).message, { cause: error })
}
