import { randomBytes } from 'node:crypto'
import type { Queue, QueueEvents } from 'bullmq'
import { warn } from '../terminal/output.ts'
import type { Catalogue } from '../project/catalogue.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { findScenario } from '../project/catalogue.ts'
import type { OpenRunner, Runner, Task, TaskKind, TaskResults } from '../sweep/task.ts'
import type { Link } from './link.ts'
import { announce, KEY_PREFIX, letExpire, MOST_DEATHS, queueName, remove, type Notice } from './run-board.ts'
import { readResult, writeWork, type Work } from './wire.ts'

export interface FleetRunOptions {
  readonly scenarios: Notice['scenarios']
  /** The number of seeds per chunk. */
  readonly taskRuns: number
  readonly lostAfterMs: number
}

/** Chunks in the queue at a time: enough for many workers to find one as soon as they are free. */
const WINDOW = 64
const LONGEST_BEAT_MS = 10_000
/** The length of the event stream, which buffers results while the connection is down. */
const MAX_EVENTS = 20 * WINDOW

interface Waiting {
  readonly work: string
  /** Decodes the result and resolves the task's promise. */
  readonly settle: (returned: unknown) => void
  readonly fail: (error: Error) => void
}

/**
 * Distributes a sweep over a fleet. Chunks of seeds go into a dedicated BullMQ queue for remote workers. Results are
 * deduplicated by chunk id, so a chunk that runs twice counts once.
 */
export class FleetRun {
  readonly id = randomBytes(6).toString('hex')
  private readonly link: Link
  private readonly catalogue: Catalogue
  private readonly options: FleetRunOptions
  private readonly queue: Queue
  private readonly events: QueueEvents
  private readonly waiting = new Map<string, Waiting>()
  private heartbeat: NodeJS.Timeout | undefined
  /** The latest lease renewal, which `end` waits for. */
  private beat = Promise.resolve()
  private tasks = 0
  private answers = 0
  private warned = false
  private readonly begunMs = performance.now()
  private failure: Error | undefined

  constructor(link: Link, catalogue: Catalogue, options: FleetRunOptions) {
    const { redis: connection, bullmq } = link
    const name = queueName(this.id)
    this.link = link
    this.catalogue = catalogue
    this.options = options
    this.queue = new bullmq.Queue(name, {
      connection,
      prefix: KEY_PREFIX,
      streams: { events: { maxLen: MAX_EVENTS } },
    })
    this.events = new bullmq.QueueEvents(name, { connection, prefix: KEY_PREFIX, lastEventId: '0' })
    this.listen()
  }

  /** Announces the run to workers and starts renewing its lease. */
  async begin(): Promise<void> {
    await this.orLost(this.renew())
    this.heartbeat = setInterval(
      () => {
        this.beat = this.beat.then(() => this.renewOrFail())
      },
      Math.min(LONGEST_BEAT_MS, this.options.lostAfterMs),
    )
  }

  /** Removes all of the run's data from Redis, unless Redis is unreachable. */
  async end(): Promise<void> {
    clearInterval(this.heartbeat)
    const over = this.beat
      .then(() => Promise.all([this.events.close(), this.queue.close()]))
      .then(() => remove(this.link, this.id))
    await this.orLost(over).catch((error: Error) => this.failAll(error))
  }

  /** Only one runner may be open at a time. Closing it discards its pending tasks. */
  readonly openRunner: OpenRunner = (): Runner => ({
    parallel: WINDOW,
    taskRuns: this.options.taskRuns,
    run: (task) => this.ask(task.kind, { verify: false, task }, task.scenario),
    verify: (task: Task<'print'>) => this.ask('sweep', { verify: true, task }, task.scenario),
    close: async () => {
      this.waiting.clear()
      if (this.failure === undefined) await this.orLost(this.queue.drain()).catch((error: Error) => this.failAll(error))
    },
  })

  /** Submits a task. `kind` is the type of its result, which may differ from the task's. */
  private ask<Kind extends TaskKind>(kind: Kind, work: Work, scenarioName: string): Promise<TaskResults[Kind]> {
    const id = `task-${++this.tasks}`
    const scenario = findScenario(this.catalogue, scenarioName)
    return new Promise((resolve, reject) => {
      if (this.failure !== undefined) return reject(this.failure)
      const settle = (returned: unknown): void => resolve(outsidePromises(() => readResult(scenario, kind, returned)))
      const waiting: Waiting = { work: writeWork(work), settle, fail: reject }
      this.waiting.set(id, waiting)
      this.enqueue([[id, waiting]]).catch((error: Error) => this.failAll(error))
    })
  }

  /** Idempotent: tasks that are already queued are unchanged. */
  private async enqueue(tasks: readonly (readonly [id: string, waiting: Waiting])[]): Promise<void> {
    const opts = { removeOnComplete: true, removeOnFail: true }
    await this.queue.addBulk(tasks.map(([jobId, { work }]) => ({ name: 'task', data: work, opts: { ...opts, jobId } })))
    const ids = tasks.map(([id]) => id)
    await letExpire(this.link, this.queue, ids)
  }

  /** Removes jobs that are in no list, which happens when Redis evicts keys. No worker would ever receive them. */
  private async removeStranded(tasks: readonly string[]): Promise<void> {
    await Promise.all(
      tasks.map(async (id) => {
        if ((await this.queue.getJobState(id)) === 'unknown') await this.queue.remove(id)
      }),
    )
  }

  private listen(): void {
    const take = (jobId: string, act: (waiting: Waiting) => void): void => {
      const waiting = this.waiting.get(jobId)
      // Ignore a second result from a worker that was presumed dead.
      if (waiting === undefined) return
      this.waiting.delete(jobId)
      this.answers++
      try {
        act(waiting)
      } catch (error) {
        waiting.fail(error as Error)
      }
    }
    this.events.on('completed', ({ jobId, returnvalue }) => take(jobId, ({ settle }) => settle(returnvalue)))
    this.events.on('failed', ({ jobId, failedReason }) => take(jobId, ({ fail }) => fail(failureOf(failedReason))))
    // The link reports connection errors. Only an unparsable event stream is fatal here.
    this.events.on('error', (error) => error instanceof SyntaxError && this.failAll(error))
    this.queue.on('error', () => undefined)
    this.link.lost.catch((error: Error) => this.failAll(error))
  }

  private async renewOrFail(): Promise<void> {
    try {
      await this.orLost(this.renew())
    } catch (error) {
      this.failAll(error as Error)
    }
  }

  /** Renews the lease and requeues all pending tasks. That has no effect unless Redis has lost data. */
  private async renew(): Promise<void> {
    const { scenarios, lostAfterMs } = this.options
    await announce(this.link, { schema: 1, id: this.id, lostAfterMs, scenarios })
    const before = [...this.waiting]
    if (before.length > 0) {
      await this.removeStranded(before.map(([id]) => id))
      await this.enqueue(before)
    }
    await this.warnIfNoWorkers()
  }

  private async warnIfNoWorkers(): Promise<void> {
    if (this.warned || this.answers > 0 || performance.now() < this.begunMs + LONGEST_BEAT_MS) return
    this.warned = true
    if ((await this.queue.getActiveCount()) > 0) return
    const codes = this.options.scenarios.map(({ scenario, code }) => `${scenario} ${code}`).join(', ')
    warn(`no worker has accepted a task yet. Check that petrel fleet work is running with the same code (${codes}).`)
  }

  private orLost<Value>(work: Promise<Value>): Promise<Value> {
    return Promise.race([work, this.link.lost])
  }

  private failAll(error: Error): void {
    this.failure ??= error
    for (const { fail } of this.waiting.values()) fail(this.failure)
    this.waiting.clear()
  }
}

/** BullMQ's failure reason when too many workers have died while running a job. */
const STALLED = 'job stalled more than allowable limit'

function failureOf(reason: string): Error {
  if (reason !== STALLED) return new Error(`a worker of the fleet failed: ${reason}`)
  return new Error(
    `${MOST_DEATHS} workers in a row were lost on the same chunk of runs. A run may be crashing them, ` +
      'for example by exhausting memory. If they were only slow, increase --lost-after',
  )
}
