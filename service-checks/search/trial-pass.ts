/** Plans the races and faults of the operations, tries the most promising first, and confirms what they show. */
import type { OperationsResult, ResetCost, UnknownReason } from '../results/operation-results.ts'
import type { SearchControl } from '../../explore/scenario/directed-search.ts'
import { announcementOf, progressText } from '../reports/operations/progress.ts'
import { type Pass, withPass } from './background/background.ts'
import { Patience } from './background/patience.ts'
import { Confirmer } from './confirm.ts'
import { canCarryOut, type Executor } from './data/executor.ts'
import { minus, unique } from './data/lists.ts'
import type { Spec } from './data/spec.ts'
import { BACKGROUND_WORK, type Preparation, type Trial, type TrialResult } from './data/trial.ts'
import { findingOf } from './explain/finding.ts'
import { resultOf } from './explain/result.ts'
import { judge } from './judge/judge.ts'
import { deriveRequests } from './learn/derive.ts'
import { claimsOf } from './learn/jobs.ts'
import { type Knowledge, masksOf } from './learn/learn.ts'
import { type Memory, resetFor } from './learn/memory.ts'
import type { Profile } from './learn/profile.ts'
import { resetCheckOf } from './learn/reset-check.ts'
import { type Plan, planTrials } from './plan/plan.ts'
import { CoveredHolds } from './run/covered-holds.ts'
import { Scheduler } from './run/scheduler.ts'
import { Inconclusive, type Planning, STOPPED_EARLY, unlessStopped, type Worlds } from './run/worlds.ts'

/**
 * The trials after which findings are confirmed. Small waves report early, and large ones keep many cores busy. The sizes
 * do not depend on the machine, so that the result does not either.
 */
const FIRST_WAVE_TRIALS = 192
const MAX_WAVE_TRIALS = 1536

export interface PassSetting {
  /** What the first serial runs have shown. */
  readonly learned: Knowledge
  /** Adds what is known about background work. The first call takes worlds that run for days. */
  readonly withBackground: () => Planning<Knowledge>
  readonly memory: Memory
  /** Applies to the trials. Findings are always confirmed with that of the serial runs. */
  readonly preparation: Preparation
  readonly costs: readonly ResetCost[]
}

/** Whether other searches wait for this one to race its operations with themselves, and then to try their faults. */
export function canPause({ scope }: Spec): boolean {
  return scope !== undefined && scope.alone.length > 0
}

export class TrialPass {
  private readonly worlds: Worlds
  private readonly setting: PassSetting
  private readonly control: SearchControl
  private readonly results = new Map<Trial, TrialResult>()
  private readonly covered = new CoveredHolds()
  /** The trials that have run, but that there was no time to judge. */
  private readonly unjudged: Trial[] = []
  private coveredCount = 0
  private trialsMs = 0
  private scheduler!: Scheduler
  private profile!: Profile
  private plan!: Plan
  private trials!: readonly Trial[]

  constructor(worlds: Worlds, setting: PassSetting, control: SearchControl) {
    this.worlds = worlds
    this.setting = setting
    this.control = control
  }

  *run(): Planning<OperationsResult> {
    const { worlds, setting } = this
    const pauses = canPause(setting.learned.profile.spec)
    // What replicas repeat on their own would make every reset look incomplete.
    const first = pauses && worlds.start.replicas.length === 0 ? setting.learned : yield* setting.withBackground()
    yield* this.prepare(first)
    const isSelfRace = (trial: Trial): boolean => pauses && trial.kind === 'race' && !this.isPair(trial)
    const selfRaces = this.trials.filter(isSelfRace)
    const early = selfRaces.length > 0 ? yield* this.raceWithItself(selfRaces, first) : undefined
    if (pauses) yield []

    const ready = yield* unlessStopped(this.allReferences())
    if (ready === undefined && early === undefined) throw new Inconclusive([STOPPED_EARLY])
    if (ready === undefined) {
      const result = yield* this.resultOf(early!.confirmer, first)
      // The trials of background work have not been planned.
      const isStopped = result.unknown.some(({ kind }) => kind === 'stopped')
      return isStopped ? result : { ...result, unknown: [...result.unknown, STOPPED_EARLY] }
    }
    const { knowledge, confirmer } = ready
    if (early !== undefined) yield* worlds.confirming(confirmer.add(early.results))
    const patience = new Patience(worlds, knowledge)
    const rest = this.trials.filter((trial) => !isSelfRace(trial))
    const pairs = rest.filter((trial) => pauses && this.isPair(trial))
    const others = rest.filter((trial) => !pauses || !this.isPair(trial))
    for (const wave of wavesOf(others)) yield* this.tryWave(wave, confirmer, patience)
    if (pauses) yield []
    for (const wave of wavesOf(pairs)) yield* this.tryWave(wave, confirmer, patience)

    if (patience.results.length === 0) return yield* this.resultOf(confirmer, knowledge)
    const later = yield* unlessStopped(worlds.confirming(patience.references()))
    if (later === undefined) this.unjudged.push(...patience.results.map(({ trial }) => trial))
    const result = yield* this.resultOf(confirmer, knowledge)
    if (later === undefined) return result
    return withPass(
      { ...result, remarks: [...result.remarks, ...patience.remarks] },
      yield* confirmPass(worlds, { ...later, results: patience.results }, this.control),
    )
  }

  private *prepare(knowledge: Knowledge): Planning<void> {
    const { worlds } = this
    const { memory, preparation } = this.setting
    this.scheduler = new Scheduler(worlds, {
      preparation,
      settleMs: knowledge.profile.spec.settleMs,
      check: resetCheckOf(knowledge.profile, masksOf(knowledge)),
      resetFor: (operations) => resetFor(memory, operations),
    })
    this.profile = yield* deriveRequests(worlds, knowledge, (trials) =>
      this.scheduler.run(trials, () => 'deriving other arguments'),
    )
    const plan = planTrials(this.profile, worlds.derivations, memory, knowledge.learner.origins)
    this.plan = feasiblePart(plan, worlds.executor)
    this.trials = trialsOfShard(this.plan, this.control.shard)
  }

  /** Most bugs show here, so this neither waits for the other references nor learns about background work. */
  private *raceWithItself(
    races: readonly Trial[],
    known: Knowledge,
  ): Planning<{ confirmer: Confirmer; results: readonly TrialResult[] }> {
    const references = this.plan.references.filter((trial) => trial.kind === 'serial' && !this.isPair(trial))
    // They share a world, in which a race comes first: it alone meets what a process does only on its first call.
    yield* this.perform([...races.slice(0, 1), ...references, ...races.slice(1)])
    const results = this.distinctResults(races)
    let confirmer = this.confirmerOf(known, references)
    // A queue may count the attempts of a job differently in a race, which is no finding.
    const hasQueue = this.profile.labels.some((label) => claimsOf(this.profile, label).length > 0)
    if (hasQueue && results.some((result) => judge(result, confirmer.serial).anomalies.length > 0))
      confirmer = this.confirmerOf(yield* this.worlds.confirming(this.setting.withBackground()), references)
    yield* this.worlds.confirming(confirmer.add(results))
    return { confirmer, results }
  }

  private *allReferences(): Planning<{ knowledge: Knowledge; confirmer: Confirmer }> {
    const knowledge = yield* this.setting.withBackground()
    yield* this.perform(this.plan.references.filter((trial) => !this.results.has(trial)))
    return { knowledge, confirmer: this.confirmerOf(knowledge, this.plan.references) }
  }

  private confirmerOf(knowledge: Knowledge, references: readonly Trial[]): Confirmer {
    if (!references.every((trial) => this.results.has(trial))) throw new Inconclusive([STOPPED_EARLY])
    const { profile, setting } = this
    const results = references.map((trial) => this.results.get(trial)!)
    return newConfirmer(this.worlds, { ...knowledge, profile, memory: setting.memory }, results, this.control)
  }

  private *tryWave(wave: readonly Trial[], confirmer: Confirmer, patience: Patience): Planning<void> {
    yield* this.perform(wave)
    const reviewed = patience.review(this.distinctResults(wave), confirmer.serial)
    const { standing, unreviewed } = yield* this.worlds.confirming(reviewed)
    this.unjudged.push(...unreviewed)
    yield* this.worlds.confirming(confirmer.add(standing))
  }

  private *perform(trials: readonly Trial[]): Planning<void> {
    const total = this.plan.references.length + this.trials.length
    const before = this.results.size
    const msPerTrial = before === 0 ? undefined : this.trialsMs / before
    const beganMs = this.control.elapsedMs()
    const results = yield* this.scheduler.run(trials, (done, isRepeating) =>
      progressText(before + done, total, isRepeating, msPerTrial && msPerTrial * (total - before - done)),
    )
    this.trialsMs += this.control.elapsedMs() - beganMs
    for (const [trial, result] of results) this.results.set(trial, result)
  }

  private distinctResults(trials: readonly Trial[]): readonly TrialResult[] {
    const results = trials.flatMap((trial) => this.results.get(trial) ?? [])
    const kept = this.covered.withoutRepeats(results)
    this.coveredCount += results.length - kept.length
    return kept
  }

  private *resultOf(confirmer: Confirmer, knowledge: Knowledge): Planning<OperationsResult> {
    const { profile, plan } = this
    const { unjudged, ...confirmed } = yield* this.worlds.confirming(confirmer.reportAll())
    const untried = [...this.trials.filter((trial) => !this.results.has(trial)), ...this.unjudged, ...unjudged]
    const pairs = this.trials.filter((trial) => profile.spec.scope !== undefined && this.isPair(trial))
    return resultOf({
      ...confirmed,
      ...plan,
      profile,
      prunedTrials: plan.prunedTrials + this.coveredCount,
      resetCosts: [...this.setting.costs, ...this.scheduler.costs],
      unchecked: [...knowledge.unchecked, ...stoppedBefore(profile.spec, untried, pairs)],
    })
  }

  private isPair({ operations }: Trial): boolean {
    return unique(operations.map((label) => this.worlds.derivations[label]?.from ?? label)).length > 1
  }
}

function newConfirmer(
  worlds: Worlds,
  knowledge: Knowledge,
  references: readonly TrialResult[],
  control: SearchControl,
): Confirmer {
  return new Confirmer(worlds, knowledge, references, (anomaly) =>
    control.announce(announcementOf(findingOf(knowledge.profile.spec, anomaly))),
  )
}

/** Judges trials that have other serial runs than the ordinary ones. */
export function* confirmPass(worlds: Worlds, pass: Pass, control: SearchControl): Planning<OperationsResult> {
  const { knowledge, references, results, untried = [] } = pass
  const { profile } = knowledge
  const confirmer = newConfirmer(worlds, knowledge, references, control)
  yield* worlds.confirming(confirmer.add(results))
  const { unjudged, ...confirmed } = yield* worlds.confirming(confirmer.reportAll())
  const unchecked = stoppedBefore(profile.spec, [...untried, ...unjudged])
  return resultOf({ ...confirmed, profile, skippedPairs: [], prunedTrials: 0, resetCosts: [], unchecked })
}

/** `pairs` are the races of different operations, if they were tried after all others. */
function stoppedBefore(spec: Spec, untried: readonly Trial[], pairs: readonly Trial[] = []): UnknownReason[] {
  const namesOf = (trials: readonly Trial[]): string[] =>
    unique(trials.flatMap((trial) => trial.operations.map((label) => spec.operations[label]!.name)))
  const names = namesOf(untried)
  const operations = names.length === 0 ? [BACKGROUND_WORK] : names
  const onlyInPairs = minus(names, namesOf(minus(untried, pairs)))
  const reason = { kind: 'stopped', untried: untried.length, operations } as const
  return untried.length === 0 ? [] : [{ ...reason, ...(onlyInPairs.length > 0 && { onlyInPairs }) }]
}

function feasiblePart(plan: Plan, executor: Executor): Plan {
  const feasible = (trials: readonly Trial[]): Trial[] => trials.filter((trial) => canCarryOut(executor, trial))
  return { ...plan, references: feasible(plan.references), units: plan.units.map(feasible) }
}

/** Every shard runs all references, so that all judge alike. */
function trialsOfShard({ units }: Plan, { index, of }: SearchControl['shard'] = { index: 1, of: 1 }): readonly Trial[] {
  return units.filter((_, position) => position % of === index - 1).flat()
}

function wavesOf(trials: readonly Trial[]): (readonly Trial[])[] {
  const waves: (readonly Trial[])[] = []
  for (
    let start = 0, size = FIRST_WAVE_TRIALS;
    start < trials.length;
    start += size, size = Math.min(2 * size, MAX_WAVE_TRIALS)
  )
    waves.push(trials.slice(start, start + size))
  return waves
}
