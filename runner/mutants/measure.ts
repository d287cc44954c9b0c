import type { Trial } from '../../explore/mutants/mutants.ts'
import { isOver, type Oracle, type TrialProgress, UNBEGUN } from '../../explore/mutants/trial.ts'
import type { Catalogue } from '../project/catalogue.ts'
import { aborted } from '../terminal/interruption.ts'
import type { Runner } from '../sweep/task.ts'
import { WorkerPool } from '../sweep/worker-pool.ts'

export interface MeasureJob {
  readonly catalogue: Catalogue
  /** In execution order. */
  readonly trials: readonly Trial[]
  readonly oracle: Oracle
  readonly jobs: number
  /** A wall-clock limit. */
  readonly timeLimitMs?: number | undefined
  /** Stops early and keeps the partial results. */
  readonly signal: AbortSignal
  /** The progress saved by an earlier measurement, by trial key. */
  readonly kept: ReadonlyMap<string, TrialProgress>
  /** Called whenever a trial advances. */
  readonly onProgress: (trial: Trial, progress: TrialProgress, all: ReadonlyMap<string, TrialProgress>) => void
}

/** The target duration of a slice, short enough to honour time limits and interruptions with little lost work. */
const SLICE_MS = 1000
const FIRST_SLICE_RUNS = 8

/**
 * Runs trials in parallel, in slices. Each trial stops at exactly the run that decides it, so the result does not
 * depend on the number of workers or the slice size.
 */
export async function measure(job: MeasureJob): Promise<ReadonlyMap<string, TrialProgress>> {
  const progress = new Map(job.kept)
  const pending = job.trials.filter(
    ({ key, mutant }) => !isOver(progress.get(key) ?? UNBEGUN, job.oracle, mutant.budgetRuns),
  )
  const lanes = Math.max(1, Math.min(job.jobs, pending.length))
  const runners = Array.from({ length: lanes }, () => new WorkerPool(job.catalogue, 1))
  const deadlineMs = performance.now() + (job.timeLimitMs ?? Infinity)
  const shouldContinue = (): boolean => !job.signal.aborted && performance.now() < deadlineMs
  const lane = async (runner: Runner): Promise<void> => {
    for (let trial = pending.shift(); trial !== undefined && shouldContinue(); trial = pending.shift()) {
      await carryOut(job, runner, trial, progress, shouldContinue)
    }
  }
  try {
    await Promise.race([Promise.all(runners.map(lane)), aborted(job.signal)])
    return new Map(progress)
  } finally {
    await Promise.all(runners.map((runner) => runner.close()))
  }
}

async function carryOut(
  { oracle, signal, onProgress }: MeasureJob,
  runner: Runner,
  trial: Trial,
  all: Map<string, TrialProgress>,
  shouldContinue: () => boolean,
): Promise<void> {
  const { key, firstSeed, strategy, mutant } = trial
  const { scenario, settings, budgetRuns } = mutant
  let begun = all.get(key) ?? UNBEGUN
  let runs = FIRST_SLICE_RUNS
  while (!isOver(begun, oracle, budgetRuns) && shouldContinue()) {
    const startedMs = performance.now()
    const count = Math.min(runs, budgetRuns - begun.runs)
    const input = { firstSeed, begun, oracle, count }
    const done = await runner.run({ kind: 'trial', scenario: scenario.name, order: { settings, strategy }, input })
    if (signal.aborted) return
    const msPerRun = (performance.now() - startedMs) / Math.max(1, done.runs - begun.runs)
    runs = Math.max(1, Math.min(runs * 2, Math.round(SLICE_MS / msPerRun)))
    begun = done
    all.set(key, done)
    onProgress(trial, done, all)
  }
}
