import type { GraphBuilder } from '../graph/graph.ts'
import type { TransactionTable } from './table.ts'
import type { Writes } from './writes.ts'

/** The dependencies and version order that a workload's analysis has inferred. */
export interface Inference {
  readonly builder: GraphBuilder
  /** Explains a dependency. The text completes the sentence `T1 < T2, because`. */
  readonly reason: (edge: Dependency, name: (transaction: number) => string) => string
  readonly writes: Writes
  /** For each micro-operation, the write that it read from, or INITIAL or NO_SOURCE. */
  readonly sources: Int32Array
  /** Orders the writes of a key, oldest first. Equal ranks mean that the order is unknown. */
  readonly rankOf: (write: number) => number
  /** Pairs of writes whose order is known in addition to the ranks. */
  readonly follows: readonly (readonly [older: number, newer: number])[]
}

/** An edge of a cycle, of the kind `WW`, `WR` or `RW`. */
export interface Dependency {
  readonly source: number
  readonly target: number
  readonly kind: number
  /** The write behind the edge: the source's for `WR`, and otherwise the target's. */
  readonly cause: number
}

/** A source for `allBefore`, with the kind of its edges. */
export interface Before {
  readonly transaction: number
  readonly kind: number
}

/** A target for `allBefore`, with the write that causes its edges. */
export interface After {
  readonly transaction: number
  readonly write: number
}

/** Up to this many edges are added directly, without joints. */
const FEW_EDGES = 64

/**
 * Connects every source to every target except itself. For large sets, the targets are attached to two chains of
 * joints, one for prefixes and one for suffixes, so that a transaction in both sets can skip itself.
 *
 * @param after must not repeat a transaction.
 */
export function allBefore(
  builder: GraphBuilder,
  before: readonly Before[],
  after: readonly After[],
  pass: number,
): void {
  if (before.length * after.length <= FEW_EDGES || before.length === 1 || after.length === 1) {
    for (const { transaction, kind } of before) {
      for (const later of after) {
        if (later.transaction !== transaction) builder.edge(transaction, later.transaction, kind, later.write)
      }
    }
    return
  }
  const places = new Map(after.map(({ transaction }, place) => [transaction, place]))
  const upTo = after.map(() => builder.joint())
  const from = after.map(() => builder.joint())
  after.forEach(({ transaction, write }, place) => {
    builder.edge(upTo[place]!, transaction, pass, write)
    builder.edge(from[place]!, transaction, pass, write)
    if (place > 0) builder.edge(upTo[place]!, upTo[place - 1]!, pass)
    if (place > 0) builder.edge(from[place - 1]!, from[place]!, pass)
  })
  for (const { transaction, kind } of before) {
    const own = places.get(transaction)
    if (own === undefined) builder.edge(transaction, from[0]!, kind)
    else if (own > 0) builder.edge(transaction, upTo[own - 1]!, kind)
    if (own !== undefined && own + 1 < after.length) builder.edge(transaction, from[own + 1]!, kind)
  }
}

/** Estimates two edges per micro-operation, plus the timing edges. */
export function expectedEdges({ keyOf, operations }: TransactionTable): number {
  return 2 * keyOf.length + 5 * operations.length + 16
}
