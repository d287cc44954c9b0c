import type { OrderGraph } from './order-graph.ts'
import { INITIAL } from './reads-from.ts'
import type { ReadsFrom, Source } from './reads-from.ts'
import type { Step, Steps } from './steps.ts'

/** The writes that certainly took effect, grouped by object and chain, in chain order. */
export class Writes {
  private readonly lists: Map<number, Step[]>[]

  constructor({ objects }: Steps, { certain, views }: ReadsFrom) {
    this.lists = objects.map(() => new Map())
    for (const step of certain) {
      if (views[step.number]!.wrote === undefined) continue
      const chains = this.lists[step.object]!
      const list = chains.get(step.chain)
      if (list === undefined) chains.set(step.chain, [step])
      else list.push(step)
    }
  }

  /** In each chain, the last write of the object that comes before the reader. */
  before(reader: Step, graph: OrderGraph): readonly Step[] {
    return [...this.lists[reader.object]!].flatMap(([chain, list]) => {
      const reach = graph.reach(reader, chain)
      const last = list[countWhile(list, ({ place }) => place < reach) - 1]
      return last === undefined ? [] : [last]
    })
  }

  /** In each chain, the first write of the object that comes after the source. */
  after(source: Source, object: number, graph: OrderGraph): readonly Step[] {
    return [...this.lists[object]!.values()].flatMap((list) => {
      const first = source === INITIAL ? list[0] : list[countWhile(list, (write) => !graph.precedes(source, write))]
      return first === undefined ? [] : [first]
    })
  }
}

/** The length of the prefix that satisfies a monotonic predicate, by binary search. */
function countWhile<Item>(list: readonly Item[], satisfies: (item: Item) => boolean): number {
  let [low, high] = [0, list.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (satisfies(list[middle]!)) low = middle + 1
    else high = middle
  }
  return low
}

/** Adds an edge from each write to the steps that read it. */
export function addReads(graph: OrderGraph, { certain, sources }: ReadsFrom): void {
  for (const after of certain) {
    const source = sources[after.number]
    if (source !== undefined && source !== INITIAL) graph.add({ kind: 'read from', before: source, after })
  }
}

/**
 * Constrains the writes that precede a reader. One that also follows the reader's source makes the read stale, and its
 * edge closes a cycle. With `inOneOrder`, any other must precede the source.
 */
export function addOverwrote(
  graph: OrderGraph,
  reader: Step,
  writes: Writes,
  { sources }: ReadsFrom,
  inOneOrder: boolean,
): void {
  const source = sources[reader.number]
  if (source === undefined) return
  for (const write of writes.before(reader, graph)) {
    if (write === source) continue
    if (source === INITIAL || graph.precedes(source, write)) {
      graph.add({ kind: 'overwritten', before: reader, after: write, source })
    } else if (inOneOrder && !graph.precedes(write, source)) {
      graph.add({ kind: 'overwrote', before: write, after: source, reader })
    }
  }
}

/** Writes that follow a reader's source must also follow the reader. */
export function addOverwritten(graph: OrderGraph, reader: Step, writes: Writes, { sources }: ReadsFrom): void {
  const source = sources[reader.number]
  if (source === undefined) return
  for (const write of writes.after(source, reader.object, graph)) {
    if (write !== reader && !graph.precedes(reader, write)) {
      graph.add({ kind: 'overwritten', before: reader, after: write, source })
    }
  }
}

/** Updates the graph's clocks, and returns a cycle if the edges from `since` onwards have created one. */
export function cycleSince(graph: OrderGraph, since: number): ReturnType<OrderGraph['circle']> | undefined {
  return graph.close() ? undefined : graph.circle(since)
}
