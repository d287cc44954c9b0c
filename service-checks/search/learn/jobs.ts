/** Tells from the steps of serial runs what timers and workers do, whichever library runs them. */
import { isWrite } from '../../../sim/protocols/steps.ts'
import { unique } from '../data/lists.ts'
import { OBSERVED, pathOf } from '../data/paths.ts'
import { LONG_TIMER_MS, type SeenStep, type TrialResult } from '../data/trial.ts'
import type { Comparer, FoundDifference } from '../judge/comparer.ts'
import type { Profile, ProfiledStep } from './profile.ts'

/** Whether the step has changed something, or may have because its receiver cannot tell. */
export function isEffective(step: SeenStep): boolean {
  return step.kind !== 'response' && isWrite(step) && step.changed?.length !== 0
}

export function roundOf({ round = 0 }: SeenStep): number {
  return round
}

function roundsOf(steps: readonly SeenStep[] = []): number {
  return unique(steps.map(roundOf)).length
}

function effectiveById({ steps }: TrialResult): Map<string, SeenStep[]> {
  return Map.groupBy(steps.filter(isEffective), ({ id }) => id)
}

/** The first of each write that an idle system makes at some times only, unlike a heartbeat. */
export function occasionalWrites(idle: TrialResult, rounds: number): readonly SeenStep[] {
  return [...effectiveById(idle).values()].flatMap((steps) => (roundsOf(steps) > rounds ? [] : steps[0]!))
}

/** A write that comes only after time was skipped, and that one call makes more or less frequent. */
export interface LateWrite {
  readonly round: number
  /** True if the job sends it on every run, with or without work. Such a statement does all its work at once. */
  readonly isPolled: boolean
}

export function lateWrites({ idle }: Profile, single: TrialResult): readonly LateWrite[] {
  const [own, usual] = [effectiveById(single), effectiveById(idle)]
  const sent = Map.groupBy(idle.steps, ({ id }) => id)
  return unique([...own.keys(), ...usual.keys()]).flatMap((id) => {
    const [withCall, without] = [own, usual].map((byId) => (byId.get(id) ?? []).filter((step) => roundOf(step) > 0))
    // The number of heartbeats depends on when a trial begins.
    const isHeartbeat = usual.get(id)?.some((step) => roundOf(step) === 0) === true && roundsOf(without) > 1
    if (withCall!.length === without!.length || isHeartbeat) return []
    const ineffective = sent.get(id)?.filter((step) => !isEffective(step))
    return { round: roundOf(withCall![0] ?? without![0]!), isPolled: roundsOf(ineffective) > 1 }
  })
}

/** The number of pending timers that are longer than those of polls, pools and requests. */
export function longTimersOf({ timers }: TrialResult): number {
  return timers.reduce((sum, { delayMs, count }) => (delayMs > LONG_TIMER_MS ? sum + count : sum), 0)
}

/** Whether one call makes several replicas of a service write, as when each subscribes to the same channel. */
export function involvesReplicas(profile: Profile, label: string): boolean {
  const writes = profile.stepsOf(label).filter(isEffective)
  return [...Map.groupBy(writes, ({ from }) => from).values()].some(
    (steps) => unique(steps.map(({ replica }) => replica)).length > 1,
  )
}

/** The replies with which polls hand the work of an operation to a worker, after marking it as taken. */
export function claimsOf(profile: Profile, label: string): readonly ProfiledStep[] {
  return profile.stepsOf(label).filter(({ kind, effect, changed = [], target }) => {
    const isPoll = target.idleSizes !== undefined && target.occurrence === 0
    return isPoll && kind === 'response' && effect === 'commit' && changed.length > 0
  })
}

/** What an idle system changes once, because `setup` has left a job to do. */
export function pendingEffect(idle: TrialResult, comparer: Comparer): readonly FoundDifference[] {
  const restless = new Set(comparer.allDifferences(idle.later!.changes, idle.changes).map(pathOf))
  const sinceSetup = comparer.differences(idle.changes, { ...idle.changes, tables: {} })
  return sinceSetup.filter((difference) => difference.table !== OBSERVED && !restless.has(pathOf(difference)))
}
