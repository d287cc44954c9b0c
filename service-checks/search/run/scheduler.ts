/** Distributes trials over worlds, with the cheapest reset that makes each start like a new world. */
import type { ResetCost } from '../../results/operation-results.ts'
import { unique } from '../data/lists.ts'
import {
  type Experiment,
  type ExperimentResult,
  hasMissed,
  type Preparation,
  type Trial,
  type TrialResult,
} from '../data/trial.ts'
import type { Planning, Worlds } from './worlds.ts'

/** What happens before a trial, from the cheapest to the costliest. */
export type Reset = 'data' | 'restart' | 'world'

/** Shows that a world that has been reset still behaves like a new one. */
export interface ResetCheck {
  readonly trialOf: (operation: string) => Trial
  readonly passes: (result: TrialResult) => boolean
  readonly passesAfterRestart: (result: TrialResult) => boolean
}

export interface ScheduleOptions {
  readonly preparation: Preparation
  readonly settleMs: number
  readonly check: ResetCheck
  /** The reset that a trial of these operations needs. */
  readonly resetFor: (operations: readonly string[]) => Reset
}

/** The trials of one world. */
interface Batch {
  readonly trials: readonly Trial[]
  readonly reset: Reset
}

/** A failed reset check repeats all trials of its world, so a world should not hold too many. */
const MAX_TRIALS_PER_WORLD = 96
/** Leaves room for the reset checks, and for waits that the estimate does not know of, before midnight. */
const MAX_WAITING_PER_WORLD_MS = 70 * 60_000
/** The parts into which a batch is split after its reset check has failed. */
const SPLIT_PARTS = 4
/** With its reset check, a smaller batch would cost as much as a world for each trial. */
const MIN_BATCH_SIZE = 3
/** The share of a login's lifetime to fill with trials. The rest is for the reset checks. */
const USABLE_LIFETIME = 0.7

export class Scheduler {
  /** What has forced a costlier reset, once for each kind. */
  readonly costs: ResetCost[] = []
  private readonly worlds: Worlds
  private readonly options: ScheduleOptions
  private maxWaitingMs = MAX_WAITING_PER_WORLD_MS
  private canRestart = true

  constructor(worlds: Worlds, options: ScheduleOptions) {
    this.worlds = worlds
    this.options = options
  }

  /** Returns the results in order, without those that a stop has prevented. `progressAt` gets the number that are done. */
  *run(
    trials: readonly Trial[],
    progressAt: (done: number, isRepeating: boolean) => string,
  ): Planning<ReadonlyMap<Trial, TrialResult>> {
    const done = new Map<Trial, TrialResult>()
    const byReset = Map.groupBy(trials, (trial) => this.resetOf(trial))
    let batches = [...byReset].flatMap(([reset, some]) => this.batchesOf(some, reset))
    for (let round = 0; batches.length > 0; round++) {
      const current = batches
      let started = done.size
      const runs = yield* this.worlds.runUnlessStopped(
        current.map((batch) => this.experimentOf(batch)),
        (index) => ({ progress: progressAt((started += current[index - 1]?.trials.length ?? 0), round > 0) }),
      )
      batches = current.flatMap((batch, index) => (runs[index] ? this.accept(batch, runs[index], done) : []))
    }
    return new Map(trials.flatMap((trial) => (done.has(trial) ? [[trial, done.get(trial)!] as const] : [])))
  }

  private originalOf(label: string): string {
    return this.worlds.derivations[label]?.from ?? label
  }

  private resetOf({ operations }: Trial): Reset {
    return this.options.resetFor(operations.map((label) => this.originalOf(label)))
  }

  private batchesOf(trials: readonly Trial[], wanted: Reset): Batch[] {
    const reset = wanted === 'restart' && !this.canRestart ? 'world' : wanted
    if (reset === 'world') return trials.map((trial) => ({ trials: [trial], reset }))
    return groupsOf(trials, this.options.settleMs, this.maxWaitingMs).flatMap((group) =>
      group.length < MIN_BATCH_SIZE ? this.batchesOf(group, 'world') : { trials: group, reset },
    )
  }

  private experimentOf({ trials, reset }: Batch): Experiment {
    const { preparation, check } = this.options
    if (reset === 'world') return { ...preparation, trials }
    const labels = unique(trials.flatMap(({ operations }) => operations.map((label) => this.originalOf(label))))
    const restartsBefore = reset === 'restart' ? 'all' : undefined
    return { ...preparation, trials, checks: labels.map(check.trialOf), restartsBefore, recovers: true }
  }

  /** Keeps the results that can be trusted, and returns the batches with which to repeat the others. */
  private accept(
    { trials, reset }: Batch,
    { results, checks, costs }: ExperimentResult,
    done: Map<Trial, TrialResult>,
  ): Batch[] {
    for (const cost of costs) {
      this.note(cost)
      if (cost.kind === 'expiry') this.maxWaitingMs = Math.min(this.maxWaitingMs, USABLE_LIFETIME * cost.afterMs)
    }
    const { passes, passesAfterRestart } = this.options.check
    const failed = checks.find((result) => !(reset === 'restart' ? passesAfterRestart : passes)(result))
    if (failed !== undefined) {
      const { operation, text: response } = failed.calls[0]!
      this.note({ kind: reset === 'restart' ? 'setup in memory' : 'leftover', operation, response })
      if (reset === 'restart') this.canRestart = false
      const partSize = Math.ceil(trials.length / SPLIT_PARTS)
      if (reset === 'restart' || partSize < MIN_BATCH_SIZE) return this.batchesOf(trials, 'restart')
      const parts = Array.from({ length: SPLIT_PARTS }, (_, part) =>
        trials.slice(part * partSize, (part + 1) * partSize),
      )
      return parts.flatMap((part) => this.batchesOf(part, reset))
    }
    // A step that only a fresh process takes, such as filling a cache, is missed by all trials but the first.
    const isValid = (result: TrialResult, index: number): boolean => index === 0 || !hasMissed(result)
    for (const [index, result] of results.entries()) if (isValid(result, index)) done.set(trials[index]!, result)
    const missed = trials.slice(0, results.length).filter((trial) => !done.has(trial))
    return [
      ...this.batchesOf(missed, reset === 'data' && this.worlds.can('kill') ? 'restart' : 'world'),
      ...this.batchesOf(trials.slice(results.length), reset),
    ]
  }

  private note(cost: ResetCost): void {
    if (!this.costs.some(({ kind }) => kind === cost.kind)) this.costs.push(cost)
  }
}

/** Divides trials into groups that each fit into one world. */
export function groupsOf(trials: readonly Trial[], settleMs: number, maxWaitingMs: number): (readonly Trial[])[] {
  const groups: Trial[][] = []
  let leftMs = 0
  for (const trial of trials) {
    const trialMs = estimatedMs(trial, settleMs)
    if (groups.length === 0 || leftMs < trialMs || groups.at(-1)!.length === MAX_TRIALS_PER_WORLD) {
      groups.push([])
      leftMs = maxWaitingMs
    }
    groups.at(-1)!.push(trial)
    leftMs -= trialMs
  }
  return groups
}

/** The virtual time that a trial takes. After a fault, a pending timer extends the wait to all of `settle`. */
function estimatedMs({ kind, waitMs, pauseMs = 0, gapMs = 0, laterWaitMs = 0 }: Trial, settleMs: number): number {
  const finalWaitMs = kind === 'serial' || kind === 'race' ? (waitMs ?? settleMs) : settleMs
  return pauseMs + gapMs + finalWaitMs + laterWaitMs
}
