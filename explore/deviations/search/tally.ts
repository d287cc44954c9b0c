import { addCounts } from '../../sweep/known.ts'
import { EVENTS_PER_WORLD } from '../natural-run.ts'
import type { Schedule } from '../schedule.ts'

/** A run that the simulator has judged in full, and that violates a property. */
export interface Counterexample {
  readonly schedule: Schedule
  /** The time at which the recovery phase of the run begins. */
  readonly calmAtMs: number
}

/** What some runs of one model have shown, as plain data. */
export interface Tally {
  runs: number
  /** The events that no earlier run has had in the same place, and all that were simulated. */
  states: number
  events: number
  longestRunEvents: number
  /** The names of the properties that a run of this model could violate. */
  breakable: readonly string[]
  /** The names of the `sometimes` properties that have held. */
  seen: readonly string[]
  /** The number of runs that each entry of `known` has matched. */
  known: Readonly<Record<string, number>>
  /** Why a run has no verdict. */
  undecided?: string | undefined
  counterexample?: Counterexample | undefined
}

export function emptyTally(): Tally {
  return { runs: 0, states: 0, events: 0, longestRunEvents: 0, breakable: [], seen: [], known: {} }
}

/** Adds the runs that come next in the order of the search. */
export function addTally(sum: Tally, next: Tally): void {
  sum.runs += next.runs
  sum.states += next.states
  sum.events += next.events
  sum.longestRunEvents = Math.max(sum.longestRunEvents, next.longestRunEvents)
  sum.breakable = unite(sum.breakable, next.breakable)
  sum.seen = unite(sum.seen, next.seen)
  sum.known = addCounts(sum.known, next.known)
  sum.undecided ??= next.undecided
  sum.counterexample ??= next.counterexample
}

export function unite(names: readonly string[], others: readonly string[]): readonly string[] {
  return others.length === 0 ? names : [...new Set([...names, ...others])]
}

/** A measure of the time spent that is the same on every host. */
export function workOf({ events, runs }: Tally): number {
  return events + EVENTS_PER_WORLD * runs
}
