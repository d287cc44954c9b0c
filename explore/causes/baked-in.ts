import type { Trace } from '../../sim/events/trace.ts'
import { reroll } from './futures.ts'
import type { BakedIn, BakedInstant, RunPlan, RunResult } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'

const FUTURES = 20
const INSTANTS = 6
/** How many of the sampled events are just after faults. The others are chosen by bisecting the failure rate. */
const MAX_FAULT_INSTANTS = 3
/** The minimum distance between two sampled events, as a fraction of the run. */
const MIN_DISTANCE = 0.02

/**
 * Measures the failure probability over time by rerunning with new randomness from several events: the first one, those
 * just after faults, and then by bisecting the steepest rise. It takes up to 120 runs, so prefer a shrunk plan.
 *
 * @param run a failing run with its trace
 */
export function bakedIn(
  scenario: Scenario,
  run: { readonly plan: RunPlan; readonly result: RunResult },
  fingerprint: string,
): BakedIn | undefined {
  const { trace, violations } = run.result
  const violation = violations[0]
  if (trace === undefined || violation === undefined || trace.events.length === 0) return undefined
  const last = Math.min(violation.atEvent ?? trace.events.length, trace.events.length)
  const instants = new Map<number, BakedInstant>()
  const measure = (atEvent: number): void => {
    const { failing } = reroll(scenario, run.plan, atEvent, FUTURES, fingerprint)
    instants.set(atEvent, { atEvent, atMs: trace.events[atEvent - 1]!.atUs / 1000, failing })
  }
  measure(1)
  for (const atEvent of afterFaults(trace, last)) if (!instants.has(atEvent)) measure(atEvent)
  while (instants.size < INSTANTS) {
    const next = between([...instants.values()], last)
    if (next === undefined) break
    measure(next)
  }
  const sorted = [...instants.values()].sort(byEvent)
  return { futures: FUTURES, instants: sorted, steepest: steepestOf(sorted, trace, run.plan) }
}

/** The events just after the last few faults, which are the most likely causes of the failure. */
function afterFaults(trace: Trace, last: number): readonly number[] {
  const began = trace.events.filter(({ kind, number }) => kind === 'fault' && number < last)
  return began.slice(-MAX_FAULT_INSTANTS).map(({ number }) => number + 1)
}

/** The midpoint of the interval in which the failure rate rises most. At the violation itself the rate is 100%. */
function between(instants: readonly BakedInstant[], last: number): number | undefined {
  const sorted = [...instants].sort(byEvent)
  const ends = [...sorted, { atEvent: last, failing: FUTURES }]
  let best: number | undefined
  let maxRise = 0
  for (const [index, from] of sorted.entries()) {
    const to = ends[index + 1]!
    const rise = to.failing - from.failing
    if (rise <= maxRise || to.atEvent - from.atEvent < Math.max(2, MIN_DISTANCE * last)) continue
    maxRise = rise
    best = (from.atEvent + to.atEvent) >> 1
  }
  return best
}

function steepestOf(instants: readonly BakedInstant[], trace: Trace, { faults }: RunPlan): BakedIn['steepest'] {
  let instant = 0
  let maxRise = 0
  for (let index = 1; index < instants.length; index++) {
    const rise = instants[index]!.failing - instants[index - 1]!.failing
    if (rise > maxRise) [instant, maxRise] = [index, rise]
  }
  if (maxRise === 0) return undefined
  const { atEvent } = instants[instant]!
  let began: number | undefined
  for (const event of trace.events) if (event.kind === 'fault' && event.number < atEvent) began = event.fault
  const fault = faults.find(({ id }) => id === began)
  return { instant, fault: fault === undefined ? undefined : { id: fault.id, kind: fault.kind } }
}

function byEvent(a: { readonly atEvent: number }, b: { readonly atEvent: number }): number {
  return a.atEvent - b.atEvent
}
