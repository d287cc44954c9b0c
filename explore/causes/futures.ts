import type { Fork } from '../../sim/delivery/forks.ts'
import { draw, seedKey } from '../../sim/random/mix.ts'
import type { RunPlan, RunResult } from '../result.ts'
import { fingerprintOf, hasFingerprint } from '../run/fingerprint.ts'
import { executeRun, rewindable, type RunMode } from '../run/run.ts'
import type { Scenario } from '../scenario/scenario.ts'

export type { Fork, Intervention } from '../../sim/delivery/forks.ts'

/**
 * A future is an alternative continuation of a run. Because runs are deterministic, a run is forked by repeating it
 * with a change at one event. The prefix that many futures share is run once and restored from a savepoint.
 */

/** How a future ended, compared with the failure that was forked. */
export type FutureOutcome = 'same failure' | 'other failure' | 'passes' | 'unknown'

/** A run that diverges from the original at some event. */
export interface Future {
  readonly plan: RunPlan
  readonly result: RunResult
  readonly outcome: FutureOutcome
  /** The fingerprint of its first violation, if it fails. */
  readonly fingerprint?: string | undefined
}

/** Futures with the same outcome, represented by the first of them. */
export interface FutureGroup extends Future {
  readonly count: number
}

/**
 * The outcomes of rerunning from one event with new randomness. If all fail, the failure was probably inevitable by
 * then.
 */
export interface Reroll {
  readonly atEvent: number
  readonly futures: number
  /** How many fail in the same way. */
  readonly failing: number
  /** The original failure first, then by descending count. */
  readonly groups: readonly FutureGroup[]
}

/** An offset that keeps these draws apart from other uses of the run's random key. */
const FUTURES = 5000

/**
 * Adds a fork to a plan. Existing forks at or after that event are dropped, because their event numbers no longer
 * apply. The full duration is restored, because the failure may now take longer to appear.
 */
export function forkPlan(plan: RunPlan, fork: Fork): RunPlan {
  const before = (plan.forks ?? []).filter(({ atEvent }) => atEvent < fork.atEvent)
  return { ...plan, endMs: plan.settings.durationMs, forks: [...before, fork] }
}

/** The random seed of the nth future. It does not depend on the fork point, so failure rates are comparable. */
export function luckOfFuture({ luck }: RunPlan, index: number): number {
  return draw(seedKey(luck), FUTURES + index)
}

/** Runs a fork to its end. `fingerprint` identifies the original failure, and is undefined if the original passes. */
export function runFork(
  scenario: Scenario,
  plan: RunPlan,
  fork: Fork,
  fingerprint: string | undefined,
  mode: RunMode = {},
): Future {
  const forked = forkPlan(plan, fork)
  return futureOf(scenario, forked, executeRun(scenario, forked, mode), fingerprint)
}

function futureOf(scenario: Scenario, plan: RunPlan, result: RunResult, fingerprint: string | undefined): Future {
  const [first] = result.violations
  const own = first === undefined ? undefined : fingerprintOf(scenario.name, first)
  const isSame = first !== undefined && hasFingerprint(scenario.name, first, fingerprint)
  return { plan, result, outcome: isSame ? 'same failure' : otherOutcome(result), fingerprint: own }
}

function otherOutcome(result: RunResult): FutureOutcome {
  if (result.violations.length > 0) return 'other failure'
  return result.verdict === 'unknown' ? 'unknown' : 'passes'
}

type RerollOptions = RunMode & { readonly onProgress?: (done: number) => void }

export interface RerollRequest {
  readonly scenario: Scenario
  readonly plan: RunPlan
  readonly atEvent: number
  readonly futures: number
  readonly fingerprint: string | undefined
  readonly options: RerollOptions
}

/** Replaying fewer events than this is faster than restoring a savepoint. */
const WORTH_REWINDING = 1_000

/** Runs the given number of futures, each with new randomness from `atEvent` onwards. */
export function reroll(
  scenario: Scenario,
  plan: RunPlan,
  atEvent: number,
  futures: number,
  fingerprint: string | undefined,
  options: RerollOptions = {},
): Reroll {
  const request = { scenario, plan, atEvent, futures, fingerprint, options }
  const rewinds = atEvent >= WORTH_REWINDING && scenario.hiddenState !== true
  const groups = (rewinds ? rewoundFutures(request) : undefined) ?? replayedFutures(request)
  const isSame = ({ outcome }: Future): number => (outcome === 'same failure' ? 1 : 0)
  const sorted = groups.sort((a, b) => isSame(b) - isSame(a) || b.count - a.count)
  const failing = sorted.find(({ outcome }) => outcome === 'same failure')?.count ?? 0
  return { atEvent, futures, failing, groups: sorted }
}

/** Runs each future from the start. */
export function replayedFutures(request: RerollRequest): FutureGroup[] {
  const groups = new Map<string, FutureGroup>()
  for (let index = 0; index < request.futures; index++) {
    const future = replayed(request, index)
    const known = groups.get(endOf(future))
    groups.set(endOf(future), { ...(known ?? future), count: (known?.count ?? 0) + 1 })
    request.options.onProgress?.(index + 1)
  }
  return [...groups.values()]
}

/**
 * Runs each future from a savepoint. Code may have state that savepoints miss, so the first future of each group is
 * also replayed from the start, and a mismatch returns undefined. Futures run in reverse order, so that the verified
 * ones are exposed to the most leaked state.
 */
export function rewoundFutures(request: RerollRequest): FutureGroup[] | undefined {
  const { scenario, plan, atEvent, futures, fingerprint, options } = request
  const fork = { atEvent, kind: 'new-luck' as const, luck: 0 }
  const runRest = rewindable(scenario, forkPlan(plan, fork), atEvent - 1, options)
  if (runRest === undefined) return undefined
  const ends = new Map<string, { readonly index: number; readonly traceHash: string; readonly count: number }>()
  for (let index = futures - 1; index >= 0; index--) {
    fork.luck = luckOfFuture(plan, index)
    const result = unlessThrown(runRest)
    if (result === undefined) return undefined
    const end = endOf(futureOf(scenario, plan, result, fingerprint))
    ends.set(end, { index, traceHash: result.traceHash, count: (ends.get(end)?.count ?? 0) + 1 })
    options.onProgress?.(futures - index)
  }
  const groups: FutureGroup[] = []
  for (const [end, { index, traceHash, count }] of [...ends].sort(([, a], [, b]) => a.index - b.index)) {
    const future = replayed(request, index)
    if (future.result.traceHash !== traceHash || endOf(future) !== end) return undefined
    groups.push({ ...future, count })
  }
  return groups
}

/** Restoring throws for objects frozen since the savepoint. Any other error recurs in the replay from the start. */
function unlessThrown(run: () => RunResult): RunResult | undefined {
  try {
    return run()
  } catch {
    return undefined
  }
}

function replayed({ scenario, plan, atEvent, fingerprint, options }: RerollRequest, index: number): Future {
  return runFork(scenario, plan, { atEvent, kind: 'new-luck', luck: luckOfFuture(plan, index) }, fingerprint, options)
}

function endOf({ fingerprint, outcome }: Future): string {
  return fingerprint ?? outcome
}
