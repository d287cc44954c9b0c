/** Plans the trials in which the read replicas lag. */
import type { Trial } from '../data/trial.ts'
import { overlaps, type Profile } from '../learn/profile.ts'
import { MAX_BACKGROUND_HOLD_MS } from './races.ts'

function readsFromReplica(profile: Profile, label: string, writer: string): boolean {
  const written = profile.writes(writer)
  return profile.stepsOf(label).some((step) => step.isOnReplica === true && overlaps(step.readData, written))
}

/** The operation, or its background work, may read its own write back. */
export function ownLagTrials(profile: Profile, label: string): readonly Trial[] {
  return readsFromReplica(profile, label, label) ? [{ kind: 'lag', operations: [label] }] : []
}

/** One operation follows the other, and may act on data from before it. */
export function pairLagTrials(profile: Profile, a: string, b: string): readonly Trial[] {
  const orders =
    a === b
      ? [[a, b]]
      : [
          [a, b],
          [b, a],
        ]
  return (orders as [string, string][])
    .filter(([first, second]) => readsFromReplica(profile, second, first))
    .map((operations) => ({
      kind: 'lag',
      operations,
      gapMs: Math.min(profile.backgroundMs(operations[0]), MAX_BACKGROUND_HOLD_MS),
    }))
}
