import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { CapturePass } from './capture-pass.ts'
import type { Segment } from './segment.ts'

/** The budget of state items to compare, summed over all events. It takes about a second. */
const MAX_ITEMS = 10_000_000
/** The window keeps about this many events however large the states are, so that it still shows what led to the end. */
const MIN_EVENTS = 2_000
/** States grow slowly, so their size need not be measured after each event. */
const MEASURES_EVERY_EVENTS = 100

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

/** Captures up to `maxEvents` on each side of the event `end`, and fewer if the states of the nodes are large. */
export function captureEnd(run: KnownRun, end: number, maxEvents: number): Segment {
  return capture(run, (pass) => {
    let events = maxEvents
    const around = () => ({ place: 0, from: Math.max(0, end - events), to: Math.min(run.length, end + events) })
    let range = around()
    pass.capture([range])
    pass.hear = ({ number }) => {
      if (number % MEASURES_EVERY_EVENTS !== 0) return
      const { itemsOfStates } = pass
      while (events > MIN_EVENTS && itemsOfStates * events > MAX_ITEMS) events = Math.floor(events / 2)
      const shorter = around()
      // A capture that has begun can end sooner, but can begin later only by starting again.
      if (shorter.from > number) {
        range = shorter
        pass.capture([range])
      } else range.to = shorter.to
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
