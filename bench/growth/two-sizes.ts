import type { Figure } from '../../reports/documents/json.ts'
import type { NodeUsage } from './site.ts'

const LARGER = 10

/** What the nodes have used at one size. */
export interface Measured {
  readonly usages: readonly NodeUsage[]
  /** Further results, whose names are appended to that of the benchmark. */
  readonly figures?: readonly Figure[]
}

interface Quantity {
  readonly name: string
  readonly unit: (item: string) => string
  readonly of: (usages: readonly NodeUsage[], items: number) => number
}

const QUANTITIES: readonly Quantity[] = [
  {
    name: 'cpu',
    unit: (item) => `µs of CPU time for each ${item}, all nodes`,
    of: (usages, items) => (1000 * usages.reduce((sum, { cpuMs }) => sum + cpuMs, 0)) / items,
  },
  {
    name: 'memory',
    unit: (item) => `bytes of peak memory for each ${item}, largest node`,
    of: (usages, items) => Math.max(...usages.map(({ peakBytes }) => peakBytes)) / items,
  },
  {
    name: 'handler',
    unit: () => 'ms in the longest handler',
    of: (usages) => Math.max(...usages.map(({ longestHandlerMs }) => longestHandlerMs)),
  },
  {
    name: 'stall',
    unit: () => 'ms of CPU time in the longest stall of an event loop',
    of: (usages) => Math.max(...usages.map(({ longestStallMs }) => longestStallMs)),
  },
]

/** Measures a system with `items` and with ten times as many, and compares the two. */
export async function atTwoSizes(
  benchmark: string,
  item: string,
  items: number,
  measure: (items: number) => Promise<Measured>,
): Promise<readonly Figure[]> {
  const manyItems = LARGER * items
  const usual = await measure(items)
  const large = await measure(manyItems)
  const compared = QUANTITIES.flatMap(({ name, unit, of }) => {
    const usualValue = of(usual.usages, items)
    const largeValue = of(large.usages, manyItems)
    return [
      { name: `${benchmark}-${name}-${items}`, value: usualValue, unit: unit(item) },
      { name: `${benchmark}-${name}-${manyItems}`, value: largeValue, unit: unit(item) },
      { name: `${benchmark}-${name}/usual`, value: largeValue / usualValue, unit: 'ratio' },
    ]
  })
  const further = ({ figures = [] }: Measured, size: number): readonly Figure[] =>
    figures.map((figure) => ({ ...figure, name: `${benchmark}-${figure.name}-${size}` }))
  return [...compared, ...further(usual, items), ...further(large, manyItems)]
}
