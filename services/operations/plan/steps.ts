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
