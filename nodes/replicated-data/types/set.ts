import type { NodeId } from '../../../sim/machine/machine.ts'
import { type Clock, countOf, type Dot, joinClocks, knows, withDot } from '../../versions/clock.ts'
import { isSame } from '../../versions/siblings.ts'

/**
 * An add-wins OR-Set (An Optimized Conflict-free Replicated Set, Bieniusa and others, 2012). Each addition has a unique
 * dot. A replica that lacks a dot has removed it if its clock covers the dot, and otherwise has not seen it yet. No
 * tombstones are needed.
 */
export interface ReplicatedSet {
  readonly known: Clock
  /** The additions of each item that are not removed. */
  readonly items: ReadonlyMap<string, readonly Dot[]>
}

export const newSet: ReplicatedSet = { known: new Map(), items: new Map() }

export function add({ known, items }: ReplicatedSet, self: NodeId, item: string): ReplicatedSet {
  const dot = { actor: self, count: countOf(known, self) + 1 }
  return { known: withDot(known, dot), items: new Map(items).set(item, [dot]) }
}

export function remove({ known, items }: ReplicatedSet, item: string): ReplicatedSet {
  return { known, items: new Map([...items].filter(([name]) => name !== item)) }
}

export function mergeSets(one: ReplicatedSet, other: ReplicatedSet): ReplicatedSet {
  const items = new Map<string, readonly Dot[]>()
  for (const item of [...new Set([...one.items.keys(), ...other.items.keys()])].sort()) {
    const [own, others] = [one.items.get(item) ?? [], other.items.get(item) ?? []]
    const left = [
      ...own.filter((dot) => others.some((two) => isSame(dot, two)) || !knows(other.known, dot)),
      ...others.filter((dot) => !knows(one.known, dot)),
    ]
    if (left.length > 0) items.set(item, left.sort(byName))
  }
  return { known: joinClocks(one.known, other.known), items }
}

function byName(one: Dot, other: Dot): number {
  return one.actor < other.actor ? -1 : one.actor > other.actor ? 1 : one.count - other.count
}
