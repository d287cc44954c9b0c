/**
 * A vector clock: the number of consecutive events seen from each actor, or 0 if it has no entry (Time, Clocks, and the
 * Ordering of Events, Lamport, CACM 1978; Virtual Time and Global States, Mattern, 1989).
 */
export type Clock = ReadonlyMap<string, number>

/** One event: the `count`th of its actor, counted from 1. */
export interface Dot {
  readonly actor: string
  readonly count: number
}

export function countOf(clock: Clock, actor: string): number {
  return clock.get(actor) ?? 0
}

/** Whether the clock includes this event. */
export function knows(clock: Clock, { actor, count }: Dot): boolean {
  return countOf(clock, actor) >= count
}

/** Whether the first clock includes every event of the second. */
export function covers(one: Clock, other: Clock): boolean {
  for (const [actor, count] of other) if (countOf(one, actor) < count) return false
  return true
}

/** Returns the element-wise maximum of two clocks. */
export function joinClocks(one: Clock, other: Clock): Clock {
  if (covers(one, other)) return one
  const joined = new Map(one)
  for (const [actor, count] of other) if (countOf(joined, actor) < count) joined.set(actor, count)
  return joined
}

/** Adds an event, and with it all earlier events of its actor. */
export function withDot(clock: Clock, { actor, count }: Dot): Clock {
  return countOf(clock, actor) >= count ? clock : new Map(clock).set(actor, count)
}

/** Returns a canonical form, sorted by actor, for digests and client contexts. */
export function clockEntries(clock: Clock): readonly (readonly [actor: string, count: number])[] {
  return [...clock].sort(([one], [other]) => (one < other ? -1 : one > other ? 1 : 0))
}
