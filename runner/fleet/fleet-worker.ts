import type { Worker } from 'bullmq'
import { setTimeout as delay } from 'node:timers/promises'
import { codeOf, type Catalogue } from '../project/catalogue.ts'
import { warn } from '../terminal/output.ts'
import type { Runner } from '../sweep/task.ts'
import type { Link } from './link.ts'
import {
  currentRuns,
  isCurrent,
  KEY_PREFIX,
  letExpire,
  MOST_DEATHS,
  queueName,
  remove,
  type Notice,
} from './run-board.ts'
import { readWork, writeResult } from './wire.ts'

export interface FleetWorkerOptions {
  /** The name used in log messages. */
  readonly name: string
  readonly runner: Runner
  /** Stops the worker once its current chunks are done. */
  readonly signal: AbortSignal
}

/** The interval at which the worker polls for new and finished runs. */
const POLL_INTERVAL_MS = 500

/** Works on every announced run that has the same code hash. Workers can join and leave at any time. */
export class FleetWorker {
  private readonly link: Link
  private readonly catalogue: Catalogue
  private readonly options: FleetWorkerOptions
  /** The BullMQ worker for each run id, or undefined if this worker refused the run. */
  private readonly runs = new Map<string, Worker | undefined>()
  private readonly leaving = new Set<Promise<void>>()

  constructor(link: Link, catalogue: Catalogue, options: FleetWorkerOptions) {
    this.link = link
    this.catalogue = catalogue
    this.options = options
  }

  /** Runs until the signal aborts. Throws if Redis becomes unreachable. */
  async serve(): Promise<void> {
    const { name, runner, signal } = this.options
    warn(`worker ${name} is waiting for runs at ${this.link.address.shown}, ${runner.parallel} at a time.`)
    try {
      await Promise.race([this.poll(signal), this.link.lost])
      for (const id of this.runs.keys()) this.leave(id)
      await Promise.race([Promise.all(this.leaving), this.link.lost])
    } finally {
      // Force the close, because a graceful one needs Redis.
      for (const worker of this.runs.values()) worker?.close(true).catch(() => undefined)
    }
  }

  private async poll(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const notices = await currentRuns(this.link)
      for (const notice of notices) if (!this.runs.has(notice.id)) this.runs.set(notice.id, this.join(notice))
      for (const id of this.runs.keys()) if (!notices.some((notice) => notice.id === id)) this.leave(id)
      // BullMQ's check for stalled jobs also creates keys, which need an expiry.
      for (const worker of this.runs.values()) if (worker !== undefined) await letExpire(this.link, worker)
      await delay(POLL_INTERVAL_MS, undefined, { signal }).catch(() => undefined)
    }
  }

  private join(notice: Notice): Worker | undefined {
    const { id, lostAfterMs } = notice
    const refusal = this.refusal(notice)
    if (refusal !== undefined) {
      warn(`skipping run ${id}: ${refusal}`)
      return undefined
    }
    const { bullmq, redis: connection } = this.link
    const take = async ({ data }: { readonly data: unknown }): Promise<string> => {
      await letExpire(this.link, worker)
      return this.carryOut(notice, data)
    }
    const worker: Worker = new bullmq.Worker(queueName(id), take, {
      connection,
      prefix: KEY_PREFIX,
      name: this.options.name,
      concurrency: this.options.runner.parallel,
      lockDuration: lostAfterMs,
      stalledInterval: lostAfterMs,
      maxStalledCount: MOST_DEATHS - 1,
    })
    // The link reports connection errors, and a missing job only means that its run has ended.
    worker.on('error', () => undefined)
    warn(`run ${id}: working on ${notice.scenarios.map(({ scenario }) => scenario).join(', ')}.`)
    return worker
  }

  /** The reason why this worker cannot join a run, if any. Different code would give different results. */
  private refusal({ scenarios }: Notice): string | undefined {
    for (const { scenario: name, code } of scenarios) {
      const scenario = this.catalogue.scenarios.find((candidate) => candidate.name === name)
      if (scenario === undefined) return `this worker has no scenario ${name}. Start it with the same --config.`
      const here = codeOf(this.catalogue, scenario)
      if (here !== code)
        return `the run uses code ${code} for ${name}, but this worker has ${here}. Use the same code for both.`
    }
    return undefined
  }

  private async carryOut({ scenarios }: Notice, data: unknown): Promise<string> {
    const work = readWork(data)
    if (!scenarios.some(({ scenario }) => scenario === work.task.scenario))
      throw new Error(`A queued job requests the scenario ${work.task.scenario}, which is not part of this fleet run.`)
    const { runner } = this.options
    return work.verify
      ? writeResult('sweep', await runner.verify(work.task))
      : writeResult(work.task.kind, await runner.run(work.task))
  }

  /** Finishes the current chunks, then removes anything that they wrote to an already deleted queue. */
  private leave(id: string): void {
    const worker = this.runs.get(id)
    this.runs.delete(id)
    if (worker === undefined) return
    const left = this.finish(id, worker).finally(() => this.leaving.delete(left))
    this.leaving.add(left)
  }

  private async finish(id: string, worker: Worker): Promise<void> {
    await worker.close()
    const current = await isCurrent(this.link, id)
    if (!current) await remove(this.link, id)
    warn(`run ${id}: ${current ? 'left' : 'over'}.`)
  }
}
