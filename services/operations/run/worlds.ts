import type { DirectedRun } from '../../../explore/scenario/directed-search.ts'
import {
  type Experiment,
  type ExperimentResult,
  hasMissed,
  type Preparation,
  type Trial,
  type TrialResult,
  unique,
} from '../trial.ts'

/** Part of a search: it yields batches of runs, and receives their results. */
export type Planning<Result> = Generator<readonly DirectedRun[], Result, readonly unknown[]>

/** Ends the check. Without a message, a run has failed and reports the reason itself. */
export class Inconclusive extends Error {}

/** Shows that a world whose stores were reset still behaves like a new one. */
export interface Canary {
  readonly trialOf: (operation: string) => Trial
  readonly passes: (result: TrialResult) => boolean
}

const MAX_TRIALS_PER_WORLD = 96
/** Clocks start 106 minutes before midnight, after which data that is kept by the day would differ. */
const MAX_WAITING_PER_WORLD_MS = 70 * 60_000

/** Distributes trials over runs. */
export class Worlds {
  readonly seed: number
  private readonly settleMs: number
  private readonly digests = new Map<string, number>()
  private readonly fresh = new Map<string, TrialResult>()
  /** What the latest run found after `setup`. */
  start!: ExperimentResult
  phase = 'learning from serial runs'

  constructor(seed: number, settleMs: number) {
    this.settleMs = settleMs
    this.seed = seed
  }

  *run(experiments: readonly Experiment[], cached: readonly unknown[] = []): Planning<readonly ExperimentResult[]> {
    if (experiments.length === 0) return []
    const results = (yield experiments.map((experiment, index) => ({
      seed: this.seed + (experiment.isShifted === true ? 1 : 0),
      script: {
        experiment,
        cached: cached[index],
        progress: `${this.phase}, world ${index + 1} of ${experiments.length}`,
      },
    }))) as readonly (ExperimentResult | undefined)[]
    return results.map((result, index) => {
      if (result?.isComplete !== true) throw new Inconclusive('')
      const { idleMs, isShifted = false } = experiments[index]!
      const key = `${idleMs} ${isShifted}`
      if (result.digest !== (this.digests.get(key) ?? result.digest))
        throw new Inconclusive(
          'setup is not deterministic: it left different data in two worlds. Keep its counters and clients inside it.',
        )
      this.digests.set(key, result.digest)
      return (this.start = result)
    })
  }

  /** Runs each trial in a new world. */
  *separately(trials: readonly Trial[], preparation: Preparation): Planning<readonly TrialResult[]> {
    const keyOf = (trial: Trial): string => JSON.stringify([trial, preparation])
    const needed = [...new Map(trials.map((trial) => [keyOf(trial), trial]))].filter(([key]) => !this.fresh.has(key))
    const runs = yield* this.run(needed.map(([, trial]) => ({ ...preparation, trials: [trial] })))
    for (const [index, [key]] of needed.entries()) this.fresh.set(key, runs[index]!.results[0]!)
    return trials.map((trial) => this.fresh.get(keyOf(trial))!)
  }

  /** Runs many trials per simulation, and repeats them in smaller groups if state leaked from one to another. */
  *together(trials: readonly Trial[], preparation: Preparation, canary: Canary): Planning<readonly TrialResult[]> {
    const done = new Map<Trial, TrialResult>()
    for (let groups = this.groupsOf(trials); groups.length > 0;) {
      const withCanaries = (group: readonly Trial[]): readonly Trial[] => [
        ...group,
        ...unique(group.flatMap(({ operations }) => operations)).map(canary.trialOf),
      ]
      const runs = yield* this.run(groups.map((group) => ({ ...preparation, trials: withCanaries(group) })))
      groups = groups
        .flatMap((group, index) => {
          const { results } = runs[index]!
          if (!results.slice(group.length).every(canary.passes)) return split(group, 4)
          for (const [at, result] of results.slice(0, group.length).entries())
            if (at === 0 || !hasMissed(result)) done.set(group[at]!, result)
          return [group.slice(results.length)]
        })
        .filter(({ length }) => length > 2)
      this.phase = `repeating ${trials.length - done.size} trials in smaller groups`
    }
    const rest = trials.filter((trial) => !done.has(trial))
    for (const [index, result] of (yield* this.separately(rest, preparation)).entries()) done.set(rest[index]!, result)
    return trials.map((trial) => done.get(trial)!)
  }

  private groupsOf(trials: readonly Trial[]): (readonly Trial[])[] {
    const waitMsOf = ({ kind, waitMs = this.settleMs }: Trial): number =>
      kind === 'serial' || kind === 'race' ? waitMs : this.settleMs
    const groups: Trial[][] = []
    let leftMs = 0
    for (const trial of trials) {
      if (leftMs <= 0 || groups.at(-1)!.length === MAX_TRIALS_PER_WORLD) {
        groups.push([])
        leftMs = MAX_WAITING_PER_WORLD_MS
      }
      groups.at(-1)!.push(trial)
      leftMs -= waitMsOf(trial)
    }
    return groups
  }
}

function split(trials: readonly Trial[], parts: number): (readonly Trial[])[] {
  const size = Math.ceil(trials.length / parts)
  return Array.from({ length: parts }, (_, index) => trials.slice(index * size, (index + 1) * size))
}
