import { ANOMALIES, CYCLES, impliedBy, SUFFIXES } from '../levels/anomalies.ts'
import type { CycleAnomalyName, CycleName } from '../levels/anomalies.ts'
import { componentsOf } from '../graph/components.ts'
import type { Components } from '../graph/components.ts'
import { cyclesOf, nameOf } from './cycle.ts'
import type { Cycle } from './cycle.ts'
import { GraphBuilder, PASS, PROCESS, REALTIME, RW, WR, WW } from '../graph/graph.ts'
import type { Graph } from '../graph/graph.ts'
import type { Knots } from '../graph/knots.ts'
import { PathFinder } from '../graph/paths.ts'
import type { Path } from '../graph/paths.ts'
import type { TransactionTable } from '../history/table.ts'

export interface CycleSearch {
  readonly cycles: readonly Cycle[]
  readonly steps: number
  /** Whether the budget ran out, so that a more severe cycle may have been missed. */
  readonly isCut: boolean
}

/** The number of edges per component to try when looking for the shortest cycle. */
const TRIES = 64
/** The step budget for finding a shorter cycle once one is known. */
const STEPS_TO_SHORTEN = 1_000_000
/** The maximum number of cycles to find for each anomaly. */
const CYCLES_PER_ANOMALY = 8

/** A cycle type: the edge kinds that it may use (`mask`), and the kind that it must contain (`through`). */
interface Pattern {
  readonly name: CycleAnomalyName
  readonly cycle: CycleName
  readonly mask: number
  readonly through: number
}

const TIME_KINDS = { '': 0, '-process': PROCESS, '-realtime': PROCESS | REALTIME } as const
const TIME_EDGE = { '': 0, '-process': PROCESS, '-realtime': REALTIME } as const
const KINDS: Readonly<Record<CycleName, { readonly mask: number; readonly through: number }>> = {
  G0: { mask: WW, through: WW },
  G1c: { mask: WW | WR, through: WR },
  'G-single': { mask: WW | WR, through: RW },
  'G-nonadjacent': { mask: WW | WR | RW, through: RW },
  'G2-item': { mask: WW | WR | RW, through: RW },
}

/** In search order: cycles without timing edges first, and the most severe first within each group. */
const PATTERNS: readonly Pattern[] = SUFFIXES.flatMap((suffix) =>
  CYCLES.map((cycle) => ({
    name: `${cycle}${suffix}` as const,
    cycle,
    mask: KINDS[cycle].mask | TIME_KINDS[suffix],
    // Cycles without timing edges were found earlier, so start from one, unless an anti-dependency is required.
    through: suffix === '' || KINDS[cycle].through === RW ? KINDS[cycle].through : TIME_EDGE[suffix],
  })),
)

/**
 * Finds one short cycle of each type in each strongly connected component ("knot"), skipping types that an earlier
 * cycle implies. Each search is linear in the component's size, except for G-single, which tries anti-dependencies one
 * by one within the budget.
 *
 * A. Adya, "Weak Consistency", 1999, section 4; Kingsbury and Alvaro, 2020, section 6.1.
 */
export class KnotSearch {
  private readonly knots: Knots
  private readonly table: TransactionTable
  private readonly plain: Searched
  private doubled: Searched | undefined
  /** For each component, the anomalies found and those that they imply. */
  private readonly found: Set<string>[]
  private readonly counts = new Map<CycleAnomalyName, number>()
  private readonly cycles: Cycle[] = []
  private readonly budgetSteps: number
  private componentSteps = 0
  private wastedSteps = 0
  private isCut = false

  constructor(knots: Knots, table: TransactionTable, budgetSteps: number) {
    this.knots = knots
    this.table = table
    this.plain = { graph: knots.graph, finder: new PathFinder(knots.graph), isDoubled: false }
    this.found = Array.from({ length: knots.firstOf.length - 1 }, () => new Set())
    this.budgetSteps = budgetSteps
  }

  run(): CycleSearch {
    for (const pattern of PATTERNS) {
      if (this.isLookedFor(pattern) && this.found.some((names) => !names.has(pattern.name))) this.searchFor(pattern)
    }
    return { cycles: this.cycles, steps: this.steps, isCut: this.isCut }
  }

  private get steps(): number {
    return this.componentSteps + this.plain.finder.steps + (this.doubled?.finder.steps ?? 0)
  }

  private isLookedFor({ name }: Pattern): boolean {
    return (this.counts.get(name) ?? 0) < CYCLES_PER_ANOMALY
  }

  private searchFor(pattern: Pattern): void {
    const searched = pattern.cycle === 'G-nonadjacent' ? this.withoutAdjacentAntiDependencies() : this.plain
    const components = componentsOf(searched.graph, pattern.mask)
    this.componentSteps += searched.graph.targets.length
    this.found.forEach((names, knot) => {
      if (names.has(pattern.name) || !this.isLookedFor(pattern)) return
      const cycle = this.shortest(knot, pattern, searched, components)
      if (cycle === undefined) return
      const name = nameOf(cycle)
      for (const implied of impliedBy(name)) names.add(implied)
      this.cycles.push(cycle)
      this.counts.set(name, (this.counts.get(name) ?? 0) + 1)
    })
  }

  /** The shortest of a few matching cycles in a component, ignoring types that it is already known to have. */
  private shortest(knot: number, pattern: Pattern, searched: Searched, components: Components): Cycle | undefined {
    const { graph, transactionOf } = this.knots
    const stepLimit = this.steps + STEPS_TO_SHORTEN
    let best: Cycle | undefined
    let tries = 0
    for (const candidate of this.candidates(knot, pattern, searched, components)) {
      // Only G-single candidates can lack a return path, so only they can waste many steps.
      if (pattern.cycle === 'G-single' && this.wastedSteps >= this.budgetSteps) {
        this.isCut = true
        return best
      }
      const path = this.pathBack(candidate, pattern.mask, searched, components)
      if (path === undefined) continue
      const cycle = cyclesOf(path, graph, pattern.mask, transactionOf, this.table)
        .filter((found) => !this.found[knot]!.has(nameOf(found)))
        .sort((left, right) => ANOMALIES.indexOf(nameOf(left)) - ANOMALIES.indexOf(nameOf(right)))[0]
      if (cycle !== undefined && (best === undefined || cycle.length < best.length)) best = cycle
      if (best?.length === 2 || ++tries === TRIES || this.steps > stepLimit) return best
    }
    return best
  }

  /** The edges that may lie on a matching cycle, those likely to give a short one first. */
  private candidates(
    knot: number,
    { through, cycle, mask }: Pattern,
    { isDoubled }: Searched,
    { of, sizes }: Components,
  ): readonly Candidate[] {
    const { graph, firstOf } = this.knots
    const candidates: Candidate[] = []
    for (let source = firstOf[knot]!; source < firstOf[knot + 1]!; source++) {
      for (let edge = graph.offsets[source]!; edge < graph.offsets[source + 1]!; edge++) {
        if (graph.kinds[edge] !== through) continue
        const target = graph.targets[edge]!
        const [from, to] = isDoubled ? [2 * target + 1, 2 * source] : [target, source]
        // Components are numbered in reverse topological order, which is roughly reverse time order.
        const back = of[from]! - of[to]!
        if (cycle === 'G-single' ? back < 0 : back !== 0) continue
        const span = cycle === 'G-single' ? back : sizes[of[to]!]!
        candidates.push({ edge, from, to, span: hasEdge(graph, target, source, mask) ? -1 : span })
      }
    }
    return candidates.sort((left, right) => left.span - right.span)
  }

  /** The edge followed by a shortest path back to its source, as edges of `knots.graph`. */
  private pathBack(
    { edge, from, to }: Candidate,
    mask: number,
    { graph, finder, isDoubled }: Searched,
    { of }: Components,
  ): Path | undefined {
    const stepsBefore = finder.steps
    const path = finder.shortest(from, to, mask, { of, lowest: of[to]!, highest: of[from]! })
    if (path === undefined) {
      this.wastedSteps += finder.steps - stepsBefore
      return undefined
    }
    return [edge, ...(isDoubled ? path.map((step) => graph.causes[step]!) : path)]
  }

  /**
   * Builds a graph whose cycles have no two consecutive anti-dependencies. Each vertex gets a second copy, which
   * anti-dependencies enter but cannot leave. An edge's cause is its index in the original graph.
   */
  private withoutAdjacentAntiDependencies(): Searched {
    if (this.doubled !== undefined) return this.doubled
    const { vertices, transactions, offsets, targets, kinds } = this.knots.graph
    const builder = new GraphBuilder(2 * transactions)
    for (let vertex = 2 * transactions; vertex < 2 * vertices; vertex++) builder.joint()
    for (let vertex = 0; vertex < vertices; vertex++) {
      for (let edge = offsets[vertex]!; edge < offsets[vertex + 1]!; edge++) {
        const kind = kinds[edge]!
        const target = 2 * targets[edge]!
        builder.edge(2 * vertex, kind === RW ? target + 1 : target, kind, edge)
        if (kind !== RW) builder.edge(2 * vertex + 1, kind === PASS ? target + 1 : target, kind, edge)
      }
    }
    const graph = builder.build()
    this.doubled = { graph, finder: new PathFinder(graph), isDoubled: true }
    return this.doubled
  }
}

function hasEdge({ offsets, targets, kinds }: Graph, source: number, target: number, mask: number): boolean {
  for (let edge = offsets[source]!; edge < offsets[source + 1]!; edge++) {
    if (targets[edge] === target && (kinds[edge]! & mask) !== 0) return true
  }
  return false
}

/** An edge, and the endpoints of the return path to search for. */
interface Candidate {
  readonly edge: number
  readonly from: number
  readonly to: number
  /** An estimate of the return path's length, or -1 if it is a single edge. */
  readonly span: number
}

interface Searched {
  readonly graph: Graph
  readonly finder: PathFinder
  /** Whether the graph has two copies of each original vertex. */
  readonly isDoubled: boolean
}
