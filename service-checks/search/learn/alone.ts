/** Runs each operation alone, and finds a starting point at which they all succeed. */
import type { UnknownReason } from '../../results/operation-results.ts'
import { NO_EXCUSES } from '../data/masks.ts'
import { OBSERVED } from '../data/paths.ts'
import type { Spec } from '../data/spec.ts'
import { type Preparation, serialTrial, type TrialResult } from '../data/trial.ts'
import { Comparer } from '../judge/comparer.ts'
import type { Planning, Worlds } from '../run/worlds.ts'
import { pendingEffect } from './jobs.ts'
import { OriginLearner } from './origins.ts'

/** The first serial runs, each in a new world. */
export interface AloneRuns {
  readonly preparation: Preparation
  readonly learner: OriginLearner
  readonly idle: TrialResult
  /** One call of each operation, whether or not it has succeeded. */
  readonly singles: readonly TrialResult[]
  readonly hasPendingWork: boolean
}

/** Lets the services finish what they do right after a response. */
export const AFTER_SETUP_MS = 2000

export function succeeded({ calls }: TrialResult): boolean {
  return calls[0]!.outcome === 'ok'
}

/** `settleMs` is set if it replaces the option. */
export function* runAlone(spec: Spec, worlds: Worlds, settleMs: number | undefined): Planning<AloneRuns> {
  function* begin(idleMs: number): Planning<Omit<AloneRuns, 'singles' | 'hasPendingWork'>> {
    const preparation = { idleMs, settleMs }
    const learner = new OriginLearner(spec, worlds, preparation)
    const [idle] = yield* worlds.separately([serialTrial()], preparation)
    const writtenTables = Object.keys(idle!.later!.changes.tables).filter((table) => table !== OBSERVED)
    if (writtenTables.length > 0) yield* learner.examine([serialTrial()])
    return { preparation, learner, idle: idle! }
  }
  const calls = Object.keys(spec.operations).map((label) => serialTrial(label))

  const early = yield* begin(AFTER_SETUP_MS)
  if (!hasUnfinishedSetup(spec, early))
    return { ...early, singles: yield* worlds.separately(calls, early.preparation), hasPendingWork: false }

  const settled = yield* begin(spec.settleMs)
  const singles = yield* worlds.separately(calls, settled.preparation)
  if (singles.every(succeeded)) return { ...settled, singles, hasPendingWork: false }

  // An operation such as cancelling a job works only while that job is still pending.
  const earlySingles = yield* worlds.separately(calls, early.preparation)
  const isBetterEarly = earlySingles.filter(succeeded).length > singles.filter(succeeded).length
  return isBetterEarly
    ? { ...early, singles: earlySingles, hasPendingWork: true }
    : { ...settled, singles, hasPendingWork: false }
}

/** Whether `setup` left background work, which shows as data that changes once in an idle system and then stays. */
function hasUnfinishedSetup(spec: Spec, { idle, learner }: Pick<AloneRuns, 'idle' | 'learner'>): boolean {
  const comparer = new Comparer(spec, { origins: learner.origins, excuses: NO_EXCUSES })
  return pendingEffect(idle, comparer).length > 0
}

export function failsAlone({ calls: [call], crashes }: TrialResult, { idleMs }: Preparation): UnknownReason {
  const { operation, text: response, body } = call!
  return { kind: 'fails alone', operation, response, body, crash: crashes[0], hasWaited: idleMs !== AFTER_SETUP_MS }
}
