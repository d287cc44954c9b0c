import type { NodeId } from '../../../sim/machine/machine.ts'
import { type Clock, countOf, joinClocks } from '../../versions/clock.ts'

/**
 * A PN-Counter (A comprehensive study of Convergent and Commutative Replicated Data Types, Shapiro and others, 2011).
 * Each node has its own totals of increments and decrements. Both only grow, so they merge by maximum.
 */
export interface Counter {
  readonly up: Clock
  readonly down: Clock
}

export const newCounter: Counter = { up: new Map(), down: new Map() }

export function count(counter: Counter, self: NodeId, by: number): Counter {
  const { up, down } = counter
  // Avoid creating an entry with a count of zero.
  if (by === 0) return counter
  return by < 0 ? { up, down: grown(down, self, -by) } : { up: grown(up, self, by), down }
}

export function mergeCounters(one: Counter, other: Counter): Counter {
  return { up: joinClocks(one.up, other.up), down: joinClocks(one.down, other.down) }
}

export function valueOf({ up, down }: Counter): number {
  return total(up) - total(down)
}

function grown(counts: Clock, self: NodeId, by: number): Clock {
  return new Map(counts).set(self, countOf(counts, self) + by)
}

function total(counts: Clock): number {
  return [...counts.values()].reduce((sum, one) => sum + one, 0)
}
