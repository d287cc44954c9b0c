import type { RunPlan, RunResult, Shrunk } from '../../explore/result.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { faultWords } from '../text/fault-words.ts'
import { forkWords } from '../text/fork-words.ts'
import { describeNetworkNoise } from '../text/network-words.ts'
import { duration, moment } from '../text/words.ts'

export interface FaultLine {
  /** When the fault began, or a word such as `always`. */
  readonly time: string
  readonly words: string
  readonly proof: string
  /** The event at which the fault began, or 0 if there is none. */
  readonly event: number
}

/** The disturbances of a run, in the order in which they began. Planned faults that never began come last. */
export function faultLinesOf(
  plan: RunPlan,
  result: RunResult,
  required: Shrunk['required'] = [],
): readonly FaultLine[] {
  const events = result.trace?.events ?? []
  const firstEvents = new Map<number, TraceEvent>()
  for (const event of events)
    if (event.fault !== undefined && !firstEvents.has(event.fault)) firstEvents.set(event.fault, event)
  const faults = plan.faults.map((fault) => {
    // A script test's fault has another id in the trace than in the plan.
    const event =
      fault.kind === 'choice'
        ? events.find(({ atUs }) => atUs >= Math.round(fault.atMs * 1000))
        : firstEvents.get(fault.id)
    const atMs = event === undefined ? timeWithoutEvent(fault) : event.atUs / 1000
    const proven = required.find((one) => one.fault === fault.id)
    const line: FaultLine = {
      time: atMs === Infinity ? 'never' : moment(atMs),
      words: `${offsetWords(fault)}${faultWords(fault, '→')}`,
      proof: proven === undefined ? '' : `without it ${proven.pass} of ${proven.of} runs pass`,
      event: event?.number ?? 0,
    }
    return { atMs, line }
  })
  faults.sort((a, b) => a.atMs - b.atMs || a.line.event - b.line.event)
  return [
    ...describeNetworkNoise(plan, result).map((words) => ({ time: 'always', words, proof: '', event: 0 })),
    ...(plan.forks ?? []).map((fork) => ({ time: 'forked', words: forkWords(fork), proof: '', event: fork.atEvent })),
    ...faults.map(({ line }) => line),
  ]
}

/** A choice, or a fault on one message, may leave no event of its own. Any other fault without one did not begin. */
function timeWithoutEvent(fault: Fault): number {
  return fault.kind === 'choice' || 'message' in fault ? fault.atMs : Infinity
}

/** The planned time of a fault that waits for a note counts from that note. */
function offsetWords({ when, atMs }: Fault): string {
  return when?.occurrence === undefined ? '' : `${duration(atMs)} `
}
