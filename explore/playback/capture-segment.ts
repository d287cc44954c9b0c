import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { CapturePass } from './capture-pass.ts'
import type { Segment } from './segment.ts'

/** The budget of state items to compare, summed over all events. It takes about a second. */
const MAX_ITEMS = 10_000_000
const MIN_EVENTS = 2_000

/** A run that has already been executed. `length` is its number of events. */
export interface KnownRun {
  readonly scenario: Scenario
  readonly plan: RunPlan
  readonly wire?: boolean
  readonly length: number
}

/** Captures one segment from an event to the end of the run. */
export function captureFrom(run: KnownRun, fromEvent = 0): Segment {
  return capture(run, (pass) => pass.capture([{ place: 0, from: fromEvent, to: run.length }]))
}

/** Captures the events shortly before `end` and all later ones. It starts later if node states are large. */
export function captureEnd(run: KnownRun, end: number, maxEvents: number): Segment {
  if (end <= maxEvents) return captureFrom(run)
  return capture(run, (pass) => {
    let events = maxEvents
    pass.hear = ({ number }) => {
      if (number < end - events) return
      if (events > MIN_EVENTS && pass.itemsOfStates * events > MAX_ITEMS) {
        events /= 2
        return
      }
      pass.capture([{ place: 0, from: number, to: run.length }])
      pass.hear = undefined
    }
  })
}

/** Properties are not evaluated, because the run's violations are already known. */
function capture({ scenario, plan, wire = false }: KnownRun, begin: (pass: CapturePass) => void): Segment {
  const captured: Segment[] = []
  const silent = { ...scenario, properties: () => [] }
  const pass = new CapturePass({ scenario: silent, plan, mode: { wire, keepGoing: true } }, [], (_cut, segment) => {
    captured.push(segment)
  })
  begin(pass)
  while (captured.length === 0 && pass.result === undefined) pass.turn()
  return captured[0]!
}
