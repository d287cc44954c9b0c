import type { CycleAnomalyName, CycleName } from '../levels/anomalies.ts'
import { PASS, PROCESS, REALTIME, RW, WR, WW } from '../graph/graph.ts'
import type { Graph } from '../graph/graph.ts'
import type { Dependency } from '../history/inference.ts'
import type { Path } from '../graph/paths.ts'
import type { TransactionTable } from '../history/table.ts'

/** A simple cycle: each edge leads to the next transaction, and the last one back to the first. */
export type Cycle = readonly Dependency[]

/** Classifies a cycle by the kinds of its edges. */
export function nameOf(cycle: Cycle): CycleAnomalyName {
  const has = (kind: number): boolean => cycle.some((edge) => edge.kind === kind)
  const suffix = has(REALTIME) ? '-realtime' : has(PROCESS) ? '-process' : ''
  return `${dependencyName(cycle)}${suffix}`
}

function dependencyName(cycle: Cycle): CycleName {
  const antiDependencies = cycle.filter(({ kind }) => kind === RW).length
  if (antiDependencies === 1) return 'G-single'
  if (antiDependencies === 0) return cycle.some(({ kind }) => kind === WR) ? 'G1c' : 'G0'
  const isAdjacent = cycle.some(({ kind }, at) => kind === RW && cycle[(at + 1) % cycle.length]!.kind === RW)
  return isAdjacent ? 'G2-item' : 'G-nonadjacent'
}

/**
 * Splits a closed path into simple cycles. Where several edges connect two transactions, data dependencies are
 * preferred, because they do not rely on timing.
 *
 * @param mask the edge kinds to consider.
 */
export function cyclesOf(
  path: Path,
  graph: Graph,
  mask: number,
  transactionOf: Int32Array,
  table: TransactionTable,
): Cycle[] {
  const hops = hopsOf(path, graph)
  const cycles: Cycle[] = []
  const open: Dependency[] = []
  for (const hop of hops) {
    open.push(hop)
    const start = open.findIndex(({ source }) => source === hop.target)
    if (start >= 0) cycles.push(open.splice(start))
  }
  return cycles.map((cycle) =>
    cycle.map((hop) => {
      const { source, target, kind, cause } = least(hop, graph, mask)
      const edge = { source: transactionOf[source]!, target: transactionOf[target]!, kind, cause }
      return kind === REALTIME && inProcess(edge, table) ? { ...edge, kind: PROCESS } : edge
    }),
  )
}

/** Collapses paths through joints into single edges between transactions. */
function hopsOf(path: Path, { targets, kinds, causes, transactions, offsets }: Graph): Dependency[] {
  const hops: Dependency[] = []
  let source = sourceOf(path[0]!, offsets)
  let kind = PASS
  let cause = -1
  for (const edge of path) {
    if (kinds[edge] !== PASS) kind = kinds[edge]!
    if (causes[edge]! >= 0) cause = causes[edge]!
    const target = targets[edge]!
    if (target >= transactions) continue
    hops.push({ source, target, kind, cause })
    source = target
    cause = -1
  }
  return hops
}

/** The vertex whose edges include this one. */
function sourceOf(edge: number, offsets: Int32Array): number {
  let [low, high] = [0, offsets.length - 2]
  while (low < high) {
    const middle = (low + high + 1) >> 1
    if (offsets[middle]! <= edge) low = middle
    else high = middle - 1
  }
  return low
}

function least(hop: Dependency, { offsets, targets, kinds, causes }: Graph, mask: number): Dependency {
  let best = hop
  for (let edge = offsets[hop.source]!; edge < offsets[hop.source + 1]!; edge++) {
    const kind = kinds[edge]!
    if (targets[edge] === hop.target && (kind & mask & (WW | WR)) !== 0 && kind < best.kind) {
      best = { ...hop, kind, cause: causes[edge]! }
    }
  }
  return best
}

function inProcess({ source, target }: Dependency, { operations }: TransactionTable): boolean {
  return operations[source]!.process === operations[target]!.process
}
