import type { Violation } from '../../checks/verdict.ts'
import { type HistoryExplanation, listDecidingEvents } from '../../explore/explain/explanation.ts'
import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import { roleChange } from './roles.ts'
import { type Slice, sliceOf, type SliceRow } from './slice.ts'
import { listValueCarriers } from './value-path.ts'

/** A slice for the terminal, and the number of rows that were left out of it. */
export interface FoldedSlice extends Slice {
  readonly foldedRows: number
}

/**
 * Marks the events that decide the cause, and leaves out the traffic that does not touch its operations. Without a known
 * cause any message may matter, so only the undisturbed start before the first operation is left out.
 */
export function foldSlice(
  trace: Trace,
  violation: Violation,
  explanation: HistoryExplanation | undefined,
): FoldedSlice {
  const required = requiredEvents(trace, violation, explanation)
  const slice = sliceOf(trace, violation, undefined, required)
  const causes = causeEventsOf(explanation)
  const hasCause = explanation?.supported.length === 1
  const related = new Set([...required, ...(explanation?.related ?? [])])
  const quietUntil = violation.operations.length === 0 ? 0 : (trace.events.find(endsQuietStart)?.number ?? 0)
  const isUnrelated = ({ number }: TraceEvent): boolean => (hasCause ? !related.has(number) : number < quietUntil)
  const isFolded = ({ events, violated }: SliceRow): boolean =>
    !violated && events.every((event) => isPlainTraffic(event) && isUnrelated(event))
  const rows = slice.rows
    .filter((row) => !isFolded(row))
    .map((row) => ({ ...row, isCause: row.events.some(({ number }) => causes.includes(number)) }))
  return { ...slice, rows, isExplained: explanation !== undefined, foldedRows: slice.rows.length - rows.length }
}

/** The slice before folding. It has the events that the explanation cites. */
export function sliceWithEvidence(
  trace: Trace,
  violation: Violation,
  explanation: HistoryExplanation | undefined,
): Slice {
  return sliceOf(trace, violation, undefined, requiredEvents(trace, violation, explanation))
}

/** The events that are marked as the cause. There are none unless the trace supports exactly one. */
export function causeEventsOf(explanation: HistoryExplanation | undefined): readonly number[] {
  return explanation?.supported.length === 1 ? citedEvents(explanation) : []
}

function citedEvents(explanation: HistoryExplanation | undefined): readonly number[] {
  const evidence = explanation?.missed
    ? [explanation.missed]
    : (explanation?.supported ?? []).map((one) => one.evidence)
  return evidence.flatMap(listDecidingEvents)
}

function requiredEvents(
  trace: Trace,
  violation: Violation,
  explanation: HistoryExplanation | undefined,
): readonly number[] {
  const carriers = listValueCarriers(trace, violation).map(({ number }) => number)
  return [...citedEvents(explanation), ...carriers]
}

function endsQuietStart({ kind }: TraceEvent): boolean {
  return kind === 'invoke' || kind === 'fault' || kind === 'drop' || kind === 'duplicate'
}

/** Of an election, only its result is more than traffic. */
function isPlainTraffic(event: TraceEvent): boolean {
  if (event.kind !== 'deliver' && event.kind !== 'timer' && event.kind !== 'synced') return false
  const role = roleChange(event)
  return role === undefined ? event.notes.length === 0 : role.name !== 'leader'
}
