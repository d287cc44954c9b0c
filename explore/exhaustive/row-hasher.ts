import type { Parts, Row } from './parts/parts.ts'
import type { StatefulInvariant } from './properties/stateful-invariant.ts'

const NO_PART = -1

/** Computes the fingerprints of states. Successive states differ in few parts, so it updates the previous sum of keys. */
export class RowHasher {
  private readonly parts: Parts
  private readonly invariants: readonly StatefulInvariant[]
  private readonly includesAllDisks: boolean
  /** The previous state, the handles of its keys, and their sum under each renaming. */
  private readonly previous: Row
  private readonly handles: Int32Array
  private readonly sums: Int32Array
  private readonly smallest = new Int32Array(2)

  constructor(parts: Parts, invariants: readonly StatefulInvariant[], includesAllDisks: boolean) {
    this.parts = parts
    this.invariants = invariants
    this.includesAllDisks = includesAllDisks
    this.previous = new Int32Array(parts.columns.memories + invariants.length).fill(NO_PART)
    this.handles = new Int32Array(this.previous.length)
    this.sums = new Int32Array(2 * parts.renamings.length)
  }

  /** Returns the two words of a fingerprint, which are valid until the next call. */
  of(row: Row): Int32Array {
    const { previous, handles, sums } = this
    const { columns, keys } = this.parts
    // The keys of the nodes depend on the budget.
    if (row[columns.budget] !== previous[columns.budget]) previous.fill(NO_PART, 0, columns.inboxes)
    for (let column = 0; column < row.length; column++) {
      if (row[column] === previous[column]) continue
      const handle = this.keyAt(row, column)
      keys.replace(sums, handles[column]!, handle)
      handles[column] = handle
      previous[column] = row[column]!
    }
    return this.findSmallestSum()
  }

  private keyAt(row: Row, column: number): number {
    const { columns, nodes, inboxes, histories, budgets } = this.parts
    const id = row[column]!
    if (column >= columns.memories) return this.invariants[column - columns.memories]!.memories[id]!.key
    if (column === columns.budget) return budgets.all[id]!.key
    if (column === columns.history) return histories.all[id]!.key
    if (column >= columns.inboxes) return inboxes.all[id]!.key
    const node = nodes.all[id]!
    // Unless handlers read it, a disk matters only for a restart: the node is down, or can still crash.
    const mayRestart = !node.cell.up || budgets.all[row[columns.budget]!]!.allowsCrash
    return this.includesAllDisks || mayRestart ? node.key : node.keyWithoutDisk
  }

  private findSmallestSum(): Int32Array {
    const { sums, smallest } = this
    let best = 0
    for (let offset = 2; offset < sums.length; offset += 2) {
      const isSmaller = sums[offset] === sums[best] ? sums[offset + 1]! < sums[best + 1]! : sums[offset]! < sums[best]!
      if (isSmaller) best = offset
    }
    smallest[0] = sums[best]!
    smallest[1] = sums[best + 1]!
    return smallest
  }
}
