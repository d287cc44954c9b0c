import type { Capability, UnknownReason } from '../../results/operation-results.ts'
import type { Evidence, Executor, ExperimentRequest, Planning } from '../data/executor.ts'
import { distinct } from '../data/lists.ts'
import { SerialStates } from '../data/serial-states.ts'
import type { Derivations } from '../data/spec.ts'
import {
  type Experiment,
  type ExperimentResult,
  type Preparation,
  serialTrial,
  type Trial,
  type TrialResult,
  type WorldStart,
} from '../data/trial.ts'
import { firstDifference } from './first-difference.ts'

export type { Planning }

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

/** Returns undefined if a stop has prevented some of the work. */
export function* unlessStopped<Result>(work: Planning<Result>): Planning<Result | undefined> {
  try {
    return yield* work
  } catch (error) {
    if (error instanceof Inconclusive && error.reasons.includes(STOPPED_EARLY)) return undefined
    throw error
  }
}

/** Asks for the runs of a search, and remembers the results of trials that had a world of their own. */
export class Worlds {
  readonly executor: Executor
  /** What the latest run without a variation found after `setup`. */
  start!: WorldStart
  /** The derived requests that trials may name. */
  derivations: Derivations = {}
  readonly serialStates = new SerialStates()
  private isConfirming = false
  /** By the idle time after `setup`. */
  private readonly firstStarts = new Map<number, WorldStart>()
  private readonly variantsOfId = new Map<string, readonly string[]>()
  private readonly fresh = new Map<string, TrialResult>()

  constructor(executor: Executor) {
    this.executor = executor
  }

  can(capability: Capability): boolean {
    return this.executor.capabilities.includes(capability)
  }

  *run(experiments: readonly Experiment[], evidence: readonly Evidence[] = []): Planning<readonly ExperimentResult[]> {
    const results = yield* this.runUnlessStopped(experiments, (index) => ({
      evidence: evidence[index],
      progress: this.progressAt(index, experiments.length),
    }))
    if (!results.every((result) => result !== undefined)) throw new Inconclusive([STOPPED_EARLY])
    return results
  }

  /** Has undefined for the runs that were skipped because the search is stopping. */
  *runUnlessStopped(
    experiments: readonly Experiment[],
    detailsOf: (index: number) => Pick<ExperimentRequest, 'evidence' | 'progress'>,
  ): Planning<readonly (ExperimentResult | undefined)[]> {
    if (experiments.length === 0) return []
    if (!this.can('kill') && experiments.some(({ restartsBefore }) => restartsBefore !== undefined))
      throw new Inconclusive([{ kind: 'needs restart' }])
    const answers = yield experiments.map((experiment, index) => ({
      ...detailsOf(index),
      experiment: {
        ...this.withDerivations(experiment),
        ...(index === 0 && !this.firstStarts.has(experiment.idleMs) && { reportsRows: true }),
      },
      isSkippable: !this.isConfirming,
      // A finding that has been confirmed is always reported.
      isConfirming: this.isConfirming && experiment.confirms === undefined,
    }))
    const results = answers.map((answer) => {
      if (answer.status === 'failed') throw new Inconclusive([])
      return answer.status === 'done' ? answer.result : undefined
    })
    for (const [index, result] of results.entries())
      if (result !== undefined && hasUsualStart(experiments[index]!)) {
        this.serialStates.add(result)
        yield* this.noteStart(result.start!, experiments[index]!)
      }
    return results
  }

  /** Numbers the different findings that have one id, over all passes of the search. */
  ordinalOf(id: string, variant: unknown): number {
    const variants = [...new Set([...(this.variantsOfId.get(id) ?? []), JSON.stringify(variant)])]
    this.variantsOfId.set(id, variants)
    return variants.indexOf(JSON.stringify(variant))
  }

  /** Findings are confirmed even after the search has been asked to stop, for as long as its time budget allows. */
  *confirming<Result>(work: Planning<Result>): Planning<Result> {
    this.isConfirming = true
    try {
      return yield* work
    } finally {
      this.isConfirming = false
    }
  }

  /** Runs each trial in a new world, unless that has been done before. */
  *separately(trials: readonly Trial[], preparation: Preparation): Planning<readonly TrialResult[]> {
    const needed = distinct(trials).filter((trial) => !this.hasRun(trial, preparation))
    const runs = yield* this.runUnlessStopped(
      needed.map((trial) => ({ ...preparation, trials: [trial] })),
      (index) => ({ progress: this.progressAt(index, needed.length) }),
    )
    for (const [index, run] of runs.entries())
      if (run !== undefined) this.fresh.set(keyOf(needed[index]!, preparation), run.results[0]!)
    if (runs.includes(undefined)) throw new Inconclusive([STOPPED_EARLY])
    return trials.map((trial) => this.fresh.get(keyOf(trial, preparation))!)
  }

  /** Whether `separately` has the result already. */
  hasRun(trial: Trial, preparation: Preparation): boolean {
    return this.fresh.has(keyOf(trial, preparation))
  }

  private progressAt(index: number, count: number): string {
    return `${this.isConfirming ? 'confirming findings' : 'learning from serial runs'}, world ${index + 1} of ${count}`
  }

  private withDerivations(experiment: Experiment): Experiment {
    const trials = [...experiment.trials, ...(experiment.confirms?.references ?? [])]
    const labels = new Set(trials.flatMap(({ operations }) => operations))
    const used = Object.entries(this.derivations).filter(([label]) => labels.has(label))
    return used.length === 0 ? experiment : { ...experiment, derivations: Object.fromEntries(used) }
  }

  private *noteStart(start: WorldStart, { idleMs, reportsRows }: Experiment): Planning<void> {
    const first = this.firstStarts.get(idleMs) ?? start
    this.firstStarts.set(idleMs, first)
    this.start = start
    if (start.digest === first.digest) return
    // One more world, which ends the check with the value if it differs too.
    if (reportsRows !== true && first.rows !== undefined)
      yield* this.run([{ idleMs, trials: [serialTrial()], reportsRows: true }])
    throw new Inconclusive([
      { kind: 'setup varies', difference: first.rows && start.rows && firstDifference(first.rows, start.rows) },
    ])
  }
}

function keyOf(trial: Trial, preparation: Preparation): string {
  return JSON.stringify([trial, preparation])
}

function hasUsualStart({ variation, trials }: Experiment): boolean {
  return variation === undefined && trials[0]?.startsInTurn !== true
}
