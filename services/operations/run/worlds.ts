import type { UnknownReason } from '../../../checks/operation-results.ts'
import type { DirectedRun } from '../../../explore/scenario/directed-search.ts'
import { unique } from '../data/lists.ts'
import type { Derivations } from '../data/spec.ts'
import {
  type Experiment,
  type ExperimentResult,
  hasMissed,
  type Preparation,
  type Trial,
  type TrialResult,
  type WorldStart,
} from '../data/trial.ts'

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

/** Shows that a world whose stores were reset still behaves like a new one. */
export interface ResetCheck {
  readonly trialOf: (operation: string) => Trial
  readonly passes: (result: TrialResult) => boolean
}

/** A failed reset check repeats all trials of its world, so a world should not hold too many. */
const MAX_TRIALS_PER_WORLD = 96
/** Clocks start 106 minutes before midnight, after which data that is kept by the day would differ. */
const MAX_WAITING_PER_WORLD_MS = 70 * 60_000
/** The parts into which a group is split after its reset check has failed. */
const SPLIT_PARTS = 4
/** With its reset check, a smaller group would cost as much as a world for each trial. */
const MIN_GROUP_SIZE = 3

/** Distributes trials over runs. */
export class Worlds {
  readonly seed: number
  /** What the latest run without a variation found after `setup`. */
  start!: WorldStart
  /** The derived requests that trials may name. */
  derivations: Derivations = {}
  phase = 'learning from serial runs'
  private readonly settleMs: number
  private readonly digests = new Map<number, number>()
  private readonly fresh = new Map<string, TrialResult>()

  constructor(seed: number, settleMs: number) {
    this.settleMs = settleMs
    this.seed = seed
  }

  /** `cached` gives each run results that it needs from other runs. */
  *run(experiments: readonly Experiment[], cached: readonly unknown[] = []): Planning<readonly ExperimentResult[]> {
    if (experiments.length === 0) return []
    const lessons = (yield experiments.map((experiment, index) => ({
      seed: this.seed,
      script: {
        experiment: this.withDerivations(experiment),
        cached: cached[index],
        progress: `${this.phase}, world ${index + 1} of ${experiments.length}`,
      },
    }))) as readonly (ExperimentResult | undefined)[]
    return lessons.map((lesson, index) => {
      if (lesson?.results === undefined) throw new Inconclusive([])
      const { idleMs, variation, trials } = experiments[index]!
      if (variation === undefined && trials[0]?.startsInTurn !== true) this.noteStart(lesson.start!, idleMs)
      return lesson
    })
  }

  /** Runs each trial in a new world, unless that has been done before. */
  *separately(trials: readonly Trial[], preparation: Preparation): Planning<readonly TrialResult[]> {
    const keyOf = (trial: Trial): string => JSON.stringify([trial, preparation])
    const needed = [...new Map(trials.map((trial) => [keyOf(trial), trial]))].filter(([key]) => !this.fresh.has(key))
    const runs = yield* this.run(needed.map(([, trial]) => ({ ...preparation, trials: [trial] })))
    for (const [index, [key]] of needed.entries()) this.fresh.set(key, runs[index]!.results[0]!)
    return trials.map((trial) => this.fresh.get(keyOf(trial))!)
  }

  /** Runs many trials per world, and repeats them in smaller groups if state has leaked from one to another. */
  *together(trials: readonly Trial[], preparation: Preparation, check: ResetCheck): Planning<readonly TrialResult[]> {
    const done = new Map<Trial, TrialResult>()
    const withChecks = (group: readonly Trial[]): readonly Trial[] => {
      const labels = group.flatMap(({ operations }) => operations)
      return [...group, ...unique(labels.map((label) => this.derivations[label]?.from ?? label)).map(check.trialOf)]
    }
    for (let groups = this.groupsOf(trials); groups.length > 0;) {
      const runs = yield* this.run(groups.map((group) => ({ ...preparation, trials: withChecks(group) })))
      const remaining = groups.flatMap((group, index) => {
        const { results } = runs[index]!
        if (!results.slice(group.length).every(check.passes)) return split(group, SPLIT_PARTS)
        // A step that only a new world takes, such as filling a cache, is missed by all trials but the first.
        for (const [at, result] of results.slice(0, group.length).entries())
          if (at === 0 || !hasMissed(result)) done.set(group[at]!, result)
        return [group.slice(results.length)]
      })
      groups = remaining.filter(({ length }) => length >= MIN_GROUP_SIZE)
      if (groups.length > 0) this.phase = `repeating ${trials.length - done.size} trials in smaller groups`
    }
    const rest = trials.filter((trial) => !done.has(trial))
    for (const [index, result] of (yield* this.separately(rest, preparation)).entries()) done.set(rest[index]!, result)
    return trials.map((trial) => done.get(trial)!)
  }

  /** Divides trials into groups that each fit into one world. */
  groupsOf(trials: readonly Trial[], maxWaitingMs = MAX_WAITING_PER_WORLD_MS): (readonly Trial[])[] {
    const groups: Trial[][] = []
    let leftMs = 0
    for (const trial of trials) {
      const trialMs = this.durationMsOf(trial)
      if (leftMs < trialMs || groups.length === 0 || groups.at(-1)!.length === MAX_TRIALS_PER_WORLD) {
        groups.push([])
        leftMs = maxWaitingMs
      }
      groups.at(-1)!.push(trial)
      leftMs -= trialMs
    }
    return groups
  }

  /** An estimate of the virtual time that a trial takes. */
  private durationMsOf({ kind, waitMs = this.settleMs, pauseMs = 0, gapMs = 0, laterWaitMs = 0 }: Trial): number {
    const settleMs = kind === 'serial' || kind === 'race' ? waitMs : this.settleMs
    return (kind === 'background' ? this.settleMs : pauseMs) + gapMs + settleMs + laterWaitMs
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

function split(trials: readonly Trial[], parts: number): (readonly Trial[])[] {
  const size = Math.ceil(trials.length / parts)
  return Array.from({ length: parts }, (_, index) => trials.slice(index * size, (index + 1) * size))
}
