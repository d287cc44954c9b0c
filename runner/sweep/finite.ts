/** Drives a search that ends by itself, with the same result however many runs are in progress at once. */
import { performance } from 'node:perf_hooks'
import {
  type Branch,
  type Branching,
  type DirectedRun,
  isBranch,
  type SearchControl,
  SKIPPED,
  withBranches,
} from '../../explore/scenario/directed-search.ts'
import type { SweepMerge, SweepPart } from '../../explore/sweep/sweep.ts'
import { type DirectedJob, inOrder, recipeFor, SEEDS } from './directed.ts'
import { TimeBudget } from './time-budget.ts'

/** A finite search is never cut off: it is asked to stop, and then reports what it has. */
export interface FiniteJob extends Omit<DirectedJob, 'continues'> {
  readonly isInterrupted: () => boolean
  readonly announce: SearchControl['announce']
}

/** What one item of a batch has done. */
interface Done {
  /** What the search gets to know of it. */
  readonly answer: unknown
  readonly parts: readonly SweepPart[]
}

export function finiteSweep(job: FiniteJob, merge: SweepMerge): Promise<void> {
  return new FiniteSweep(job, merge).complete()
}

class FiniteSweep {
  private readonly job: FiniteJob
  private readonly merge: SweepMerge
  private readonly seed: number
  private readonly budget: TimeBudget
  private readonly control: SearchControl
  private readonly announced = new Set<string>()
  /** The runs that wait for one of `job.parallel` places. */
  private readonly waiting: (() => void)[] = []
  private running = 0

  constructor(job: FiniteJob, merge: SweepMerge) {
    const { scenario, range, request } = job
    const startedMs = performance.now()
    const elapsedMs = (): number => performance.now() - startedMs
    const budgetMs = Math.min(range.timeLimitMs ?? Infinity, scenario.search!.timeBudgetMs ?? Infinity)
    this.job = job
    this.merge = merge
    this.seed = (range.wholeFirstSeed ?? range.firstSeed) % SEEDS
    this.budget = new TimeBudget(budgetMs, elapsedMs)
    this.control = {
      shard: range.shard,
      routes: range.routes,
      elapsedMs,
      isStopping: () =>
        job.isInterrupted() || this.budget.isUsedUp() || (this.announced.size > 0 && request.bail === true),
      announce: (text) => {
        if (this.announced.has(text)) return
        this.announced.add(text)
        this.budget.addFinding()
        job.announce(text)
      },
      finish: (result) => merge.addCheck(result),
    }
  }

  async complete(): Promise<void> {
    const search = withBranches(this.job.scenario.search!.start)(this.seed, this.control)
    this.merge.addFacts(await this.drive(search, 0, (part) => this.merge.add(part)))
  }

  /** Numbers the runs from `first`, and passes on their parts in the order in which one worker would finish them. */
  private async drive<Result>(
    search: Branching<Result>,
    first: number,
    add: (part: SweepPart) => void,
  ): Promise<Result> {
    let count = first
    let batch = search.next([])
    while (batch.done !== true) {
      const tasks = batch.value.map((item) => {
        const index = count++
        return (): Promise<Done> => (isBranch(item) ? this.follow(item, index) : this.runInTurn(item, index))
      })
      const answers: unknown[] = []
      await inOrder(tasks, this.job, ({ answer, parts }) => {
        answers.push(answer)
        for (const part of parts) add(part)
        return true
      })
      batch = search.next(answers)
    }
    return batch.value
  }

  private async follow({ branch }: Branch, first: number): Promise<Done> {
    const parts: SweepPart[] = []
    const answer = await this.drive(branch, first, (part) => parts.push({ ...part, lesson: undefined }))
    return { answer, parts }
  }

  private async runInTurn(run: DirectedRun, index: number): Promise<Done> {
    if (this.running < this.job.parallel) this.running++
    else await new Promise<void>((resolve) => this.waiting.push(resolve))
    try {
      return await this.run(run, index)
    } finally {
      const next = this.waiting.shift()
      if (next === undefined) this.running--
      else next()
    }
  }

  private async run(run: DirectedRun, index: number): Promise<Done> {
    const { job, budget, control, seed } = this
    const isSkipped = run.isSkippable === true ? control.isStopping() : run.isConfirming === true && budget.isOverdue()
    if (isSkipped) return { answer: SKIPPED, parts: [] }
    const isReport = run.script.cached !== undefined
    const timeLeftMs = budget.leftMs()
    // Verification repeats each run, which must then do the same.
    const mayEndEarly = Number.isFinite(timeLeftMs) && !isReport && job.request.verify !== true
    const script = mayEndEarly ? { ...run.script, timeLeftMs } : run.script
    const recipes = { [seed + index]: recipeFor(job, { ...run, script }, seed, index) }
    const beganMs = control.elapsedMs()
    const part = await job.run({ ...job.request, recipes }, seed + index)
    budget.addRun(
      control.elapsedMs() - beganMs,
      isReport ? 'report' : run.isConfirming === true ? 'confirmation' : 'search',
    )
    return { answer: part.lesson, parts: run.isAdvisory === true ? [] : [part] }
  }
}
