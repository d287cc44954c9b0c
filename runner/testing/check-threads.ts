/** Shares the worlds of a check between the test's own thread and workers. It does not matter where a world runs. */
import { availableParallelism, totalmem } from 'node:os'
import type { SweepPart, SweepRequest } from '../../explore/sweep/sweep.ts'
import type { PortableCheck } from '../sweep/portable-check.ts'
import type { WorkerPool } from '../sweep/worker-pool.ts'
import { parseCount } from '../terminal/arguments.ts'
import { warn } from '../terminal/output.ts'

/** A worker takes seconds to load the services and start its databases, which a shorter check would not win back. */
const START_AFTER_MS = 3000
/** The test runner uses cores too, and a check has few states that are ready at one time. */
const MAX_DEFAULT_THREADS = 4
/** A large application with its database. */
const BYTES_PER_THREAD = 2 * 2 ** 30
const MAX_THREADS = 256

function threadCount(): number {
  const given = process.env['PETREL_JOBS']
  if (given) return parseCount('PETREL_JOBS', 1, MAX_THREADS)(given)
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity)
  return Math.max(1, Math.min(availableParallelism(), MAX_DEFAULT_THREADS, Math.floor(memoryBytes / BYTES_PER_THREAD)))
}

export class CheckThreads {
  private readonly timer: NodeJS.Timeout | undefined
  private pool: WorkerPool | undefined
  private scenario = ''
  private readyWorkers = 0
  private busyWorkers = 0
  private ownRuns = 0
  private ownQueue: Promise<unknown> = Promise.resolve()
  private isClosed = false

  /** Without a `check`, all worlds run in this thread. */
  constructor(check: PortableCheck | undefined) {
    const workers = threadCount() - 1
    if (check !== undefined && workers > 0) this.timer = setTimeout(() => this.start(check, workers), START_AFTER_MS)
  }

  /** How many worlds can run at once by now. */
  get parallel(): number {
    return 1 + this.readyWorkers
  }

  /** Returns undefined if the world should run in this thread, whose code is the warmest. */
  inWorker(request: SweepRequest, firstSeed: number): Promise<SweepPart> | undefined {
    if (this.isClosed || this.ownRuns === 0 || this.busyWorkers >= this.readyWorkers) return undefined
    this.busyWorkers++
    return this.pool!.run({
      kind: 'sweep',
      scenario: this.scenario,
      order: request,
      input: { firstSeed, count: 1 },
    }).finally(() => this.busyWorkers--)
  }

  /** The worlds of one thread share its databases, so they take turns. */
  here<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.isClosed) throw new Error('The check has already ended.')
    this.ownRuns++
    const result = this.ownQueue.then(work).finally(() => this.ownRuns--)
    this.ownQueue = Promise.allSettled([result])
    return result
  }

  async close(): Promise<void> {
    this.isClosed = true
    clearTimeout(this.timer)
    await Promise.all([this.pool?.close(), this.ownQueue])
  }

  private start(check: PortableCheck, workers: number): void {
    this.startWorkers(check, workers).catch((error: unknown) => {
      if (!this.isClosed) warn(`${check.name} runs on one thread, because a worker failed: ${String(error)}`)
    })
  }

  private async startWorkers(check: PortableCheck, workers: number): Promise<void> {
    const { WorkerPool } = await import('../sweep/worker-pool.ts')
    if (this.isClosed) return
    const pool = new WorkerPool({ configPath: undefined, scenarios: [], check }, workers)
    this.pool = pool
    this.scenario = check.name
    const task = { kind: 'sweep', scenario: check.name, order: {} as SweepRequest } as const
    // A task without runs is answered once its worker has loaded the check.
    const loads = Array.from({ length: workers }, () => pool.run({ ...task, input: { firstSeed: 0, count: 0 } }))
    await Promise.all(loads)
    this.readyWorkers = workers
  }
}
