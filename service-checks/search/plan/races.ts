/** Plans the races of two operations. */
import { isWrite } from '../../../sim/protocols/steps.ts'
import { unique } from '../data/lists.ts'
import type { Trial } from '../data/trial.ts'
import { overlaps, type Profile, type ProfiledStep } from '../learn/profile.ts'
import { type Conflicts, tableConflicts } from './conflicts.ts'
import { isTried, triesReads } from './steps.ts'

/** A hold lasts this many times as long as the other call does alone, plus a margin for new connections. */
const HOLD_FACTOR = 1.5
const HOLD_MARGIN_MS = 100
/** A longer hold would run into timeouts and expire leases, which makes it a fault rather than a race. */
export const MAX_BACKGROUND_HOLD_MS = 1500

/** How long to hold a step so that this operation can run to its end. */
export function holdMs(profile: Profile, label: string): number {
  const backgroundMs = profile.backgroundMs(label) === 0 ? 0 : MAX_BACKGROUND_HOLD_MS
  return Math.round(HOLD_FACTOR * profile.single(label).calls[0]!.durationMs + HOLD_MARGIN_MS + backgroundMs)
}

/** `conflicts` is undefined if the operations may share memory, so that any step can matter. */
export function raceTrials(profile: Profile, a: string, b: string, conflicts: Conflicts | undefined): readonly Trial[] {
  const race = (first: string, second: string, step?: ProfiledStep): Trial => {
    const operations = [first, second]
    return {
      kind: 'race',
      operations,
      target: step?.target,
      gapMs: holdMs(profile, second),
      waitMs: profile.waitMs(operations),
    }
  }
  const held = unique([a, b]).flatMap((first) => {
    const second = first === a ? b : a
    return holdsOf(profile, first, second, conflicts).map((step) => race(first, second, step))
  })
  const uncommitted = unique([a, b]).flatMap((first) => {
    const second = first === a ? b : a
    return commitHoldsOf(profile, first, second, conflicts).map((step) => ({
      ...race(first, second, step),
      holdsCommit: true,
    }))
  })
  return [...held, ...uncommitted, race(a, b)]
}

/**
 * The autocommit writes of `first` to hold before their commit. A statement such as `INSERT … SELECT max(number) + 1` reads
 * and writes in one step, so no pause between two steps can make its read stale.
 */
function commitHoldsOf(
  profile: Profile,
  first: string,
  second: string,
  conflicts = tableConflicts(profile),
): readonly ProfiledStep[] {
  const autocommitsOf = (own: string, other: string): readonly ProfiledStep[] =>
    profile
      .stepsOf(own)
      .filter(
        (step) => step.kind === 'request' && step.autocommit && isWrite(step) && conflicts.atStep(step, own, other),
      )
  const readByRival = autocommitsOf(second, first).flatMap((step) =>
    step.autocommit!.usesSnapshot ? step.readData : [],
  )
  return autocommitsOf(first, second).filter(
    (step) => isTried(step) && (step.autocommit!.usesSnapshot || overlaps(step.writtenData, readByRival)),
  )
}

/** A synchronous step cannot wait, so its operation pauses after the previous conflict, wherever it next waits. */
function pauseBefore(
  step: ProfiledStep,
  previous: ProfiledStep | undefined,
  steps: readonly ProfiledStep[],
): ProfiledStep {
  if (step.isSynchronous !== true || previous === undefined) return step
  return steps.slice(steps.indexOf(previous)).find(({ kind, to }) => kind === 'response' && to === previous.to) ?? step
}

function isSql({ form }: ProfiledStep): boolean {
  return form === 'sql' || form === 'begin'
}

/**
 * The steps of `first` at which to pause it while `second` runs. A race needs a pause between two steps that both
 * conflict with `second`.
 */
function holdsOf(
  profile: Profile,
  first: string,
  second: string,
  conflicts: Conflicts | undefined,
): readonly ProfiledStep[] {
  const sharesMemory = conflicts === undefined
  const { isRead } = profile.spec.operations[first]!
  const holdsReads = triesReads(profile, first) || isRead
  const steps = profile.stepsOf(first)
  const holds: ProfiledStep[] = []
  let hasConflicted = sharesMemory
  let hasCommitted = false
  let previousResponse: ProfiledStep | undefined
  let previousConflict: ProfiledStep | undefined
  for (const step of steps) {
    const isConflict = sharesMemory || conflicts.atStep(step, first, second)
    if (step.kind === 'response') previousResponse = step
    else if (step.kind === 'request' && isConflict) {
      if (hasConflicted && (isWrite(step) || hasCommitted || holdsReads)) {
        holds.push(pauseBefore(step, previousConflict, steps))
        // Outside SQL pools, both operations often share a connection, and a held request would hold them both.
        if (previousResponse !== undefined && isWrite(step) && !isSql(step)) holds.push(previousResponse)
      }
      hasCommitted = step.effect === 'commit'
      previousConflict = step
    }
    hasConflicted ||= isConflict
  }
  // The last response may still change something in memory.
  if (sharesMemory && previousResponse !== undefined) holds.push(previousResponse)
  // On a single shared connection no hold lets the second operation overtake, but from here they take turns.
  const firstQuery = steps.find(
    (step) => step.kind === 'request' && step.form === 'sql' && step.readData.length + step.writtenData.length > 0,
  )
  if (firstQuery !== undefined && (triesReads(profile, first) || first === second)) holds.push(firstQuery)
  return unique(holds).filter(isTried)
}
