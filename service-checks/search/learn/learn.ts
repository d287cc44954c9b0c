/** Learns from serial runs what each operation does, where its values come from, and whether worlds can be reused. */
import type { UnknownReason } from '../../results/operation-results.ts'
import { minus } from '../data/lists.ts'
import { type Excuses, type Masks, NO_EXCUSES } from '../data/masks.ts'
import { coveredBy, isOrderStrict, pathOf, shortPath } from '../data/paths.ts'
import type { Spec } from '../data/spec.ts'
import { type Preparation, serialTrial, type TrialResult } from '../data/trial.ts'
import { Comparer } from '../judge/comparer.ts'
import { groupsOf } from '../run/scheduler.ts'
import type { Planning, Worlds } from '../run/worlds.ts'
import { type AloneRuns, failsAlone, runAlone, succeeded } from './alone.ts'
import { excusesOf } from './excuses.ts'
import { fileWritesOf, learnMemory, type Memory, obstacleToReset } from './memory.ts'
import type { OriginLearner } from './origins.ts'
import { Profile } from './profile.ts'
import { resetCheckOf } from './reset-check.ts'
import { quickSingle, serialPairs } from './serial-trials.ts'

/** What the serial runs have shown. */
export interface Knowledge {
  /** Has only the operations that can be checked. */
  readonly profile: Profile
  readonly preparation: Preparation
  readonly learner: OriginLearner
  readonly memory: Memory
  /** Why the other operations cannot be checked. */
  readonly unchecked: readonly UnknownReason[]
  /** For each operation that fails only if the replicas start together: that run, and the one in which they do not. */
  readonly startUpRuns: readonly TrialResult[]
  /** The calls that succeed, but show no effect within `settle`. */
  readonly invisible: readonly TrialResult[]
  /** The most time that the services can skip at once, if that has been tried. */
  readonly maxSkipMs?: number | undefined
  /** Adds the excuses that other runs than those of the profile have shown. */
  readonly amend: (excuses: Excuses) => Excuses
}

/** The most waits for `settle` before the last state of a trial is read. Compared data must outlive them. */
const WAITS_PER_TRIAL = 6
/** With the shift of the clock, a longer sample would pass midnight in its twin. */
const MAX_SAMPLE_MS = 40 * 60_000

export function masksOf(
  { profile, learner, amend = (excuses) => excuses }: Pick<Knowledge, 'profile' | 'learner'> & Partial<Knowledge>,
  results: readonly TrialResult[] = [],
): Masks {
  return { origins: learner.origins, excuses: amend(excusesOf(profile, learner.origins, results)) }
}

export function* learn(given: Spec, worlds: Worlds, shorterSettleMs?: number): Planning<Knowledge> {
  const spec = { ...given, settleMs: shorterSettleMs ?? given.settleMs }
  const alone = yield* runAlone(spec, worlds, shorterSettleMs)
  const { preparation, learner, idle, hasPendingWork } = alone
  const lifetimeMs = shortestLifetimeMs(spec, alone)
  if (shorterSettleMs === undefined && lifetimeMs < WAITS_PER_TRIAL * spec.settleMs)
    return yield* learn(given, worlds, Math.ceil(lifetimeMs / WAITS_PER_TRIAL))

  const failed = alone.singles.filter((single) => !succeeded(single))
  const startUpRuns = yield* runsWithReplicasInTurn(worlds, failed, preparation)
  const observations = { idle, singles: alone.singles.filter(succeeded), hasPendingWork }
  const first = { profile: new Profile(spec, observations), learner, preparation }
  const { profile: working, memory } = yield* learnFromRepeats(worlds, first)

  const invisible = withoutVisibleEffect(working, masksOf({ profile: working, learner }))
  const singles = observations.singles.filter(
    ({ calls }) => !invisible.some((one) => one.operation === calls[0]!.operation),
  )
  const hasWriter = Object.values(spec.operations).some(({ isRead }) => !isRead)
  const unchecked: UnknownReason[] = [
    ...failed.map((single) => failsAlone(single, preparation)),
    ...invisible,
    ...(hasWriter ? [] : [{ kind: 'only reads' } as const]),
  ]
  const profile = new Profile(spec, { ...working.observations, singles })
  const rest = observations.singles.filter((single) => !singles.includes(single))
  return { profile, preparation, learner, memory, unchecked, startUpRuns, invisible: rest, amend: (excuses) => excuses }
}

/** Runs each operation once and twice in twin worlds, which also shows what a reset of the data leaves behind. */
function* learnFromRepeats(
  worlds: Worlds,
  known: Pick<Knowledge, 'profile' | 'learner' | 'preparation'>,
): Planning<Pick<Knowledge, 'profile' | 'memory'>> {
  const { profile, learner, preparation } = known
  const { spec } = profile
  function* learnInNewWorlds(some: readonly string[]): Planning<void> {
    const twice = some.map((label) => serialPairs(profile, label, label, 'full').at(-1)!)
    yield* learner.examine([...twice, ...some.map((label) => serialTrial(label))])
  }
  const obstacle = obstacleToReset(worlds, profile)
  if (obstacle !== undefined) {
    yield* learnInNewWorlds(profile.labels)
    return { profile, memory: { kind: 'everywhere', cause: obstacle } }
  }

  const fileWriters = [...fileWritesOf(profile).keys()]
  const labels = minus(profile.labels, fileWriters)
  if (fileWriters.length > 0) yield* learnInNewWorlds(fileWriters)
  else if (yield* isKnownPair(worlds, known)) return { profile, memory: { kind: 'none' } }

  // Twins repeat the same sequence of trials, so they are comparable even if a reset leaves state behind.
  const twice = labels.map((label) => serialPairs(profile, label, label, 'quick').at(-1)!)
  const groups = groupsOf(
    [...twice, ...labels.map((label) => quickSingle(profile, label))],
    spec.settleMs,
    MAX_SAMPLE_MS,
  )
  const runs = yield* worlds.run(groups.map((trials) => ({ ...preparation, trials, recovers: true })))
  yield* learner.learn(groups.map((trials, index) => ({ trials, results: runs[index]!.results })))
  const results = runs.flatMap((run) => run.results)
  const { passes } = resetCheckOf(profile, masksOf(known, results))
  const repeatable = results.filter((result) => result.calls.length === 1 && passes(result))
  const suspects = labels.filter((label) => !repeatable.some(({ trial }) => trial.operations[0] === label))
  if (suspects.length === 0) return { profile, memory: { kind: 'none', fileWriters } }

  const completedLater = suspects.filter((label) => awaitsPeriodicJob(known, results, label))
  if (completedLater.length > 0 && profile.observations.completedLater === undefined)
    return yield* learnFromRepeats(worlds, {
      ...known,
      profile: new Profile(spec, { ...profile.observations, completedLater }),
    })

  yield* learnInNewWorlds(suspects)
  const check = resetCheckOf(profile, masksOf(known, results))
  const memory = yield* learnMemory(worlds, labels, preparation, check)
  return { profile, memory: { ...memory, fileWriters } }
}

/** Whether each operation has had a search of its own, whose origins explain all that varies in this state too. */
function* isKnownPair(
  worlds: Worlds,
  known: Pick<Knowledge, 'profile' | 'learner' | 'preparation'>,
): Planning<boolean> {
  const { profile, preparation } = known
  if (worlds.executor.knownOrigins === undefined || profile.spec.scope?.alone.length !== 0) return false
  const check = resetCheckOf(profile, masksOf(known))
  const [repeat] = yield* worlds.run([{ ...preparation, trials: profile.labels.map(check.trialOf) }])
  return repeat!.results.every(check.passes)
}

/** Whether a call with a short wait differs from one with the full wait only in tables that a job works on. */
function awaitsPeriodicJob(
  known: Pick<Knowledge, 'profile' | 'learner'>,
  results: readonly TrialResult[],
  label: string,
): boolean {
  const { profile } = known
  const quick = results.find(({ calls }) => calls.length === 1 && calls[0]!.operation === label)
  if (quick === undefined || profile.idleSteps.length === 0) return false
  const differences = new Comparer(profile.spec, masksOf(known, results)).differences(
    quick.changes,
    profile.single(label).changes,
  )
  return differences.length > 0 && differences.every(({ table }) => profile.isPolled(table))
}

/** The shortest lifetime among compared keys. An expiring key is compared if it is `strict` or is all that changed. */
function shortestLifetimeMs(spec: Spec, { idle, singles, learner }: AloneRuns): number {
  const comparer = new Comparer(spec, { origins: learner.origins, excuses: NO_EXCUSES })
  const lifetimesMs = singles.filter(succeeded).flatMap(({ trial, steps, changes }) => {
    const hasNothingElse =
      !spec.operations[trial.operations[0]!]!.isRead && comparer.differences(changes, idle.changes).length === 0
    return steps.flatMap(({ to, writes, expiresMs }) => {
      const isStrict = writes !== 'all' && writes.some((table) => comparer.isStrict(`${to}/${table}`))
      return expiresMs && (hasNothingElse || isStrict) ? expiresMs : []
    })
  })
  return lifetimesMs.reduce((least, lifetimeMs) => Math.min(least, lifetimeMs), Infinity)
}

function* runsWithReplicasInTurn(
  worlds: Worlds,
  failed: readonly TrialResult[],
  preparation: Preparation,
): Planning<readonly TrialResult[]> {
  if (worlds.start.replicas.length === 0) return []
  const inTurn = yield* worlds.separately(
    failed.map(({ trial }) => ({ ...trial, startsInTurn: true })),
    preparation,
  )
  return inTurn.flatMap((result, index) => (succeeded(result) ? [failed[index]!, result] : []))
}

function withoutVisibleEffect(profile: Profile, masks: Masks): Extract<UnknownReason, { kind: 'no effect' }>[] {
  const { spec, idle, labels } = profile
  const comparer = new Comparer(spec, masks)
  return labels.flatMap((operation) => {
    const { changes } = profile.single(operation)
    const effect = comparer.allDifferences(changes, idle.changes)
    if (spec.operations[operation]!.isRead || effect.some(({ excuse }) => excuse === undefined)) return []
    const reorderings = comparer.reorderedLists(changes, idle.changes)
    if (reorderings.some((list) => isOrderStrict(pathOf(list), spec))) return []
    const [first] = effect
    const fullEffect = new Comparer({ ...spec, ignore: [] }, masks).allDifferences(changes, idle.changes)
    const isIgnored = fullEffect.length > 0 && fullEffect.map(pathOf).every(coveredBy(spec.ignore))
    return {
      kind: 'no effect',
      operation,
      excused: first && { path: shortPath(spec, pathOf(first)), reason: first.excuse! },
      ...(isIgnored && { isIgnored }),
    }
  })
}
