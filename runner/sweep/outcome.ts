/** Turns the passes of a sweep into its verdict and its tokens, wherever its runs were made. */
import type { DivergedSeed, SweepSummary } from '../../explore/result.ts'
import { hasVanished } from '../../explore/run/corpus.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { LaterStrategy } from '../../explore/strategies/names.ts'
import { addLaterPass, nemesisOf, passTotalsOf } from '../../explore/sweep/later-passes.ts'
import type { SweepPart, SweepRequest, SweepTotals } from '../../explore/sweep/sweep.ts'
import { VANISHED } from '../../reports/divergence.ts'
import { describeFailures, type FailureJob, type TracedFailure } from './failures.ts'
import type { SweepPass } from './sweep.ts'
import { remarkOnBounded } from '../../explore/sweep/unchecked-growth.ts'
import { conclude } from '../../checks/remarks.ts'
import { listDoubtsOfSweep, listNeverSeen, listUnknownNodes } from '../../explore/sweep/doubts.ts'

/** The result of one scenario's sweep, as needed for its report. */
export interface ScenarioOutcome {
  readonly scenario: Scenario
  readonly request: SweepRequest
  readonly passes: readonly SweepPass[]
  /** The runs of the first pass. */
  readonly part: SweepPart
  readonly summary: SweepSummary
  readonly failures: readonly TracedFailure[]
  /** Set if the command has made a single run that passed, so that it can be replayed too. */
  readonly token?: string | undefined
}

export interface ConclusionJob extends Omit<FailureJob, 'firstSeed'> {
  /** True for one shard or one chosen seed, which need not reach all that the scenario asks of a sweep. */
  readonly isPartial?: boolean
}

/** Shrinks the failures of a sweep and creates their tokens. */
export async function concludeSweep(job: ConclusionJob, passes: readonly SweepPass[]): Promise<ScenarioOutcome> {
  const { scenario, request } = job
  const totalsByPass = passes.map(({ strategy, merge, wallMs }) => ({ strategy, wallMs, totals: merge.totals() }))
  const [first, ...later] = totalsByPass
  let totals = first!.totals
  for (const pass of later) totals = addLaterPass(totals, pass.strategy as LaterStrategy, pass.totals)
  const allTotals = totalsByPass.map((pass) => pass.totals)
  const hasLongRuns = totalsByPass.some((pass) => pass.strategy === 'long' && pass.totals.runs > 0)
  const concluded = job.signal.aborted ? asInterrupted(totals) : withDoubts(job, totals, allTotals, hasLongRuns)
  const { diverged: differing, doubts: _doubts, missingNotes: _missingNotes, ...rest } = concluded
  // Shrinking relies on runs that repeat.
  const shrink = job.shrink && differing.length === 0
  const failures = await describeFailures({ ...job, shrink, firstSeed: totals.firstSeed }, totals.failures)
  const diverged = differing.length > 0 || job.otherCode === true ? differing : listVanished(failures)
  const summary: SweepSummary = {
    ...rest,
    neverSeen: listNeverSeen(allTotals),
    wallMs: first!.wallMs,
    passes: totalsByPass.map((pass) => passTotalsOf(pass.strategy, pass.totals, pass.wallMs)),
    failures: failures.map(({ failure }) => failure),
    ...((request.verify === true || diverged.length > 0) && { diverged }),
  }
  return { scenario, request, passes, part: passes[0]!.merge.part(), summary, failures }
}

function withDoubts(
  job: ConclusionJob,
  totals: SweepTotals,
  passes: readonly SweepTotals[],
  hasLongRuns: boolean,
): SweepTotals {
  if (totals.verdict !== 'ok') return totals
  const ofSweep = job.isPartial === true ? [] : listDoubtsOfSweep(job.scenario, nemesisOf(job.request), passes)
  const firstOfRuns = passes.flatMap(({ doubts }) => doubts).slice(0, 1)
  const doubts = [...firstOfRuns, ...listUnknownNodes(job.scenario, passes), ...ofSweep]
  const unchecked = hasLongRuns || job.isPartial === true ? [] : remarkOnBounded(job.scenario, job.request.settings)
  return { ...totals, ...conclude(doubts, [...(totals.warnings ?? []), ...unchecked]) }
}

function asInterrupted(totals: SweepTotals): SweepTotals {
  return totals.verdict === 'ok' ? { ...totals, verdict: 'unknown', reason: 'the sweep was interrupted' } : totals
}

function listVanished(failures: readonly TracedFailure[]): readonly DivergedSeed[] {
  return failures
    .filter(({ failure, result }) => hasVanished(failure, result))
    .map(({ failure: { seed, violation }, result }) => ({
      seed,
      event: violation.atEvent ?? result.events,
      handler: VANISHED,
    }))
}
