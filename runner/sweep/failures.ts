import { understood } from '../../explore/causes/understand.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Failure, RunPlan, RunResult } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { plansOf, type RawFailure, type SweepRequest } from '../../explore/sweep/sweep.ts'
import { writeToken } from '../tokens/token.ts'
import { thinCheckpoints } from '../../explore/run/token-content.ts'
import { dependencyHash } from '../project/dependencies.ts'
import { redactorOf } from '../../reports/activity/readable.ts'
import { unlessAborted } from '../terminal/interruption.ts'
import type { OpenRunner, Runner } from './task.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { hasVanished } from '../../explore/run/corpus.ts'
import { withBaseline } from '../../explore/causes/baseline.ts'
import { isLaterStrategy } from '../../explore/strategies/names.ts'
import { followsNewFailure, inOrderOfReport, MAX_SHRUNK } from '../../explore/sweep/raw-failures.ts'
import { controlShrinking, type ShrinkControl } from './shrink-control.ts'
import { listNeededFaults } from '../../explore/sweep/needed-faults.ts'

/** A failure with the run that shows it best: the shrunk one if there is one. */
export interface TracedFailure {
  readonly failure: Failure
  readonly plan: RunPlan
  /** The result, including its trace. */
  readonly result: RunResult
}

export interface FailureJob {
  /** The code hash for tokens. Hashing reads all of Petrel's code, which a sweep that passes can do without. */
  readonly code: () => string
  readonly scenario: Scenario
  readonly request: SweepRequest
  readonly firstSeed: number
  readonly openRunner: OpenRunner
  readonly shrink: boolean
  /** True if the output has fields for the cause and the failure probability over time. */
  readonly analyse?: boolean
  /** True if the seeds ran with different code, so their failures need not repeat here. */
  readonly otherCode?: boolean
  readonly signal: AbortSignal
  /** When shrinking must stop, as `Date.now()` gives it. */
  readonly deadlineMs?: number | undefined
  readonly onProgress: (shrunk: number, of: number, replays: number) => void
}

/** Shrinks each kind of failure, several at a time, and gives each its token. */
export async function describeFailures(
  job: FailureJob,
  found: readonly RawFailure[],
): Promise<readonly TracedFailure[]> {
  const leading = found.filter((failure) => !followsNewFailure(failure))
  const wanted = job.shrink && job.scenario.search?.isFinite !== true ? Math.min(leading.length, MAX_SHRUNK) : 0
  const runner = job.openRunner(wanted)
  let done = 0
  const describe = async (failure: RawFailure, index: number, control: ShrinkControl): Promise<TracedFailure> => {
    if (index >= wanted || job.signal.aborted) return await outsidePromises(() => traced(job, failure, undefined))
    const shrunk = await shrinkOn(runner, job, failure, control)
    done++
    const isRequested = job.analyse === true && !job.signal.aborted
    return await outsidePromises(() =>
      traced(job, failure, shrunk && understood(job.scenario, shrunk, failure.fingerprint, isRequested)),
    )
  }
  try {
    return await controlShrinking(
      job.signal,
      (replays) => job.onProgress(done, wanted, replays),
      (control) => Promise.all(inOrderOfReport(found).map((failure, index) => describe(failure, index, control))),
    )
  } finally {
    await runner.close()
  }
}

/** An interrupted local worker returns its smallest failure so far. One on another host cannot be asked for it. */
function shrinkOn(
  runner: Runner,
  job: FailureJob,
  failure: RawFailure,
  control: ShrinkControl,
): Promise<Failure['shrunk']> {
  const { deadlineMs } = job
  const input = { failure, ...(deadlineMs !== undefined && { deadlineMs }) }
  const order = { ...job.request, strategy: failure.strategy ?? job.request.strategy }
  const task = { kind: 'shrink', scenario: job.scenario.name, order, input } as const
  if (runner.sharesMemory !== true) return unlessAborted(runner.run(task), job.signal)
  return runner.run({ ...task, input: { ...input, control: control.memory } })
}

function traced(job: FailureJob, raw: RawFailure, shrunk: Failure['shrunk']): TracedFailure {
  const { scenario, request } = job
  const plan = shrunk?.plan ?? plansOf(scenario, request, raw).next().value!
  const result = withBaseline(scenario, plan, executeRun(scenario, plan, { trace: true, wire: request.wire === true }))
  // The token names the current code, so it must not claim a violation that only other code had.
  const isFixed =
    job.otherCode === true && hasVanished({ scenario: scenario.name, fingerprint: raw.fingerprint }, result)
  const fingerprint = isFixed ? undefined : raw.fingerprint
  const violation = result.violations[0] ?? raw.violation
  const { strategy = request.strategy, isSecondary, after, laterCount } = raw
  // Planted bugs cannot be accepted, and the findings of a check have entries of another form.
  const isAcceptable = request.settings.bug === undefined && scenario.search?.isFinite !== true
  const needs = isAcceptable ? listNeededFaults(scenario, request, raw, shrunk && result) : undefined
  return {
    plan,
    result,
    failure: {
      scenario: scenario.name,
      seed: plan.seed,
      ...(raw.recipes !== undefined || raw.seed === plan.seed ? {} : { firstSeed: raw.seed }),
      run: (raw.recipes === undefined ? plan.seed : raw.seed) - job.firstSeed + 1,
      ...(isLaterStrategy(strategy) && { strategy }),
      // Reports mask a failure with the help of its shrunk run, so one without that is masked now.
      violation: shrunk === undefined ? redactorOf(result.trace)(violation) : violation,
      fingerprint: raw.fingerprint,
      count: raw.count,
      ...(isSecondary === true && { isSecondary }),
      ...(after !== undefined && { after, laterCount }),
      needs,
      settings: request.settings,
      shrunk: shrunk === undefined ? undefined : { ...shrunk, result },
      token: tokenOfCode(job.code(), scenario, { plan, result, fingerprint, wire: request.wire }),
    },
  }
}

export interface CompletedRun {
  readonly plan: RunPlan
  readonly result: RunResult
  readonly fingerprint?: string | undefined
  readonly wire?: boolean | undefined
}

export function tokenOfCode(code: string, scenario: Scenario, run: CompletedRun): string {
  const { plan, result, fingerprint, wire } = run
  return writeToken(scenario, {
    scenario: scenario.name,
    seed: plan.seed,
    plan,
    code,
    traceHash: result.traceHash,
    checkpoints: thinCheckpoints(result.checkpoints),
    dependencies: dependencyHash(scenario),
    passed: result.passed ?? [],
    fingerprint,
    wire,
  })
}
