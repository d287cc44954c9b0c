/** A transitively closed partial order on a small number of nodes, stored as one bit set of successors per node. */
export class ClosedOrder {
  /** A measure of the work done, mostly in words written. */
  steps = 0
  /** The number of added edges that were not already implied. */
  changes = 0
  private readonly nodes: number
  private readonly words: number
  private readonly rows: Uint32Array

  constructor(nodes: number, rows?: Uint32Array) {
    this.nodes = nodes
    this.words = (nodes + 31) >>> 5
    this.rows = rows ?? new Uint32Array(nodes * this.words)
  }

  has(before: number, after: number): boolean {
    return (this.rows[before * this.words + (after >>> 5)]! & (1 << (after & 31))) !== 0
  }

  /** Adds an edge. Returns false, and changes nothing, if it would create a cycle. */
  add(before: number, after: number): boolean {
    this.steps += 1
    if (before === after || this.has(after, before)) return false
    if (this.has(before, after)) return true
    const { nodes, words, rows } = this
    const from = after * words
    this.changes += 1
    for (let node = 0; node < nodes; node++) {
      if ((node !== before && !this.has(node, before)) || this.has(node, after)) continue
      const row = node * words
      for (let word = 0; word < words; word++) rows[row + word]! |= rows[from + word]!
      rows[row + (after >>> 5)]! |= 1 << (after & 31)
      this.steps += words
    }
    return true
  }

  copy(): ClosedOrder {
    return new ClosedOrder(this.nodes, this.rows.slice())
  }
}
