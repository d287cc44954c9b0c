/**
 * The dependency graph. Its first vertices are transactions, and the rest are joints: auxiliary vertices that avoid one
 * edge per pair in many-to-many relations. The edge into a joint carries the kind, and `PASS` edges lead out of it.
 */

/** Edge kinds as bit flags: the dependencies of A. Adya, "Weak Consistency", 1999, section 3.2, and timing edges. */
export const WW = 1
/** The target read what the source wrote. */
export const WR = 2
/** An anti-dependency: the target overwrote what the source read. */
export const RW = 4
/** The target follows the source in the same process. */
export const PROCESS = 8
/** The source returned before the target was invoked. */
export const REALTIME = 16
/** Leaves a joint, continuing the edge that entered it. */
export const PASS = 32

/** Edges by vertex: those of `vertex` are from `offsets[vertex]` up to `offsets[vertex + 1]`. */
export interface Graph {
  readonly vertices: number
  /** The number of transaction vertices. The remaining vertices are joints. */
  readonly transactions: number
  readonly offsets: Int32Array
  readonly targets: Int32Array
  readonly kinds: Uint8Array
  /** For explanations: the write that gave rise to each edge, or -1. */
  readonly causes: Int32Array
}

/** Collects edges in growable arrays. */
export class GraphBuilder {
  private readonly transactions: number
  private vertices: number
  private count = 0
  private sources: Int32Array
  private targets: Int32Array
  private causes: Int32Array
  private kinds: Uint8Array

  /** @param expected the initial edge capacity. */
  constructor(transactions: number, expected = 1024) {
    this.transactions = transactions
    this.vertices = transactions
    this.sources = new Int32Array(expected)
    this.targets = new Int32Array(expected)
    this.causes = new Int32Array(expected)
    this.kinds = new Uint8Array(expected)
  }

  /** The number of edges added so far. */
  get edges(): number {
    return this.count
  }

  joint(): number {
    return this.vertices++
  }

  edge(source: number, target: number, kind: number, cause = -1): void {
    if (this.count === this.sources.length) this.grow()
    this.sources[this.count] = source
    this.targets[this.count] = target
    this.kinds[this.count] = kind
    this.causes[this.count++] = cause
  }

  /** Builds the graph. Each vertex's edges keep their insertion order. */
  build(): Graph {
    const { count, sources, vertices } = this
    const offsets = new Int32Array(vertices + 1)
    for (let edge = 0; edge < count; edge++) offsets[sources[edge]! + 1]!++
    for (let vertex = 0; vertex < vertices; vertex++) offsets[vertex + 1]! += offsets[vertex]!
    const free = offsets.slice()
    const targets = new Int32Array(count)
    const causes = new Int32Array(count)
    const kinds = new Uint8Array(count)
    for (let edge = 0; edge < count; edge++) {
      const place = free[sources[edge]!]!++
      targets[place] = this.targets[edge]!
      causes[place] = this.causes[edge]!
      kinds[place] = this.kinds[edge]!
    }
    return { vertices, transactions: this.transactions, offsets, targets, kinds, causes }
  }

  private grow(): void {
    const length = 2 * this.sources.length + 1
    const enlarged = (old: Int32Array): Int32Array => {
      const array = new Int32Array(length)
      array.set(old)
      return array
    }
    this.sources = enlarged(this.sources)
    this.targets = enlarged(this.targets)
    this.causes = enlarged(this.causes)
    const kinds = new Uint8Array(length)
    kinds.set(this.kinds)
    this.kinds = kinds
  }
}
