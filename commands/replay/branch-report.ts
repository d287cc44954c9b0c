import type { Failure, RunPlan, RunResult, SweepSummary } from '../../explore/result.ts'
import { executeRun } from '../../explore/run/run.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { failureReport } from '../../reports/failure/failure.ts'
import { fullTrace } from '../../reports/trace/full-trace.ts'
import { runDocument } from '../../reports/documents/json.ts'
import { storyOf } from '../../reports/failure/story.ts'
import type { Style } from '../../reports/text/style.ts'
import { sweepSummary } from '../../reports/summary.ts'
import { count, plural } from '../../reports/text/words.ts'
import type { RecordingBranch } from '../../runner/branch/branch-recording.ts'
import type { NodeMoment } from '../../runner/branch/moment.ts'
import { petrelVersion } from '../../runtime/installation/version.ts'

/** A distinct failure and its representative run. */
export interface BranchFailure {
  readonly failure: Failure
  readonly plan: RunPlan
  /** Includes the trace. */
  readonly result: RunResult
}

/** The results of all simulated continuations of a recording. */
export interface BranchOutcome {
  readonly branch: RecordingBranch
  readonly summary: SweepSummary
  readonly failures: readonly BranchFailure[]
}

/** Reports the failures, the branch point and the sweep summary. */
export function* branchReport(
  { branch, summary, failures }: BranchOutcome,
  style: Style,
  full: boolean,
): Generator<string> {
  const context = { runs: summary.runs, wallMs: summary.wallMs, version: petrelVersion() }
  for (const { failure, plan, result } of failures) {
    const next = [`petrel replay ${failure.token} --full`]
    yield failureReport(storyOf(failure, { ...context, plan, result, next }), style)
  }
  if (full) yield* traceOf({ branch, summary, failures }, style)
  yield `${branchLines(branch).join('\n')}\n`
  yield sweepSummary(summary, style)
}

/** The trace of the last reported failure, or of the first run if none failed. */
function* traceOf({ branch, summary, failures }: BranchOutcome, style: Style): Generator<string> {
  const { scenario, settings } = branch
  const shown = failures.at(-1)
  const plan = shown?.plan ?? planRun(scenario, summary.firstSeed, settings)
  yield* fullTrace(
    (shown?.result ?? executeRun(scenario, plan, { trace: true })).trace!,
    style,
    shown?.failure.violation,
  )
}

function branchLines(branch: RecordingBranch): readonly string[] {
  const { cast, cut, event, events, missing, notJudged, replaced, standIns } = branch
  const time = new Date(cut.wallClock).toISOString()
  return [
    `BRANCH at event #${event} of ${count(events)}, ${time} by the clocks of the nodes`,
    ...cast.map((moment) => `  ${moment.id}  ${nodeWords(moment)}`),
    ...(cut.added > 0
      ? [`  including ${plural(cut.added, 'event')} with later timestamps that earlier events depend on`]
      : []),
    ...(cut.withoutSend > 0 ? [`  ${plural(cut.withoutSend, 'message')} arrived without a recorded send`] : []),
    ...missing.map((id) => `  ${id}  is not recorded and stays down`),
    ...standIns.map(
      ({ id, messages }) =>
        `  ${id}  is the scenario's, and first handles ${plural(messages.length, 'recorded message')}`,
    ),
    ...replaced.map((id) => `  ${id}  is recorded; a client of the scenario takes its place`),
    ...(notJudged.length > 0
      ? [`  not checked: ${notJudged.join(', ')}, because the scenario does not describe the existing data (goingOn)`]
      : []),
  ]
}

function nodeWords(moment: NodeMoment): string {
  const { events, isRunning, exitReason, past, underWay, behindSync, isDiskKnown } = moment
  if (past === undefined) return 'is about to start'
  const after = `after ${plural(events, 'event')}`
  if (exitReason !== undefined) return `exited ${after} and stays down: ${exitReason}`
  if (!isRunning) return `is down, ${after}`
  const details = [
    ...(underWay > 0 ? [`${plural(underWay, 'message')} under way`] : []),
    ...(behindSync > 0 ? [`${plural(behindSync, 'message')} behind a sync`] : []),
    ...(isDiskKnown ? [] : ['its recording starts during a sync, so all earlier writes are treated as durable']),
  ]
  return [`is up, ${after}`, ...details].join('; ')
}

function statusOf({ isRunning, exitReason, past }: NodeMoment): string {
  if (past === undefined) return 'not started'
  if (isRunning) return 'up'
  return exitReason === undefined ? 'down' : 'ended'
}

export function branchDocument({ branch, summary }: BranchOutcome): object {
  const { cast, cut, event, events, missing, notJudged, replaced, standIns } = branch
  return {
    ...runDocument([summary]),
    command: 'replay',
    branch: {
      event,
      events,
      wallClock: cut.wallClock,
      addedEvents: cut.added,
      messagesWithoutSend: cut.withoutSend,
      nodes: cast.map((moment) => ({
        id: moment.id,
        role: moment.role,
        events: moment.events,
        status: statusOf(moment),
        messagesUnderWay: moment.underWay,
        messagesBehindSync: moment.behindSync,
        isDiskKnown: moment.isDiskKnown,
      })),
      missing,
      replaced,
      standIns: standIns.map(({ id, messages }) => ({ id, messages: messages.length })),
      notJudged,
    },
  }
}
