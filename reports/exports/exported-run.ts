import type { Violation } from '../../checks/verdict.ts'
import type { RunPlan, RunResult } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import type { Story } from '../failure/story.ts'
import { sliceOf } from '../trace/slice.ts'
import { count } from '../text/words.ts'
import { readableResult, readableStory, recoveryOf } from '../failure/readable-story.ts'

/** The inputs needed to repeat the run. */
export interface Played {
  readonly scenario: Scenario
  readonly plan: RunPlan
  readonly wire: boolean
}

/** A run to export for other tools. */
export interface ExportedRun {
  readonly scenario: string
  readonly seed: number
  /** Quoted for a shell. */
  readonly token: string
  readonly result: RunResult
  readonly trace: Trace
  readonly played: Played
  /** The failure, or undefined if the run passed. */
  readonly story: Story | undefined
}

/** The run as documents show it; see {@link readableStory}. */
export function readableRun(run: ExportedRun): ExportedRun {
  const story = run.story && readableStory(run.story)
  const result = story?.result ?? readableResult(run.result)
  const endMs = (run.story && recoveryOf(run.story))?.virtualMs ?? run.played.plan.endMs
  return {
    ...run,
    story,
    result,
    trace: result.trace ?? run.trace,
    played: { ...run.played, plan: { ...run.played.plan, endMs } },
  }
}

/** A document in chunks, because it may be too large for one string. */
export interface Exported {
  readonly text: Iterable<string>
  /** Explains what was omitted because of the tool's limits. */
  readonly remark?: string | undefined
}

/** The events that fit within an export format's limit, in order. */
export interface FittingEvents {
  readonly events: readonly TraceEvent[]
  readonly remark?: string | undefined
}

const MAX_ROWS_OF_SLICE = 200

/** Selects all events if they fit. Otherwise, those that led to the failure, or the first ones of a passing run. */
export function eventsFor(tool: string, { trace, story }: ExportedRun, most: number): FittingEvents {
  const { events } = trace
  if (events.length <= most) return { events }
  const beyond = `The run has ${count(events.length)} events, but ${tool} can handle only about ${count(most)}`
  const slice = story && sliceOf(trace, story.violation, MAX_ROWS_OF_SLICE).rows.flatMap((row) => row.events)
  return slice === undefined
    ? { events: events.slice(0, most), remark: `${beyond}. Only the first events are included.` }
    : {
        events: slice,
        remark: `${beyond}. Only the ${count(slice.length)} events that led to the failure are included.`,
      }
}

export function violationOf({ story }: ExportedRun): Violation | undefined {
  return story?.violation
}

/** A JSON replacer that writes Sets and Maps as arrays, and bigints as strings. */
export function jsonValue(_name: string, value: unknown): unknown {
  if (value instanceof Set || value instanceof Map) return [...value]
  return typeof value === 'bigint' ? String(value) : value
}

/** Replaces control characters and line breaks with spaces. */
export function inOneLine(text: string): string {
  return text.replace(/[\p{Cc}\u2028\u2029]+/gu, ' ')
}
