import type { Source } from './reads-from.ts'
import type { Step, Steps } from './steps.ts'

/** An ordering constraint between two steps, with its reason. */
export type Edge = { readonly before: Step; readonly after: Step } & (
  | { readonly kind: 'same process' }
  /** `after` read a value that only `before` wrote. */
  | { readonly kind: 'read from' }
  /** `before` read the value of `source`, and `after` is a later write that replaced it. */
  | { readonly kind: 'overwritten'; readonly source: Source }
  /** `reader` read the value of `after`, so `before`, which precedes the reader, must be the older write. */
  | { readonly kind: 'overwrote'; readonly reader: Step }
)

/** An edge between chains. It follows from the program order and from edges with lower numbers. */
export type NumberedEdge = Edge & { readonly number: number }

/**
 * The known ordering constraints between steps, which form totally ordered chains. Each step has a vector clock over
 * the chains, so precedence takes one lookup (F. Mattern, "Virtual time and global states of distributed systems",
 * 1989).
 */
export class OrderGraph {
  readonly edges: NumberedEdge[] = []
  /** The number of vector clocks computed so far. */
  work = 0
  private readonly steps: readonly Step[]
  private readonly chains: Steps['chains']
  private readonly isMember: boolean[]
  private readonly into: NumberedEdge[][]
  private readonly clocks: Int32Array
  private readonly width: number
  /** As of the last {@link close}: the steps that no cycle precedes, in topological order. */
  private inOrder: readonly Step[] = []
  /** As of the last {@link close}: the steps on a cycle or between two cycles. */
  private onCycles: ReadonlySet<Step> = new Set()

  /** @param members the steps to consider. They must form a prefix of each chain. */
  constructor({ steps, chains }: Steps, members: readonly Step[]) {
    this.steps = steps
    this.chains = chains
    this.width = chains.length
    this.isMember = new Array<boolean>(steps.length).fill(false)
    for (const { number } of members) this.isMember[number] = true
    this.into = steps.map(() => [])
    this.clocks = new Int32Array(steps.length * this.width)
  }

  add(edge: Edge): void {
    const numbered = { ...edge, number: this.edges.length }
    this.edges.push(numbered)
    this.into[edge.after.number]!.push(numbered)
  }

  /** Reflects the edges as of the last {@link close}. */
  precedes(before: Step, after: Step): boolean {
    return this.clocks[after.number * this.width + before.chain]! > before.place
  }

  /**
   * For each step, the earliest return time of it or any successor. In a linearizable history, it took effect by then.
   */
  deadlines(): Float64Array {
    const deadlines = new Float64Array(this.steps.length)
    for (const { number, operation, isCertain } of this.steps) {
      deadlines[number] = isCertain ? operation.returnedAtMs : Infinity
    }
    for (const step of [...this.inOrder].reverse()) {
      for (const { number } of this.before(step)) {
        deadlines[number] = Math.min(deadlines[number]!, deadlines[step.number]!)
      }
    }
    return deadlines
  }

  /** How many steps of the chain come before this one. */
  reach(step: Step, chain: number): number {
    return this.clocks[step.number * this.width + chain]!
  }

  /** Recomputes the vector clocks. Returns false if the edges contain a cycle. */
  close(): boolean {
    const missing = new Int32Array(this.steps.length)
    const out = new Map<Step, Step[]>()
    const ready: Step[] = []
    let count = 0
    for (const step of this.steps) {
      if (!this.isMember[step.number]) continue
      count += 1
      const before = this.before(step)
      missing[step.number] = before.length
      if (before.length === 0) ready.push(step)
      for (const other of before) {
        const others = out.get(other)
        if (others === undefined) out.set(other, [step])
        else others.push(step)
      }
    }
    for (const step of ready) {
      this.carry(step)
      for (const next of out.get(step) ?? []) {
        missing[next.number]! -= 1
        if (missing[next.number] === 0) ready.push(next)
      }
    }
    this.work += ready.length
    this.inOrder = ready
    this.onCycles = ready.length === count ? new Set() : this.trimmed(new Set(ready))
    return ready.length === count
  }

  /** The steps outside `before`, without those that lead to no cycle. */
  private trimmed(before: ReadonlySet<Step>): ReadonlySet<Step> {
    const left = new Set(this.steps.filter((step) => this.isMember[step.number] && !before.has(step)))
    const followers = new Map<Step, number>([...left].map((step) => [step, 0]))
    for (const step of left) {
      for (const other of this.before(step)) if (left.has(other)) followers.set(other, followers.get(other)! + 1)
    }
    const ends = [...left].filter((step) => followers.get(step) === 0)
    for (const end of ends) {
      left.delete(end)
      for (const other of this.before(end)) {
        if (!left.has(other)) continue
        followers.set(other, followers.get(other)! - 1)
        if (followers.get(other) === 0) ends.push(other)
      }
    }
    return left
  }

  /** A step's direct predecessors, by program order and by edges. The list may contain duplicates. */
  before(step: Step): readonly Step[] {
    const previous = step.place > 0 ? this.chains[step.chain]![step.place - 1] : step.after
    const others = this.into[step.number]!.map((edge) => edge.before)
    return previous === undefined ? others : [previous, ...others]
  }

  private carry(step: Step): void {
    const { clocks, width } = this
    const own = step.number * width
    clocks.fill(0, own, own + width)
    for (const other of this.before(step)) {
      const from = other.number * width
      for (let chain = 0; chain < width; chain++) {
        if (clocks[from + chain]! > clocks[own + chain]!) clocks[own + chain] = clocks[from + chain]!
      }
      if (clocks[own + other.chain]! <= other.place) clocks[own + other.chain] = other.place + 1
    }
  }

  /**
   * A shortest path between two steps, or undefined. Any distance in program order counts as one edge.
   *
   * @param below only edges with lower numbers are used.
   */
  path(from: Step, to: Step, below = Infinity): readonly Edge[] | undefined {
    const outward = this.outward((edge) => edge.number < below)
    return this.findPath(from, to, outward, ({ number }) => this.isMember[number]!, Infinity)
  }

  /** A short cycle that ends with an edge numbered `since` or higher. Such a cycle must exist. */
  circle(since: number): readonly Edge[] {
    const isOnCycle = (step: Step): boolean => this.onCycles.has(step)
    const outward = this.outward(({ before, after }) => isOnCycle(before) && isOnCycle(after))
    let shortest: readonly Edge[] | undefined
    let tried = 0
    for (const edge of this.edges.slice(since)) {
      if (!isOnCycle(edge.before) || !isOnCycle(edge.after)) continue
      if (shortest !== undefined && tried++ >= CANDIDATES) break
      const maxLength = shortest === undefined ? Infinity : shortest.length - 2
      const back =
        edge.after === edge.before ? [] : this.findPath(edge.after, edge.before, outward, isOnCycle, maxLength)
      if (back !== undefined) shortest = [...back, edge]
    }
    return shortest!
  }

  /** Breadth-first search through the allowed steps, up to a depth of `maxLength` edges. */
  private findPath(
    from: Step,
    to: Step,
    outward: ReadonlyMap<Step, readonly Edge[]>,
    mayVisit: (step: Step) => boolean,
    maxLength: number,
  ): readonly Edge[] | undefined {
    const incomingEdge = new Map<Step, Edge | undefined>([[from, undefined]])
    const reached = new Map<number, number>()
    const queue: Step[] = [from]
    let [length, endOfLength] = [0, 1]
    for (const [place, step] of queue.entries()) {
      if (step === to) return pathTo(to, incomingEdge)
      if (place === endOfLength) [length, endOfLength] = [length + 1, queue.length]
      if (length >= maxLength) continue
      const visit = (edge: Edge): void => {
        if (incomingEdge.has(edge.after)) return
        incomingEdge.set(edge.after, edge)
        queue.push(edge.after)
      }
      for (const edge of outward.get(step) ?? []) visit(edge)
      const chain = this.chains[step.chain]!
      const end = Math.min(chain.length, reached.get(step.chain) ?? Infinity)
      for (let next = step.place + 1; next < end; next++) {
        if (mayVisit(chain[next]!)) visit({ kind: 'same process', before: step, after: chain[next]! })
      }
      reached.set(step.chain, Math.min(end, step.place + 1))
    }
    return undefined
  }

  private outward(isUsed: (edge: NumberedEdge) => boolean): ReadonlyMap<Step, readonly Edge[]> {
    const outward = new Map<Step, Edge[]>()
    const put = (edge: Edge): void => {
      const others = outward.get(edge.before)
      if (others === undefined) outward.set(edge.before, [edge])
      else others.push(edge)
    }
    for (const edge of this.edges) if (isUsed(edge)) put(edge)
    for (const step of this.steps) {
      if (this.isMember[step.number] && step.after) put({ kind: 'same process', before: step.after, after: step })
    }
    return outward
  }
}

/** The number of edges to try when looking for a shorter cycle. */
const CANDIDATES = 64

function pathTo(to: Step, incomingEdge: ReadonlyMap<Step, Edge | undefined>): readonly Edge[] {
  const way: Edge[] = []
  for (let edge = incomingEdge.get(to); edge !== undefined; edge = incomingEdge.get(edge.before)) way.unshift(edge)
  return way
}
