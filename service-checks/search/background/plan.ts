/** Plans the trials of the background work that a survey has found. */
import { distinct, unique } from '../data/lists.ts'
import { serialTrial, type Trial, withFullWait } from '../data/trial.ts'
import { Comparer } from '../judge/comparer.ts'
import { isEffective, pendingEffect, roundOf } from '../learn/jobs.ts'
import { type Knowledge, masksOf } from '../learn/learn.ts'
import { type Profile, shortName } from '../learn/profile.ts'
import { serialPairs } from '../learn/serial-trials.ts'
import { rowConflicts } from '../plan/conflicts.ts'
import { faultTrials } from '../plan/faults.ts'
import { aroundJob, jobRaces, pendingFaults, pendingWrites, replicaTrials } from '../plan/jobs.ts'
import { raceTrials } from '../plan/races.ts'
import type { Survey } from './survey.ts'

export interface JobPlan {
  /** The trials on all replicas. They come first, because the ordinary trials must not learn a duplicate as correct. */
  readonly replicas: readonly Trial[]
  /** The races and faults. */
  readonly trials: readonly Trial[]
}

export function planJobs(survey: Survey, knowledge: Knowledge, isQueue: (table: string) => boolean): JobPlan {
  const { profile } = knowledge
  const { spec, labels } = profile
  const { rounds, hasOneReplica = false } = survey.preparation
  const isTriedAlone = (label: string): boolean => labels.includes(label) && (spec.scope?.alone.includes(label) ?? true)
  const late = survey.withLateWork.filter(isTriedAlone)
  const pending = rounds === 0 ? [] : pendingJobWrites(knowledge, rounds)
  const lateWritesOf = (label: string): ReturnType<Profile['stepsOf']> =>
    profile.stepsOf(label).filter((step) => isEffective(step) && roundOf(step) > 0 && roundOf(step) <= rounds)
  return {
    replicas: [
      ...survey.withReplicas.filter(isTriedAlone).flatMap((label) => replicaTrials([label], lateWritesOf(label))),
      ...(hasOneReplica && survey.hasIdleWork ? replicaTrials([], pending) : []),
    ],
    trials: [
      ...labels.flatMap((label) => jobRaces(profile, label, rounds, isQueue)),
      ...late.flatMap((label) => lateFaults(profile, label, rounds)),
      ...pendingFaults(profile, pending),
      ...lateRaces(
        knowledge,
        survey.withLateWork.filter((label) => labels.includes(label)),
      ),
    ],
  }
}

/** The serial runs and the restart with which these trials are compared, besides one call of each operation. */
export function referencesFor(profile: Profile, trials: readonly Trial[]): readonly Trial[] {
  return distinct(
    trials.flatMap((trial): readonly Trial[] => {
      const [a, b = a] = trial.operations
      if (trial.job !== undefined) return aroundJob(profile, trial)
      const restart = trial.kind === 'kill' ? [{ kind: 'restart', operations: [] } as const] : []
      if (a === undefined) return restart
      return [...restart, ...(trial.kind === 'replicas' ? [serialTrial(a, a)] : serialPairs(profile, a, b!, 'full'))]
    }),
  )
}

/** A job that changes no stored row may be a replica's own start-up, whose loss harms nobody. */
function pendingJobWrites(knowledge: Knowledge, rounds: number): ReturnType<typeof pendingWrites> {
  const { profile } = knowledge
  const effect = pendingEffect(profile.idle, new Comparer(profile.spec, masksOf(knowledge)))
  if (!effect.some(({ serial }) => serial !== undefined)) return []
  return pendingWrites(profile, rounds, unique(effect.map(({ table }) => shortName(table))))
}

/** Whether a step is first taken within the rounds that a trial passes through. */
function isTakenWithin(profile: Profile, rounds: number, { operations, target }: Trial): boolean {
  const step = profile.stepsOf(operations[0]!).find((one) => one.target === target)
  return step === undefined || roundOf(step) <= rounds
}

/** Also the faults during the call, of which the ordinary trials see only the early consequences. */
function lateFaults(profile: Profile, label: string, rounds: number): readonly Trial[] {
  return faultTrials(profile, label, false, profile.spec.prune)
    .filter((trial) => trial.kind !== 'leak' && isTakenWithin(profile, rounds - 1, trial))
    .map(withFullWait)
}

/** Two calls can leave a job twice, or one that the other has cancelled. That shows only when it is due. */
function lateRaces({ profile, learner }: Knowledge, labels: readonly string[]): readonly Trial[] {
  const { scope } = profile.spec
  const conflicts = rowConflicts(profile, learner.origins)
  const isInScope = (a: string, b: string): boolean =>
    scope === undefined ||
    (a === b ? scope.alone.includes(a) : scope.pairs.some((pair) => pair.includes(a) && pair.includes(b)))
  return labels
    .flatMap((a, index) => labels.slice(index).map((b) => [a, b] as const))
    .filter(([a, b]) => isInScope(a, b) && (a === b || conflicts.between(a, b)))
    .flatMap(([a, b]) => raceTrials(profile, a, b, conflicts))
    .filter((trial) => isTakenWithin(profile, 0, trial))
    .map(withFullWait)
}
