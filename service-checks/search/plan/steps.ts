/** Which steps of an operation are worth a trial. None of this depends on the other operations of a test. */
import type { Profile, ProfiledStep } from '../learn/profile.ts'

/** A step in a loop is tried at its first occurrences and its last one. */
const MAX_OCCURRENCES = 4
/** In an operation with at most this many requests, reads are delayed and dropped too, and not only writes. */
const FEW_STEPS = 40

export function isTried({ target, isLast }: ProfiledStep): boolean {
  return target.occurrence < MAX_OCCURRENCES || (isLast && target.idleSizes === undefined)
}

export function triesReads(profile: Profile, label: string): boolean {
  return profile.stepsOf(label).filter(({ kind }) => kind !== 'response').length <= FEW_STEPS
}

/** The reads between the start of a transaction and its last write. A lost connection there ends it like one at a write. */
export function readsInTransactions(requests: readonly ProfiledStep[]): ReadonlySet<ProfiledStep> {
  const found = new Set<ProfiledStep>()
  for (const steps of Map.groupBy(requests, ({ connection }) => connection).values()) {
    let reads: ProfiledStep[] | undefined
    for (const step of steps) {
      if (step.form === 'begin') reads = []
      else if (step.effect === 'read') reads?.push(step)
      else if (step.effect === 'write') for (const read of reads ?? []) found.add(read)
      else reads = undefined
    }
  }
  return found
}
