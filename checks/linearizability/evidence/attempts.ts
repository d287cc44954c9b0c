import type { Calls } from '../calls/calls.ts'
import { DepthFirst } from '../search/depth-first.ts'
import type { Entry } from '../calls/entry.ts'
import { Moves } from '../search/moves.ts'
import type { Budget } from '../search/moves.ts'
import { Operations } from '../calls/operations.ts'
import { Problem } from '../search/problem.ts'

/** A partial linearization that cannot be extended. */
export interface DeadEnd<Input = unknown, Output = unknown> {
  readonly order: readonly Entry<Input, Output>[]
  readonly state: unknown
}

export interface DeadEnds<Input = unknown, Output = unknown> {
  /** The longest first. */
  readonly ends: readonly DeadEnd<Input, Output>[]
  /** The first return that none of them got past. */
  readonly blocked: Entry<Input, Output> | undefined
}

const MAX_DEAD_ENDS = 4

/**
 * The longest partial linearizations of an invalid history, each ending in a different state. Ties keep their order of
 * discovery. Practical only for a few operations.
 */
export function deadEndsOf<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  calls: Calls<any, Input, Output>,
  budget: Budget,
): DeadEnds<Input, Output> {
  const moves = new Moves(new Problem(new Operations(entries, calls)))
  const best: { readonly way: readonly number[]; readonly ordered: number; readonly state: number }[] = []
  new DepthFirst(moves as Moves, (way, ordered, state) => {
    const same = best.findIndex((other) => other.state === state)
    if (same >= 0 && best[same]!.ordered >= ordered) return
    if (same < 0 && best.length === MAX_DEAD_ENDS && best.at(-1)!.ordered >= ordered) return
    if (same >= 0 || best.length === MAX_DEAD_ENDS) best.splice(same, 1)
    best.push({ way: way(), ordered, state })
    best.sort((left, right) => right.ordered - left.ordered)
  }).run(budget)
  const { furthest, problem } = moves
  const blocked = furthest < problem.required ? problem.entryAt(furthest) : undefined
  return { ends: best.map(({ way }) => moves.follow(way)), blocked }
}
