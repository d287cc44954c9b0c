import type { Fork } from '../../sim/delivery/forks.ts'
import { draw, seedKey } from '../../sim/random/mix.ts'
import type { RunPlan, RunResult } from '../result.ts'
import { fingerprintOf, hasFingerprint } from '../run/fingerprint.ts'
import { executeRun, rewindable, type RunMode } from '../run/run.ts'
import type { Scenario } from '../scenario/scenario.ts'

export type { Fork, Intervention } from '../../sim/delivery/forks.ts'

/**
 * The futures of a run: the world is deterministic, so a run forks by being run again with something else from one
 * event on. Many futures share what comes before that event: it is run once, and rewound to.
 */

/** How a future ended, compared with the failure that was forked. */
export type FutureOutcome = 'same failure' | 'other failure' | 'passes' | 'unknown'

/** A run that left the original at an event. */
export interface Future {
  readonly plan: RunPlan
  readonly result: RunResult
  readonly outcome: FutureOutcome
  /** Of its own first violation, where it fails. */
  readonly fingerprint?: string | undefined
}

/** Futures with the same end: the first of them stands for all. */
export interface FutureGroup extends Future {
  readonly count: number
}

/**
 * What new luck from one event on gives. Its share of failures says how much is decided by then: 100 % means that the
 * failure is only waiting to show.
 */
export interface Reroll {
  readonly atEvent: number
  readonly futures: number
  /** How many fail in the same way. */
  readonly failing: number
  /** Commonest first, the same failure before all others. */
  readonly groups: readonly FutureGroup[]
}

/** Luck of futures is drawn far from that of other uses of a run's key. */
const FUTURES = 5000

/**
 * The plan that leaves another at an event: what it did there or later is gone, as its events no longer mean anything,
 * and it runs over the scenario's whole length, since with other luck things may take longer.
 */
export function forkPlan(plan: RunPlan, fork: Fork): RunPlan {
  const before = (plan.forks ?? []).filter(({ atEvent }) => atEvent < fork.atEvent)
  return { ...plan, endMs: plan.settings.durationMs, forks: [...before, fork] }
}

/** The luck of a run's nth future: the same from whichever event it begins, so that shares can be compared. */
export function luckOfFuture({ luck }: RunPlan, index: number): number {
  return draw(seedKey(luck), FUTURES + index)
}

/** Runs a fork to its end. `fingerprint`: of the failure that is looked for; undefined where the original passes. */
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

/** Fewer events than these are run again sooner than a world is put back. */
const WORTH_REWINDING = 1_000

/** Runs so many futures with new luck from an event on. */
export function reroll(
  scenario: Scenario,
  plan: RunPlan,
  atEvent: number,
  futures: number,
  fingerprint: string | undefined,
  options: RerollOptions = {},
): Reroll {
  const asked = { scenario, plan, atEvent, futures, fingerprint, options }
  const rewinds = atEvent >= WORTH_REWINDING && scenario.hiddenState !== true
  const groups = (rewinds ? rewoundFutures(asked) : undefined) ?? replayedFutures(asked)
  const isSame = ({ outcome }: Future): number => (outcome === 'same failure' ? 1 : 0)
  const sorted = groups.sort((a, b) => isSame(b) - isSame(a) || b.count - a.count)
  const failing = sorted.find(({ outcome }) => outcome === 'same failure')?.count ?? 0
  return { atEvent, futures, failing, groups: sorted }
}

/** Each future from the start of the run. */
export function replayedFutures(asked: RerollRequest): FutureGroup[] {
  const groups = new Map<string, FutureGroup>()
  for (let index = 0; index < asked.futures; index++) {
    const future = replayed(asked, index)
    const known = groups.get(endOf(future))
    groups.set(endOf(future), { ...(known ?? future), count: (known?.count ?? 0) + 1 })
    asked.options.onProgress?.(index + 1)
  }
  return [...groups.values()]
}

/**
 * Each future from a savepoint. Code may keep something where no savepoint sees it, so the first of each group is also run
 * from the start; undefined where that goes another way. The very first is rewound to last, when most would have piled up.
 */
export function rewoundFutures(asked: RerollRequest): FutureGroup[] | undefined {
  const { scenario, plan, atEvent, futures, fingerprint, options } = asked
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
    const future = replayed(asked, index)
    if (future.result.traceHash !== traceHash || endOf(future) !== end) return undefined
    groups.push({ ...future, count })
  }
  return groups
}

/** What was frozen since can't be put back. Any other error comes again in a run from the start. */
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
