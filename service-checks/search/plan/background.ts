/** Plans the races between one operation and the background work that it starts. */
import { isWrite } from '../../../sim/protocols/steps.ts'
import { unique } from '../data/lists.ts'
import type { Trial } from '../data/trial.ts'
import type { Profile } from '../learn/profile.ts'
import { MAX_BACKGROUND_HOLD_MS } from './races.ts'
import { isTried } from './steps.ts'

/** Holds each write of an operation that does several things at once, so that the others overtake it. */
export function delayTrials(profile: Profile, label: string): readonly Trial[] {
  const steps = profile.stepsOf(label).filter(({ kind }) => kind !== 'file')
  const takesTurns = steps.every(({ kind }, index) => kind === (index % 2 === 0 ? 'request' : 'response'))
  const isSequential =
    takesTurns && unique(steps.map(({ from }) => from)).length <= 1 && profile.backgroundMs(label) === 0
  if (isSequential) return []
  const writes = steps.filter((step) => step.kind === 'request' && isWrite(step) && isTried(step))
  return writes.map(({ target }) => ({ kind: 'delay', operations: [label], target, gapMs: MAX_BACKGROUND_HOLD_MS }))
}
