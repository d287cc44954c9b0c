/** Plans the races between one operation and the timers and workers of its services. */
import { isWrite } from '../../script/step.ts'
import { unique } from '../data/lists.ts'
import type { Trial } from '../data/trial.ts'
import { overlaps, type Profile, type ProfiledStep } from '../learn/profile.ts'
import { holdMs, MAX_BACKGROUND_HOLD_MS } from './races.ts'
import { isTried } from './steps.ts'

/** Steps of one process that are at most this far apart may belong to the same run of a job. */
const MAX_JOB_PAUSE_MS = 4000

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

/** Holds a job between reading what an operation writes and writing to it, while the operation runs. */
export function backgroundTrials(profile: Profile, label: string): readonly Trial[] {
  const { spec, idleSteps } = profile
  const written = profile.writes(label)
  const requests = idleSteps.filter(
    ({ kind, from, atMs }) => kind === 'request' && !spec.fakes.includes(from) && atMs <= spec.settleMs,
  )
  const followsRead = (write: ProfiledStep, index: number): boolean =>
    requests.slice(0, index).some(({ from, atMs, id, readData }) => {
      const isSameJob = from === write.from && id !== write.id && write.atMs - atMs <= MAX_JOB_PAUSE_MS
      return isSameJob && overlaps(readData, written)
    })
  const holds = requests.filter(
    (step, index) =>
      step.target.occurrence === 0 &&
      step.form !== 'blocking' &&
      overlaps(step.writtenData, written) &&
      followsRead(step, index),
  )
  return holds.map(({ target }) => ({ kind: 'background', operations: [label], target, gapMs: holdMs(profile, label) }))
}
