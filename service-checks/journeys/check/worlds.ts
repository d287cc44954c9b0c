/** Divides journeys and their states among simulated worlds. */
import { sortedBy } from '../../search/data/lists.ts'
import type { Catalogue } from './catalogue.ts'
import { startMsOf } from './secrets.ts'
import type { State } from './survey.ts'

/**
 * The most journeys in one world. Smaller worlds can run in parallel, and keep their clocks close to those of their
 * journeys.
 */
const MAX_JOURNEYS_PER_WORLD = 25
const MAX_SPAN_PER_WORLD_MS = 5 * 60_000
/** The most states in one world. Smaller worlds can run in parallel. */
const MAX_STATES_PER_WORLD = 12

/** Returns the names of the journeys for each world, in the order of their recording. */
export function divideJourneys(catalogue: Catalogue, names: readonly string[]): string[][] {
  const earliestFirst = sortedBy(names, (name) => [startMsOf(catalogue.journey(name))])
  const worlds: string[][] = []
  for (const name of earliestFirst) {
    const world = worlds.at(-1)
    if (world !== undefined && canJoin(catalogue, world, name)) world.push(name)
    else worlds.push([name])
  }
  return worlds
}

/** Returns the states for each world. The states of one journey keep their order. */
export function divideStates<Item extends State>(catalogue: Catalogue, states: readonly Item[]): Item[][] {
  const statesByJourney = Map.groupBy(states, ({ journey }) => journey)
  const worlds: Item[][] = []
  for (const names of divideJourneys(catalogue, [...statesByJourney.keys()])) {
    const remaining = names.flatMap((name) => statesByJourney.get(name)!)
    while (remaining.length > 0) worlds.push(remaining.splice(0, MAX_STATES_PER_WORLD))
  }
  return worlds
}

/** A journey can follow others in one world if its fixtures replace all their rows. */
function canJoin(catalogue: Catalogue, world: readonly string[], name: string): boolean {
  if (world.length >= MAX_JOURNEYS_PER_WORLD) return false
  const journey = catalogue.journey(name)
  const first = catalogue.journey(world[0]!)
  const stores = Object.keys(journey.fixtures ?? {}).join()
  const storesOfFirst = Object.keys(first.fixtures ?? {}).join()
  if (stores === '' || stores !== storesOfFirst) return false
  return startMsOf(journey) - startMsOf(first) <= MAX_SPAN_PER_WORLD_MS
}
