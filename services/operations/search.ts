/** Learns from serial runs, tries races and faults, and confirms what it finds. See docs/internals/verdicts.md. */
import type { OperationsResult, ResetCost, UnknownReason } from '../../checks/operation-results.ts'
import type { SearchControl } from '../../explore/scenario/directed-search.ts'
import { announcementOf, progressText } from '../../reports/operations/progress.ts'
import { learnBackground, type Pass, tryJobs, withPass } from './background/background.ts'
import { Patience } from './background/patience.ts'
import { Confirmer } from './confirm.ts'
import { canCarryOut, CAPABILITIES, type Executor } from './data/executor.ts'
import { distinct, minus, unique } from './data/lists.ts'
import type { Spec } from './data/spec.ts'
import { BACKGROUND_WORK, type Preparation, type Trial } from './data/trial.ts'
import { findingOf } from './explain/finding.ts'
import { resultOf } from './explain/result.ts'
import { deriveRequests } from './learn/derive.ts'
import { type Knowledge, learn, masksOf } from './learn/learn.ts'
import { obstacleToReset, resetFor } from './learn/memory.ts'
import { resetCheckOf } from './learn/reset-check.ts'
import { type Plan, planTrials } from './plan/plan.ts'
import { CoveredHolds } from './run/covered-holds.ts'
import { Scheduler } from './run/scheduler.ts'
import { Inconclusive, type Planning, STOPPED_EARLY, Worlds } from './run/worlds.ts'

/** A simulation that takes more events than this to start and run `setup` counts as expensive to restart. */
const MANY_SETUP_EVENTS = 1500
/** Outlasts the five minutes for which many caches keep their entries. */
const CACHE_EXPIRY_MS = 330_000
/**
 * The trials after which findings are confirmed. Small waves report early, and large ones keep many cores busy. The sizes
 * do not depend on the machine, so that the result does not either.
 */
const FIRST_WAVE_TRIALS = 192
const MAX_WAVE_TRIALS = 1536

const UNATTENDED: SearchControl = { elapsedMs: () => 0, isStopping: () => false, announce: () => {} }

/**
 * Returns undefined if a run has failed before the trials could be judged. That run reports the failure.
 * A search with a `scope` may yield an empty batch when only races of different operations are left, so that its caller
 * can do more urgent work first.
 */
export function* searchOperations(
  spec: Spec,
  executor: Executor,
  control = UNATTENDED,
): Planning<OperationsResult | undefined> {
  const worlds = new Worlds(executor)
  try {
    const background = yield* learnBackground(worlds, yield* learn(spec, worlds))
    const { knowledge } = background
    const { memory, preparation } = knowledge
    if (memory.kind === 'none') executor.keepOrigins?.(knowledge.learner.origins)
    const dirty = memory.kind === 'some' ? [{ kind: 'memory', operations: memory.dirty } as const] : []
    const costs = memory.kind === 'everywhere' ? [memory.cause] : dirty
    const early = yield* checkWithExpiredCaches(worlds, knowledge, control)
    const pauses = spec.scope !== undefined && background.jobs === undefined
    const usual = early ?? (yield* checkAll(worlds, knowledge, preparation, costs, control, pauses))
    const lacking = minus(CAPABILITIES, executor.capabilities).map(
      (capability) => ({ kind: 'capability', capability }) as const,
    )
    const result = { ...usual, omissions: distinct([...usual.omissions, ...background.omissions, ...lacking]) }
    if (background.jobs === undefined) return result
    return withPass(result, yield* confirmPass(worlds, yield* tryJobs(worlds, background.jobs, control.shard), control))
  } catch (error) {
    if (!(error instanceof Inconclusive)) throw error
    if (error.reasons.length === 0) return undefined
    const nothing = {
      trials: [],
      missedSteps: 0,
      prunedTrials: 0,
      resetCosts: [],
      known: {},
      repaired: [],
      omissions: [],
      remarks: [],
    }
    return { ...nothing, settleMs: spec.settleMs, unknown: error.reasons }
  }
}

/** A shortcut for expensive worlds whose memory is only a cache. It may find a bug sooner, but cannot give a pass. */
function* checkWithExpiredCaches(
  worlds: Worlds,
  knowledge: Knowledge,
  control: SearchControl,
): Planning<OperationsResult | undefined> {
  const { profile, preparation, memory } = knowledge
  const isWorthwhile = memory.kind !== 'none' && worlds.start.setupEvents > MANY_SETUP_EVENTS
  if (!isWorthwhile || obstacleToReset(worlds, profile) !== undefined) return undefined
  const check = resetCheckOf(profile, masksOf(knowledge))
  const expired = {
    ...preparation,
    idleMs: Math.max(CACHE_EXPIRY_MS, preparation.idleMs),
    resetIdleMs: CACHE_EXPIRY_MS,
  }
  const probes = [...profile.labels, ...profile.labels].map(check.trialOf)
  const [probe] = yield* worlds.run([{ ...expired, trials: probes }])
  if (probe!.results.length < probes.length || !probe!.results.every(check.passes)) return undefined
  const costs = [{ kind: 'cache' } as const]
  const result = yield* checkAll(worlds, { ...knowledge, memory: { kind: 'none' } }, expired, costs, control)
  return result.trials.some(({ findings }) => findings.length > 0) ? result : undefined
}

/** `preparation` applies to the trials. Findings are always confirmed with that of the serial runs. */
function* checkAll(
  worlds: Worlds,
  learned: Knowledge,
  preparation: Preparation,
  knownCosts: readonly ResetCost[],
  control: SearchControl,
  pausesBeforePairs = false,
): Planning<OperationsResult> {
  const { memory } = learned
  const scheduler = new Scheduler(worlds, {
    preparation,
    settleMs: learned.profile.spec.settleMs,
    check: resetCheckOf(learned.profile, masksOf(learned)),
    resetFor: (operations) => resetFor(memory, operations),
  })
  const profile = yield* deriveRequests(worlds, learned, (trials) =>
    scheduler.run(trials, () => 'deriving other arguments'),
  )
  const plan = feasiblePart(planTrials(profile, worlds.derivations, memory, learned.learner.origins), worlds.executor)
  const trials = trialsOfShard(plan, control.shard)

  const total = plan.references.length + trials.length
  const beganMs = control.elapsedMs()
  let pausedMs = 0
  const progressFrom = (before: number): ((done: number, isRepeating: boolean) => string) => {
    const msPerTrial = before === 0 ? undefined : (control.elapsedMs() - beganMs - pausedMs) / before
    return (done, isRepeating) =>
      progressText(before + done, total, isRepeating, msPerTrial && msPerTrial * (total - before - done))
  }
  const references = yield* scheduler.run(plan.references, progressFrom(0))
  if (references.length < plan.references.length) throw new Inconclusive([STOPPED_EARLY])

  const confirmer = new Confirmer(worlds, { ...learned, profile }, references, (anomaly) =>
    control.announce(announcementOf(findingOf(profile.spec, anomaly))),
  )
  const patience = new Patience(worlds, learned)
  const covered = new CoveredHolds()
  let [triedCount, coveredCount] = [0, 0]
  const untried: Trial[] = []
  const isPair = ({ operations }: Trial): boolean =>
    unique(operations.map((label) => worlds.derivations[label]?.from ?? label)).length > 1
  const pairs = pausesBeforePairs ? trials.filter(isPair) : []
  const pairWaves = wavesOf(pairs)
  for (const wave of [...wavesOf(trials.filter((trial) => !pausesBeforePairs || !isPair(trial))), ...pairWaves]) {
    if (wave === pairWaves[0]) pausedMs += yield* pause(control)
    const results = yield* scheduler.run(wave, progressFrom(references.length + triedCount))
    triedCount += results.length
    if (results.length < wave.length)
      untried.push(
        ...minus(
          wave,
          results.map(({ trial }) => trial),
        ),
      )
    const distinctResults = covered.withoutRepeats(results)
    coveredCount += results.length - distinctResults.length
    const standing = yield* worlds.confirming(patience.review(distinctResults, confirmer.serial))
    yield* worlds.confirming(confirmer.add(standing))
  }
  const confirmed = yield* worlds.confirming(confirmer.reportAll())

  const resetCosts = [...knownCosts, ...scheduler.costs]
  const prunedTrials = plan.prunedTrials + coveredCount
  const unchecked = [...learned.unchecked, ...stoppedBefore(profile.spec, untried, pairs)]
  const result = resultOf({ ...confirmed, ...plan, prunedTrials, profile, resetCosts, unchecked })
  if (patience.results.length === 0) return result
  const patient = { ...(yield* worlds.confirming(patience.references())), results: patience.results }
  return withPass(
    { ...result, remarks: [...result.remarks, ...patience.remarks] },
    yield* confirmPass(worlds, patient, control),
  )
}

/** Judges trials that have other serial runs than the ordinary ones. */
function* confirmPass(worlds: Worlds, pass: Pass, control: SearchControl): Planning<OperationsResult> {
  const { knowledge, references, results, untried = [] } = pass
  const { profile } = knowledge
  const confirmer = new Confirmer(worlds, knowledge, references, (anomaly) =>
    control.announce(announcementOf(findingOf(profile.spec, anomaly))),
  )
  yield* worlds.confirming(confirmer.add(results))
  const confirmed = yield* worlds.confirming(confirmer.reportAll())
  const unchecked = stoppedBefore(profile.spec, untried)
  return resultOf({ ...confirmed, profile, skippedPairs: [], prunedTrials: 0, resetCosts: [], unchecked })
}

/** Returns the real time that has passed, in milliseconds. */
function* pause(control: SearchControl): Planning<number> {
  const fromMs = control.elapsedMs()
  yield []
  return control.elapsedMs() - fromMs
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
