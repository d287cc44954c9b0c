import { isWrite } from '../../../sim/protocols/steps.ts'
import type { Masks } from '../data/masks.ts'
import type { TrialResult } from '../data/trial.ts'
import { Comparer } from '../judge/comparer.ts'
import type { ResetCheck } from '../run/scheduler.ts'
import { overlaps, type Profile } from './profile.ts'
import { quickSingle } from './serial-trials.ts'

/** Steps that follow the response this closely still belong to the call. */
export const AFTER_RESPONSE_MS = 100

/** After a reset, an operation must have the same effect, response and steps as after a fresh start. */
export function resetCheckOf(profile: Profile, masks: Masks): ResetCheck {
  const comparer = new Comparer(profile.spec, masks)
  const written = profile.labels.flatMap((label) => profile.writes(label))
  const requiredSteps = (label: string): readonly string[] => {
    const endMs = profile.single(label).calls[0]!.durationMs + AFTER_RESPONSE_MS
    const requests = profile
      .stepsOf(label)
      .filter(({ kind, atMs, target }) => kind === 'request' && atMs <= endMs && target.idleSizes === undefined)
    // A read that is skipped now means that its result is cached. That is harmless if no operation changes it.
    return requests.filter((step) => isWrite(step) || overlaps(step.readData, written)).map(({ id }) => id)
  }
  const responseOf = ({ calls: [call], changes }: TrialResult): string =>
    comparer.maskedResponse(profile.spec.operations[call!.operation]!.name, call!.body, changes).text
  const passes = (result: TrialResult): boolean => {
    const label = result.trial.operations[0]!
    const fresh = profile.single(label)
    const taken = new Set(result.steps.map(({ id }) => id))
    return (
      result.calls[0]!.outcome === 'ok' &&
      responseOf(result) === responseOf(fresh) &&
      comparer.differences(result.changes, fresh.changes).length === 0 &&
      requiredSteps(label).every((id) => taken.has(id))
    )
  }
  // A further read of data that an operation changes means that `setup` had left it in a cache, where it could go stale.
  const hasLostCache = (result: TrialResult): boolean => {
    const usual = new Set(profile.stepsOf(result.trial.operations[0]!).map(({ id }) => id))
    return profile
      .ownSteps(result)
      .some(({ id, effect, readData }) => !usual.has(id) && effect === 'read' && overlaps(readData, written))
  }
  return {
    trialOf: (label) => quickSingle(profile, label),
    passes,
    passesAfterRestart: (result) => passes(result) && !hasLostCache(result),
  }
}
