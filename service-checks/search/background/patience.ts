/** Repeats a fault with a day to recover, if a job that is leased or due later may still change its outcome. */
import type { Remark } from '../../results/operation-results.ts'
import { unique } from '../data/lists.ts'
import { pathOf } from '../data/paths.ts'
import { serialTrial, type Trial, type TrialResult, withFullWait } from '../data/trial.ts'
import { acceptingEntry } from '../explain/known.ts'
import { type Anomaly, checkOf, namesIn } from '../judge/anomaly.ts'
import { judge } from '../judge/judge.ts'
import { SerialRuns } from '../judge/serial-runs.ts'
import { longTimersOf } from '../learn/jobs.ts'
import { type Knowledge, masksOf } from '../learn/learn.ts'
import { MAX_SKIP_MS, ROUNDS_FOR_A_DAY } from '../data/skips.ts'
import { type Planning, unlessStopped, type Worlds } from '../run/worlds.ts'
import { LongRuns } from './long-runs.ts'

const FAULTS = new Set<Trial['kind']>(['lose', 'stall', 'kill'])

export class Patience {
  /** The trials that replace those whose outcome has changed. */
  readonly results: TrialResult[] = []
  readonly remarks: Remark[] = []
  private readonly worlds: Worlds
  private readonly usual: Knowledge
  private readonly preparation: Knowledge['preparation']
  private readonly longRuns: LongRuns
  /** The outcomes that waiting has not changed. Other trials that end alike are not repeated. */
  private readonly final = new Set<string>()

  constructor(worlds: Worlds, usual: Knowledge) {
    this.worlds = worlds
    this.usual = usual
    this.preparation = { ...usual.preparation, rounds: ROUNDS_FOR_A_DAY, maxSkipMs: usual.maxSkipMs ?? MAX_SKIP_MS }
    this.longRuns = new LongRuns(worlds, usual, this.preparation)
  }

  /** Returns the trials whose outcome stands, and those that there was no time to repeat. */
  *review(
    results: readonly TrialResult[],
    serial: SerialRuns,
  ): Planning<{ standing: readonly TrialResult[]; unreviewed: readonly Trial[] }> {
    if (!this.worlds.can('skip time')) return { standing: results, unreviewed: [] }
    const standing: TrialResult[] = []
    const unreviewed: Trial[] = []
    for (const result of results) {
      const isReplaced = yield* unlessStopped(this.replaces(result, serial))
      if (isReplaced === undefined) unreviewed.push(result.trial)
      else if (!isReplaced) standing.push(result)
    }
    return { standing, unreviewed }
  }

  /** The serial runs with which to compare the trials of these operations. */
  *references(
    labels: readonly string[] = unique(this.results.flatMap(({ trial }) => trial.operations)),
  ): Planning<{ knowledge: Knowledge; references: readonly TrialResult[] }> {
    const knowledge = yield* this.longRuns.learn(labels)
    const trials = [...labels.map((label) => serialTrial(label, label)), { kind: 'restart', operations: [] } as const]
    return { knowledge, references: yield* this.worlds.separately(trials, this.preparation) }
  }

  private *replaces(result: TrialResult, serial: SerialRuns): Planning<boolean> {
    const { trial } = result
    if (!FAULTS.has(trial.kind) || result.hit === undefined) return false
    const { anomalies, excused = [] } = judge(result, serial)
    const queued = excused.filter(({ excuse }) => excuse === 'job queue')
    // Such as a retry in five minutes.
    const newTimers = Math.max(0, longTimersOf(result) - longTimersOf(this.usual.profile.single(trial.operations[0]!)))
    const others = withoutCrashes(anomalies)
    const mayAllChange = others.length > 0 && others.every((one) => this.mayChange(one))
    const isOpen = anomalies.length > 0 ? mayAllChange : queued.length + newTimers > 0
    const paths = unique([...anomalies.flatMap(({ differences }) => differences), ...queued].map(pathOf)).sort()
    const outcome = JSON.stringify([
      trial.operations,
      anomalies.map(checkOf),
      anomalies.map(valuesOf),
      paths,
      newTimers,
    ])
    if (!isOpen || this.final.has(outcome)) return false

    const patient = yield* this.changedByWaiting(result, anomalies, serial)
    if (patient === undefined) this.final.add(outcome)
    else this.results.push(patient)
    return patient !== undefined
  }

  private *changedByWaiting(
    result: TrialResult,
    before: readonly Anomaly[],
    serial: SerialRuns,
  ): Planning<TrialResult | undefined> {
    const trial = withFullWait(result.trial)
    const [patient] = yield* this.worlds.separately([trial], this.preparation)
    if (patient!.hit === undefined || serial.comparer.differences(patient!.changes, result.changes).length === 0)
      return undefined

    const { knowledge, references } = yield* this.references(trial.operations)
    const { spec, idle, singles } = knowledge.profile
    if (singles.length === 0) return undefined
    const serialRuns = references.filter((one) => one.trial.kind === 'serial')
    const later = new SerialRuns(spec, masksOf(knowledge, references), [idle, ...singles, ...serialRuns])
    const { anomalies } = judge(patient!, later)
    // The patient trial replaces the other, so it must still show the crash.
    if (result.crashes.length > 0 && patient!.crashes.length === 0) return undefined
    const hasOtherAnomaly = anomalies.some((one) => !before.some((other) => checkOf(other) === checkOf(one)))
    if (hasOtherAnomaly) return patient
    const isRepaired = before.length > 0 && withoutCrashes(anomalies).length === 0
    if (!isRepaired || before.some((one) => this.isErased(one, later))) return undefined
    // A trial with a short wait may only have needed the rest of `settle`.
    if (result.trial.waitMs === undefined || result.timers.some(({ delayMs }) => delayMs > spec.settleMs))
      this.remarks.push({ kind: 'repaired later', operations: namesIn(spec, result) })
    return patient
  }

  /** Whether a missing effect only stops showing because a job has purged such data from the serial runs too. */
  private isErased({ differences, result }: Anomaly, later: SerialRuns): boolean {
    const visible = new Set(later.effectOf(result.trial.operations[0]!).map(({ table }) => table))
    return differences.some(({ table, column, serial }) => {
      const isStateOfJob = column !== undefined && this.usual.profile.isPolled(table)
      const isRemains = column === undefined && serial === undefined
      const isUndone = result.calls.every(({ outcome }) => outcome !== 'ok')
      return !visible.has(table) && !isStateOfJob && !isRemains && !isUndone
    })
  }

  private mayChange(anomaly: Anomaly): boolean {
    const { spec, idleSteps } = this.usual.profile
    const hasJobs = idleSteps.length > 0 || anomaly.result.timers.length > 0
    return hasJobs && ['lost', 'half done'].includes(checkOf(anomaly)) && acceptingEntry(spec, anomaly) === undefined
  }
}

/** A crash is a finding of its own. The job that it has interrupted may still be delivered again. */
function withoutCrashes(anomalies: readonly Anomaly[]): readonly Anomaly[] {
  return anomalies.filter((anomaly) => checkOf(anomaly) !== 'crash')
}

function valuesOf({ differences }: Anomaly): readonly unknown[] {
  return differences.map(({ now, serial }) => [now, serial])
}
