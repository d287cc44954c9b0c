import { utf8Length } from '../../sim/encoding/utf8.ts'
import { type Clock, clockEntries, countOf, type Dot, joinClocks, knows, withDot } from './clock.ts'

/** A stored value: text or binary. */
export type Value = string | Uint8Array

/** An immutable write, identified by its dot. A null value is a tombstone. */
export interface Version<Kept = Value> {
  readonly dot: Dot
  readonly value: Kept | null
}

/**
 * A replica's state for one key: the concurrent versions, and a clock of all writes seen. Every write in the clock is
 * either among the versions or has been superseded.
 *
 * This is a dotted version vector set (Scalable and Accurate Causality Tracking for Eventually Consistent Stores,
 * Almeida, Baquero, Gonçalves, Preguiça and Fonte, DAIS 2014). With a plain per-server vector clock, concurrent writes
 * through one server would look as if the second had seen the first.
 *
 * Only dots are compared, so a store can replace values with something else, such as file references.
 */
export interface Siblings<Kept = Value> {
  readonly clock: Clock
  /** Sorted by dot, so that equal states have equal representations. */
  readonly versions: readonly Version<Kept>[]
}

export const NOTHING: Siblings<never> = { clock: new Map(), versions: [] }

/**
 * Applies a write, which replaces exactly the versions that its context covers.
 *
 * @param context The clock from the client's last read. Versions that it does not cover remain as siblings.
 * @param actor The writer. Its name must be unique, and it must never reuse a counter.
 * @param spentCount Counters up to this one may have been used for versions that were deleted and then forgotten.
 */
export function write<Kept>(
  known: Siblings<Kept>,
  context: Clock,
  actor: string,
  value: Kept | null,
  spentCount = 0,
): Siblings<Kept> {
  const joined = joinClocks(known.clock, context)
  const dot = { actor, count: Math.max(countOf(joined, actor), spentCount) + 1 }
  const kept = known.versions.filter(({ dot: old }) => !knows(context, old))
  return { clock: withDot(joined, dot), versions: inOrder([...kept, { dot, value }]) }
}

/** Merges two replicas' states. A version is kept unless either has seen it superseded. */
export function merge<Kept>(one: Siblings<Kept>, other: Siblings<Kept>): Siblings<Kept> {
  if (one === other) return one
  const has = ({ versions }: Siblings<Kept>, dot: Dot): boolean => versions.some((version) => isSame(version.dot, dot))
  const first = one.versions.filter(({ dot }) => has(other, dot) || !knows(other.clock, dot))
  const second = other.versions.filter(({ dot }) => !has(one, dot) && !knows(one.clock, dot))
  return { clock: joinClocks(one.clock, other.clock), versions: inOrder([...first, ...second]) }
}

/** Whether both have the same clock and versions. */
export function isEqual(one: Siblings<unknown>, other: Siblings<unknown>): boolean {
  if (one === other) return true
  if (one.versions.length !== other.versions.length || one.clock.size !== other.clock.size) return false
  for (const [actor, count] of one.clock) if (countOf(other.clock, actor) !== count) return false
  return one.versions.every(({ dot }, place) => isSame(dot, other.versions[place]!.dot))
}

/** Returns the values, excluding tombstones. */
export function valuesOf<Kept>({ versions }: Siblings<Kept>): readonly Kept[] {
  return versions.map(({ value }) => value).filter((value) => value !== null)
}

/** Returns a value's size in bytes. */
export function valueLength(value: Value): number {
  return typeof value === 'string' ? utf8Length(value) : value.length
}

export function isSameValue(one: Value, other: Value): boolean {
  if (typeof one === 'string' || typeof other === 'string') return one === other
  return one.length === other.length && one.every((byte, place) => byte === other[place])
}

/** Whether no live value remains. */
export function isTombstone({ versions }: Siblings<unknown>): boolean {
  return versions.every(({ value }) => value === null)
}

/** Returns a canonical string of the clock and dots, for hashing. */
export function textOf({ clock, versions }: Siblings<unknown>): string {
  const known = clockEntries(clock).map(([actor, count]) => `${actor}:${count}`)
  return `${known.join(' ')}|${versions.map(({ dot }) => `${dot.actor}:${dot.count}`).join(' ')}`
}

export function isSame(one: Dot, other: Dot): boolean {
  return one.count === other.count && one.actor === other.actor
}

function inOrder<Kept>(versions: readonly Version<Kept>[]): readonly Version<Kept>[] {
  return [...versions].sort(({ dot: one }, { dot: other }) =>
    one.actor === other.actor ? one.count - other.count : one.actor < other.actor ? -1 : 1,
  )
}
