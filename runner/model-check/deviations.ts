/** Drives a search by deviations on the workers of a sweep. */
import { restOf, type Turn } from '../../explore/deviations/search/level.ts'
import type { DeviationSearch } from '../../explore/deviations/search/search.ts'
import type { ShareResult } from '../../explore/deviations/search/share.ts'
import { type ModelOrigin, type PortableModel, portableOf } from '../../explore/deviations/search/task.ts'
import { checkLimits, type DeviationLimits, type EarlyEnd, progressOf } from '../../explore/exhaustive/by-deviations.ts'
import type { SearchMonitor, SearchStop } from '../../explore/exhaustive/result.ts'
import type { OpenRunner, Runner } from '../sweep/task.ts'

export interface DeviationJob {
  readonly search: DeviationSearch
  readonly origin: ModelOrigin
  readonly limits: DeviationLimits
  readonly openRunner: OpenRunner
  readonly monitor: SearchMonitor
}

/** A task of this size takes about a twentieth of a second for Raft. */
const TASK_RUNS = 100
/** Results are added in order. With this many tasks for each thread, a slow one does not make the others wait. */
const TASKS_PER_THREAD = 8
/** How often the monitor is called while no result arrives. */
const POLL_INTERVAL_MS = 50

/** A task that has been given to the runner. */
type Pending = Promise<readonly Explored[]>

interface Explored {
  readonly turn: Turn
  readonly result: ShareResult
  /** The task for what the share has left over. */
  readonly rest: Pending | undefined
}

/** Returns why the search has ended early, if it has. What it has found is in `job.search`. */
export async function exploreOnWorkers(job: DeviationJob): Promise<EarlyEnd | undefined> {
  const runner = job.openRunner(Infinity)
  try {
    return await new Driver(job, runner).complete()
  } finally {
    await runner.close()
  }
}

class Driver {
  private readonly job: DeviationJob
  private readonly runner: Runner
  private readonly portables: readonly PortableModel[]
  /** The shares of this level whose results have been added, and their runs. */
  private added = { shares: 0, runs: 0 }

  constructor(job: DeviationJob, runner: Runner) {
    this.job = job
    this.runner = runner
    this.portables = job.search.models.map(({ model }) => portableOf(model, job.origin))
  }

  async complete(): Promise<EarlyEnd | undefined> {
    for (const level of this.job.search.levels()) {
      const end = await this.exploreLevel(level)
      if (end !== undefined) return end
    }
    return undefined
  }

  private async exploreLevel(level: Iterator<Turn>): Promise<EarlyEnd | undefined> {
    const { parallel, sharesMemory } = this.runner
    const maxPending = sharesMemory === true ? TASKS_PER_THREAD * parallel : parallel
    const pending: Pending[] = []
    this.added = { shares: 0, runs: 0 }
    for (;;) {
      while (pending.length < maxPending) {
        const turns = take(level, this.chooseTaskShares())
        if (turns.length === 0) break
        pending.push(this.start(turns))
      }
      const first = pending.shift()
      if (first === undefined) return undefined
      const end = await this.finish(first)
      if (end !== undefined) return end
    }
  }

  private chooseTaskShares(): number {
    const { shares, runs } = this.added
    const taskRuns = this.runner.taskRuns ?? TASK_RUNS
    // A share without runs still repeats its parent. The size grows gradually, since the first shares are a poor sample.
    const fitting = Math.floor((taskRuns * shares) / (runs + shares + 1))
    return Math.max(1, Math.min(fitting, shares))
  }

  private start(turns: readonly Turn[]): Pending {
    const { scenario, plan } = this.job.search.models[0]!.model
    const shares = turns.map(({ share }) => share)
    const models = Object.fromEntries(shares.map(({ model }) => [model, this.portables[model]!]))
    const order = { settings: plan.settings, strategy: 'default', wire: false, verify: false, bail: true } as const
    const task = { kind: 'deviations', scenario: scenario.name, order, input: { models, shares } } as const
    const pending = this.runner.run(task).then((results) =>
      results.map((result, index) => {
        const turn = turns[index]!
        const rest = restOf(turn, result)
        return { turn, result, rest: rest && this.start([rest]) }
      }),
    )
    // An error counts only when it is the task's turn. The search may end before that.
    pending.catch(() => undefined)
    return pending
  }

  /** Adds the results of a task, and of whatever its shares have left over. */
  private async finish(pending: Pending): Promise<EarlyEnd | undefined> {
    const { search, limits } = this.job
    const arrived = await this.waitFor(pending)
    if ('limit' in arrived) return arrived
    for (const { turn, result, rest } of arrived) {
      const limit = checkLimits(search, limits)
      if (limit !== undefined) return limit
      search.add(turn, result)
      if (result.tally.counterexample !== undefined) return 'violation'
      this.added.shares++
      this.added.runs += result.tally.runs
      const end = rest && (await this.finish(rest))
      if (end !== undefined) return end
    }
    return undefined
  }

  private async waitFor(pending: Pending): Promise<readonly Explored[] | SearchStop> {
    const { search, monitor } = this.job
    const { promise: stopped, resolve } = Promise.withResolvers<SearchStop>()
    const poll = (): void => {
      const stop = monitor(progressOf(search))
      if (stop !== undefined) resolve(stop)
    }
    const timer = setInterval(poll, POLL_INTERVAL_MS)
    try {
      poll()
      return await Promise.race([stopped, pending])
    } finally {
      clearInterval(timer)
    }
  }
}

/** Unlike `Iterator.prototype.take`, this leaves the iterator open. */
function take(turns: Iterator<Turn>, count: number): readonly Turn[] {
  const taken: Turn[] = []
  while (taken.length < count) {
    const next = turns.next()
    if (next.done === true) break
    taken.push(next.value)
  }
  return taken
}
