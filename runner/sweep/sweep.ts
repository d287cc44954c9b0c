import { performance } from 'node:perf_hooks'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { SweepMerge, type SweepRequest, type SweepPart, type SweepTotals } from '../../explore/sweep/sweep.ts'
import type { DivergedSeed } from '../../explore/result.ts'
import { aborted, unlessAborted } from '../terminal/interruption.ts'
import type { OpenRunner, Runner, Tasks } from './task.ts'
import { directedSweep, type SweepRange } from './directed.ts'
import { finiteSweep } from './finite.ts'
import {
  chooseLaterPasses,
  countFirstRoundRuns,
  countPassRuns,
  nemesisOf,
  endsSweep,
  type LaterPass,
  stopsPass,
} from '../../explore/sweep/later-passes.ts'
import { followsNewFailure } from '../../explore/sweep/raw-failures.ts'
import { isLaterStrategy, type StrategyName } from '../../explore/strategies/names.ts'
import { MIN_CONCLUSIVE_RUNS } from '../../explore/sweep/fault-evidence.ts'
import { announceFailure, announceInterruption } from '../../reports/progress.ts'
import { describeOtherData } from '../../reports/divergence.ts'

export type { SweepRange }

export interface SweepJob {
  readonly scenario: Scenario
  readonly request: SweepRequest
  readonly range: SweepRange
  readonly openRunner: OpenRunner
  /** The seeds of the whole sweep, across all shards. Set this to let later passes follow a first that finds nothing. */
  readonly laterSeeds?: SweepRange | undefined
  /** Stops once all passes together have shown this many different failures. */
  readonly maxFailures?: number | undefined
  /** Stops early and keeps the partial results. */
  readonly signal: AbortSignal
  /** Called as parts come in. */
  readonly onProgress: (totals: () => SweepTotals, text?: string) => void
  /** Called when a pass begins or continues, with the time that it has taken so far. The first pass is undefined. */
  readonly onPass?: (pass: LaterPass | undefined, range: SweepRange, elapsedMs: number) => void
  /** Called at once with each new kind of failure, each confirmed finding, and an early lack of evidence. */
  readonly onFinding?: (text: string) => void
  readonly onWarning?: (text: string) => void
}

export interface SweepPass {
  readonly strategy: StrategyName
  readonly merge: SweepMerge
  readonly wallMs: number
}

/**
 * The target duration of a task: short enough to honour time limits and interruptions, and long enough to hide
 * overhead.
 */
const TASK_MS = 200
/** Under verification each task starts a worker, whose first runs are slow. */
const VERIFIED_TASK_MS = 8000
const FIRST_VERIFIED_TASK_RUNS = 8
const MAX_RUNS_PER_TASK = 256
/** The grace period after the time limit. Runs that take longer are abandoned. */
const TO_END_MS = 5000
/** Starting a worker takes about as long as this many runs, unless they are of the deployed program. */
const MIN_RUNS_PER_WORKER = 8

/**
 * Runs seeds in parallel and merges the results in seed order, so that the outcome does not depend on the number of
 * workers or the task size. With a time limit, the number of runs depends on real time.
 */
export async function sweep(job: SweepJob): Promise<readonly SweepPass[]> {
  const { search, deployed } = job.scenario
  const runs = search?.isFinite === true ? Infinity : job.range.runs
  const runner = job.openRunner(deployed === undefined ? Math.ceil(runs / MIN_RUNS_PER_WORKER) : runs)
  try {
    return await runPasses(job, runner)
  } finally {
    await runner.close()
  }
}

/** Runs the passes in rounds. Each pass continues with its next seeds, so its totals do not depend on the rounds. */
async function runPasses(job: SweepJob, runner: Runner): Promise<readonly SweepPass[]> {
  const deadlineMs = performance.now() + (job.range.timeLimitMs ?? Infinity)
  const shared: SharedByPasses = { runner, deadlineMs, fingerprints: new Set() }
  const first = new SweepDriver(job, shared)
  const later = new Map<LaterPass, SweepDriver>()
  const { laterSeeds, scenario, request, range, signal } = job
  const mayAlternate = laterSeeds !== undefined && range.shard === undefined
  const finish = (passes: readonly LaterPass[]): readonly SweepPass[] => [
    first.result(),
    ...passes.flatMap((pass) => later.get(pass)?.result() ?? []),
  ]
  for (let roundRuns = mayAlternate ? countFirstRoundRuns(scenario, request) : Infinity; ; roundRuns *= 2) {
    await first.drive(roundRuns)
    const passes = laterSeeds === undefined ? [] : chooseLaterPasses(scenario, request, first.merge.totals())
    for (const [index, pass] of passes.entries()) {
      const passJob = laterJobOf(job, pass)
      if (passJob.range.runs <= 0 || signal.aborted || first.hasEnoughFailures()) continue
      const driver = later.get(pass) ?? new SweepDriver(passJob, shared, pass)
      later.set(pass, driver)
      await driver.drive(countPassRuns(pass, roundRuns))
      if (endsSweep(driver.merge.part(), request)) return finish(passes.slice(0, index + 1))
    }
    if (roundRuns >= range.runs || first.isStopped() || endsSweep(first.merge.part(), request)) return finish(passes)
  }
}

function laterJobOf(job: SweepJob, pass: LaterPass): SweepJob {
  const { range, request } = job
  const { firstSeed, runs } = job.laterSeeds!
  const endSeed = firstSeed + countPassRuns(pass, runs)
  return {
    ...job,
    request: { ...request, strategy: pass.strategy },
    range: { ...range, runs: Math.min(range.runs, endSeed - range.firstSeed) },
  }
}

interface SharedByPasses {
  readonly runner: Runner
  readonly deadlineMs: number
  /** Of the failures that all passes have found. */
  readonly fingerprints: Set<string>
}

/** The first run of a script test, and what repeats it. */
interface FirstRun {
  readonly part: SweepPart
  readonly request: SweepRequest
  readonly input: Tasks['repeat']
}

class SweepDriver {
  private readonly job: SweepJob
  private readonly runner: Runner
  private readonly pass: LaterPass | undefined
  readonly merge: SweepMerge
  private wallMs = 0
  /** Parts that arrived out of order, indexed by first seed. */
  private readonly early = new Map<number, { readonly part: SweepPart; readonly nextSeed: number }>()
  private readonly announced = new Set<string>()
  private readonly fingerprints: Set<string>
  private readonly endSeed: number
  private roundEndSeed = 0
  private readonly deadlineMs: number
  private taskRuns = 1
  private nextSeed: number
  private mergedSeed: number
  /** Aborted at the first failure if `bail` is set, and at the first run that does not end. */
  private readonly bailed = new AbortController()
  /** Aborted when the grace period after the time limit expires. */
  private readonly late = new AbortController()

  constructor(job: SweepJob, { runner, deadlineMs, fingerprints }: SharedByPasses, pass?: LaterPass) {
    const { range, request, scenario } = job
    this.job = job
    this.runner = runner
    this.pass = pass
    this.fingerprints = fingerprints
    this.merge = new SweepMerge(scenario, request.settings, nemesisOf(request))
    this.nextSeed = range.firstSeed
    this.mergedSeed = range.firstSeed
    this.endSeed = Math.min(range.firstSeed + range.runs, Number.MAX_SAFE_INTEGER + 1)
    if (request.verify === true) this.taskRuns = Math.min(FIRST_VERIFIED_TASK_RUNS, range.runs)
    this.taskRuns = runner.taskRuns ?? this.taskRuns
    this.deadlineMs = deadlineMs
  }

  result(): SweepPass {
    return { strategy: this.job.request.strategy ?? 'default', merge: this.merge, wallMs: Math.round(this.wallMs) }
  }

  hasEnoughFailures(): boolean {
    return this.fingerprints.size >= (this.job.maxFailures ?? Infinity)
  }

  isStopped(): boolean {
    return this.over() || this.hasEnoughFailures() || performance.now() >= this.deadlineMs
  }

  /** Continues until the pass has made this many runs, or all of its own. */
  async drive(totalRuns: number): Promise<void> {
    const { range, request, onPass } = this.job
    const startedMs = performance.now()
    const leftMs = Math.max(0, this.deadlineMs - startedMs)
    onPass?.(this.pass, { ...range, timeLimitMs: range.timeLimitMs && this.wallMs + leftMs }, this.wallMs)
    this.roundEndSeed = Math.min(this.endSeed, range.firstSeed + totalRuns)
    const toEndMs = request.verify === true ? 2 * VERIFIED_TASK_MS : TO_END_MS
    const waits = range.timeLimitMs === undefined || this.runner.taskRuns !== undefined
    const timer = waits ? undefined : setTimeout(() => this.late.abort(), leftMs + toEndMs)
    // The job's signal outlives this sweep, so the listener on it must be removed.
    const ended = new AbortController()
    const stopSignals = [this.job.signal, this.bailed.signal, this.late.signal]
    const stopped = Promise.race(stopSignals.map((signal) => aborted(signal, ended.signal)))
    try {
      await this.driveOn(stopped)
    } finally {
      this.wallMs += performance.now() - startedMs
      clearTimeout(timer)
      ended.abort()
    }
  }

  private async driveOn(stopped: Promise<void>): Promise<void> {
    if (this.job.scenario.search?.isFinite === true) return await this.finish()
    if (this.job.scenario.search !== undefined) return await this.direct(stopped)
    const lanes = Array.from({ length: this.runner.parallel }, () => this.lane())
    await Promise.race([Promise.all(lanes), stopped])
    if (this.job.signal.aborted) this.announceInterruption()
  }

  /** Results are merged in seed order, so the first unmerged seed is the one that has been running longest. */
  private announceInterruption(): void {
    const { scenario, request, onFinding } = this.job
    if (scenario.asyncNodes === undefined || this.mergedSeed === this.nextSeed) return
    const isPreparing = this.runner.isLoading === true && this.mergedSeed === this.job.range.firstSeed
    onFinding?.(announceInterruption(isPreparing ? undefined : this.mergedSeed, request))
  }

  private finish(): Promise<void> {
    const { job, merge } = this
    const run = (request: SweepRequest, firstSeed: number): Promise<SweepPart> => {
      job.onProgress(() => merge.totals(), request.recipes?.[firstSeed]?.script?.progress)
      return this.part({ firstSeed, count: 1 }, request)
    }
    const announce = (text: string): void => job.onFinding?.(text)
    return finiteSweep(
      { ...job, parallel: this.runner.parallel, run, announce, isInterrupted: () => job.signal.aborted },
      merge,
    )
  }

  private async direct(stopped: Promise<void>): Promise<void> {
    const { job, merge, runner } = this
    let first: Promise<FirstRun> | undefined
    const run = async (request: SweepRequest, firstSeed: number): Promise<SweepPart> => {
      job.onProgress(() => merge.totals())
      const isFirst = first === undefined
      first ??= this.runFirst(request, firstSeed)
      const part = isFirst ? (await first).part : await this.part({ firstSeed, count: 1 }, request)
      // If the sweep has already returned its result, never resolve, so that this late part cannot change it.
      return this.over() ? await new Promise(() => {}) : part
    }
    const continues = (part: SweepPart | undefined): boolean => {
      if (part !== undefined) this.noteFailures(part)
      if (part !== undefined && stopsPass(part, job.request)) this.bailed.abort()
      return !this.isStopped()
    }
    await Promise.race([directedSweep({ ...job, parallel: runner.parallel, run, continues }, merge), stopped])
    if (first === undefined || job.signal.aborted || this.late.signal.aborted) return
    // The first run is repeated at the end, to detect state that later runs have leaked too.
    const { request, input } = await first
    const diverged = await unlessAborted(this.repeat(request, input), job.signal)
    if (diverged !== undefined) merge.addDivergence(diverged)
  }

  /** Makes the first run of a script test in such a way that a later one can be compared with it. */
  private async runFirst(request: SweepRequest, seed: number): Promise<FirstRun> {
    const input = { firstSeed: seed, count: 1 }
    if (request.verify === true) return { request, input: { seed }, part: await this.part(input, request) }
    const task = { kind: 'print', scenario: this.job.scenario.name, order: request, input } as const
    const { part, prints } = await this.runner.run(task)
    return { request, input: { seed, earlier: prints[0]! }, part }
  }

  private async lane(): Promise<void> {
    while (!this.isStopped() && this.nextSeed < this.roundEndSeed) {
      const startedMs = performance.now()
      const firstSeed = this.nextSeed
      const count = Math.min(this.taskRuns, this.roundEndSeed - firstSeed, this.runsBeforeEarlyCheck())
      this.nextSeed += count
      const input = { firstSeed, count }
      const part = await (firstSeed === this.job.range.firstSeed ? this.checkedPart(input) : this.part(input))
      if (this.over()) return
      this.early.set(firstSeed, { part, nextSeed: firstSeed + count })
      this.mergeInOrder()
      this.chooseTaskRuns((performance.now() - startedMs) / count)
    }
  }

  private over(): boolean {
    return this.bailed.signal.aborted || this.late.signal.aborted || this.job.signal.aborted
  }

  private mergeInOrder(): void {
    for (
      let next = this.early.get(this.mergedSeed);
      next !== undefined && !this.over();
      next = this.early.get(this.mergedSeed)
    ) {
      this.early.delete(this.mergedSeed)
      this.merge.add(next.part)
      this.noteFailures(next.part)
      if (stopsPass(next.part, this.job.request)) this.bailed.abort()
      if (this.mergedSeed < this.earlyCheckSeed && next.nextSeed >= this.earlyCheckSeed) this.checkEarlyEvidence()
      this.mergedSeed = next.nextSeed
    }
    this.job.onProgress(() => this.merge.totals())
  }

  private get earlyCheckSeed(): number {
    return this.job.range.firstSeed + MIN_CONCLUSIVE_RUNS
  }

  /** A task ends where the early check is made, so that the check does not depend on the speed of the workers. */
  private runsBeforeEarlyCheck(): number {
    const runs = this.earlyCheckSeed - this.nextSeed
    return runs > 0 && this.runner.taskRuns === undefined ? runs : Infinity
  }

  private checkEarlyEvidence(): void {
    const { request, range, onFinding } = this.job
    if (isLaterStrategy(request.strategy) || this.earlyCheckSeed >= this.endSeed) return
    const gap = this.merge.findEarlyGap()
    if (gap === undefined) return
    onFinding?.(`UNKNOWN so far: ${gap.text}`)
    // A rare fault may still come, and a shard must run all its seeds to be merged.
    if (gap.lacks === 'successes' && request.bail === true && range.shard === undefined) this.bailed.abort()
  }

  private noteFailures({ failures }: SweepPart): void {
    for (const failure of failures) {
      this.fingerprints.add(failure.fingerprint)
      if (this.announced.has(failure.fingerprint) || followsNewFailure(failure)) continue
      this.announced.add(failure.fingerprint)
      this.job.onFinding?.(announceFailure(failure, this.job.request))
    }
  }

  /** Every pass checks that its first seed repeats, because a failure of other code could not be replayed. */
  private async checkedPart(input: Tasks['sweep']): Promise<SweepPart> {
    // The check costs two more runs, and a pass of long runs has only a few.
    if (this.job.request.strategy === 'long') return await this.part(input)
    const diverged = await this.repeat(this.job.request, { seed: input.firstSeed })
    const part = await this.part(input)
    if (diverged === undefined) return part
    return { ...part, diverged: [diverged, ...part.diverged.filter(({ seed }) => seed !== diverged.seed)] }
  }

  private async repeat(request: SweepRequest, input: Tasks['repeat']): Promise<DivergedSeed | undefined> {
    const task = { kind: 'repeat', scenario: this.job.scenario.name, order: request, input } as const
    const { diverged, otherDataEvent } = await this.runner.run(task)
    if (otherDataEvent !== undefined) this.job.onWarning?.(describeOtherData(otherDataEvent))
    return diverged
  }

  private async part(input: Tasks['sweep'], request = this.job.request): Promise<SweepPart> {
    const { scenario } = this.job
    const shared = { scenario: scenario.name, order: request, input }
    if (request.verify === true) return this.runner.verify({ kind: 'print', ...shared })
    return await this.runner.run({ kind: 'sweep', ...shared })
  }

  private chooseTaskRuns(msPerRun: number): void {
    if (this.runner.taskRuns !== undefined) return
    const wanted = Math.round((this.job.request.verify === true ? VERIFIED_TASK_MS : TASK_MS) / msPerRun)
    // Grow by at most a factor of two, since a worker's first runs are slow. Shrink near the end to keep all workers
    // busy.
    const share = Math.ceil((this.roundEndSeed - this.nextSeed) / (this.runner.parallel * 2))
    this.taskRuns = Math.max(1, Math.min(wanted, this.taskRuns * 2, share, MAX_RUNS_PER_TASK))
  }
}
