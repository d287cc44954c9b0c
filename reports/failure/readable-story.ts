import type { Violation } from '../../checks/verdict.ts'
import type { Failure, RunPlan, RunResult } from '../../explore/result.ts'
import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { activityOf, readableTrace, redactorOf } from '../activity/readable.ts'
import type { Story } from './story.ts'

/**
 * The story as reports show it: with credentials masked, with what the scenario observed in the trace, and continued into
 * the extended recovery phase if the violation happened there. Its plan is for display and must not be run.
 */
export function readableStory(story: Story): Story {
  const recovery = recoveryOf(story)
  const result = recovery ?? story.result
  const shown = recovery?.violations[0] ?? story.violation
  const violation = story.findingView?.explain(shown, activityOf(result?.trace)) ?? shown
  const redact = redactorOf(result?.trace)
  const observations = violation.property === result?.violations[0]?.property ? (result.trace?.observations ?? []) : []
  const because = [...violation.because, ...observations.filter((text) => !violation.because.includes(text))]
  return {
    ...story,
    violation: redact({ ...violation, ...boundOf(violation), because }),
    plan: story.plan && { ...story.plan, faults: redact(effectiveFaults(story.plan, result?.trace)) },
    result: result && readableResult(result),
  }
}

/** Shortens each fault to its actual duration, because the recovery phase ends faults early. */
export function effectiveFaults({ faults, calmAtMs }: RunPlan, trace: Trace | undefined): RunPlan['faults'] {
  return faults.map((planned) => {
    const leftMs = calmAtMs - planned.atMs
    const fault = withActualDowntime(planned, trace?.events ?? [])
    return 'forMs' in fault && fault.when === undefined && leftMs > 0
      ? { ...fault, forMs: Math.min(fault.forMs, leftMs) }
      : fault
  })
}

function withActualDowntime(fault: Fault, events: readonly TraceEvent[]): Fault {
  if (!('restartAfterMs' in fault) || fault.restartAfterMs === undefined) return fault
  const crash = events.find(({ kind, fault: id }) => kind === 'crash' && id === fault.id)
  const start =
    crash && events.find(({ kind, node, number }) => kind === 'start' && node === crash.node && number > crash.number)
  if (start === undefined) return fault
  return { ...fault, restartAfterMs: Math.min(fault.restartAfterMs, (start.atUs - crash!.atUs) / 1000) }
}

/** Extracts the values of a "less than" or "greater than" assertion, which vitest gives only in its message. */
function boundOf({ summary, expected }: Violation): Pick<Violation, 'expected' | 'actual'> {
  const [, actual, direction, orEqual, bound] =
    /expected (\S+) to be (less|greater) than (or equal to )?(\S+)$/.exec(summary) ?? []
  if (expected !== undefined || actual === undefined) return {}
  return { actual, expected: `${direction === 'less' ? '<' : '>'}${orEqual === undefined ? '' : '='} ${bound}` }
}

/** The longer run that shows the violation, if the planned run ends before it. */
export function recoveryOf({ result, violation }: Story): RunResult | undefined {
  return result?.recovery?.violations[0]?.property === violation.property ? result.recovery : undefined
}

export function readableResult(result: RunResult): RunResult {
  const { trace, history, reason } = result
  return { ...result, ...redactorOf(trace)({ history, reason }), trace: trace && readableTrace(trace) }
}

/** The violation of a sweep, with the credentials of its shrunk run masked. */
export function readableViolation({ violation, shrunk }: Failure): Violation {
  return redactorOf(shrunk?.result.trace)(violation)
}
