import type { UnknownReason } from '../../../checks/operation-results.ts'
import { type DirectedRun, SKIPPED } from '../../../explore/scenario/directed-search.ts'
import type { Derivations } from '../data/spec.ts'
import type { Experiment, ExperimentResult, Preparation, Trial, TrialResult, WorldStart } from '../data/trial.ts'

/** Part of a search: it yields batches of runs, and receives their results. */
export type Planning<Result> = Generator<readonly DirectedRun[], Result, readonly unknown[]>

/** Ends the check. Without reasons, a run has failed and reports why itself. */
export class Inconclusive extends Error {
  readonly reasons: readonly UnknownReason[]

  constructor(reasons: readonly UnknownReason[]) {
    super('the check cannot continue')
    this.reasons = reasons
  }
}

/** The reason for a stop that comes before the races and faults. */
export const STOPPED_EARLY: UnknownReason = { kind: 'stopped', untried: undefined, operations: [] }

/** Asks for the runs of a search, and remembers the results of trials that had a world of their own. */
export class Worlds {
  readonly seed: number
  /** What the latest run without a variation found after `setup`. */
  start!: WorldStart
  /** The derived requests that trials may name. */
  derivations: Derivations = {}
  private isConfirming = false
  private readonly digests = new Map<number, number>()
  private readonly fresh = new Map<string, TrialResult>()

  constructor(seed: number) {
    this.seed = seed
  }

  /** `cached` gives each run results that it needs from other runs. */
  *run(experiments: readonly Experiment[], cached: readonly unknown[] = []): Planning<readonly ExperimentResult[]> {
    const lessons = yield* this.runUnlessStopped(experiments, (index) => ({
      cached: cached[index],
      progress: `${this.isConfirming ? 'confirming findings' : 'learning from serial runs'}, world ${index + 1} of ${experiments.length}`,
    }))
    if (lessons.includes(undefined)) throw new Inconclusive([STOPPED_EARLY])
    return lessons as readonly ExperimentResult[]
  }

  /** Has undefined for the runs that were skipped because the search is stopping. */
  *runUnlessStopped(
    experiments: readonly Experiment[],
    scriptOf: (index: number) => Pick<DirectedRun['script'], 'cached' | 'progress'>,
  ): Planning<readonly (ExperimentResult | undefined)[]> {
    if (experiments.length === 0) return []
    const lessons = (yield experiments.map((experiment, index) => ({
      seed: this.seed,
      isSkippable: !this.isConfirming,
      script: { ...scriptOf(index), experiment: this.withDerivations(experiment) },
    }))) as readonly (ExperimentResult | typeof SKIPPED | undefined)[]
    return lessons.map((lesson, index) => {
      if (lesson === SKIPPED) return undefined
      if (lesson?.results === undefined) throw new Inconclusive([])
      const { idleMs, variation, trials } = experiments[index]!
      if (variation === undefined && trials[0]?.startsInTurn !== true) this.noteStart(lesson.start!, idleMs)
      return lesson
    })
  }

  /** Findings are confirmed even after the search has been asked to stop. */
  *confirming<Result>(work: Planning<Result>): Planning<Result> {
    this.isConfirming = true
    const result = yield* work
    this.isConfirming = false
    return result
  }

  /** Runs each trial in a new world, unless that has been done before. */
  *separately(trials: readonly Trial[], preparation: Preparation): Planning<readonly TrialResult[]> {
    const keyOf = (trial: Trial): string => JSON.stringify([trial, preparation])
    const needed = [...new Map(trials.map((trial) => [keyOf(trial), trial]))].filter(([key]) => !this.fresh.has(key))
    const runs = yield* this.run(needed.map(([, trial]) => ({ ...preparation, trials: [trial] })))
    for (const [index, [key]] of needed.entries()) this.fresh.set(key, runs[index]!.results[0]!)
    return trials.map((trial) => this.fresh.get(keyOf(trial))!)
  }

  private withDerivations(experiment: Experiment): Experiment {
    const trials = [...experiment.trials, ...(experiment.confirms?.references ?? [])]
    const labels = new Set(trials.flatMap(({ operations }) => operations))
    const used = Object.entries(this.derivations).filter(([label]) => labels.has(label))
    return used.length === 0 ? experiment : { ...experiment, derivations: Object.fromEntries(used) }
  }

  private noteStart(start: WorldStart, idleMs: number): void {
    if (start.digest !== (this.digests.get(idleMs) ?? start.digest)) throw new Inconclusive([{ kind: 'setup varies' }])
    this.digests.set(idleMs, start.digest)
    this.start = start
  }
}
