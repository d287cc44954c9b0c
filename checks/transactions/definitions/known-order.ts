/** Decides `read-committed` in linear time, however long the history is. */
import { INITIAL, type Observed } from '../history/observed.ts'
import type { Definition } from './definitions.ts'

/** True if a level asks only that each transaction follows those whose writes it has read or overwritten. */
export function needsOnlyKnownOrder({ places, misses, sees, time }: Definition): boolean {
  return places === 'one' && misses === 'nobody' && sees === 'nobody' && time === undefined
}

/**
 * Whether the reads and the known pairs of versions have a topological order. It is for registers, whose versions all
 * have the same rank.
 */
export function hasKnownOrder({ members, reads, follows }: Observed): boolean {
  const successors: number[][] = members.map(() => [])
  const predecessorCounts = new Int32Array(members.length)
  const link = (earlier: number, later: number): void => {
    successors[earlier]!.push(later)
    predecessorCounts[later]!++
  }
  for (const { source, reader } of reads) if (source !== INITIAL) link(source, reader)
  for (const [, older, newer] of follows) if (older.writer !== newer.writer) link(older.writer, newer.writer)

  const order = [...members.keys()].filter((member) => predecessorCounts[member] === 0)
  for (const member of order) {
    for (const later of successors[member]!) if (--predecessorCounts[later]! === 0) order.push(later)
  }
  return order.length === members.length
}
