import type { Chart, ChartPoint, ChartSeries } from '../reports/charts/chart.ts'
import type { Figure, Plotted } from '../reports/documents/json.ts'
import { ENTRY_BYTES } from './dht/dht.ts'

/** A reference curve drawn next to the measurements. */
interface Reference {
  readonly name: string
  readonly at: (x: number) => number
}

interface ChartKind extends Omit<Chart, 'series'> {
  readonly id: string
  readonly references: readonly Reference[]
}

const NODES = { label: 'nodes', scale: 'logarithmic' } as const
const TOKENS = { label: 'tokens per node', scale: 'logarithmic' } as const

const KINDS: readonly ChartKind[] = [
  {
    id: 'balance',
    title: 'Key distribution on the ring',
    about:
      'Load on the fullest of ten DHT nodes, relative to an even share of 20,000 keys. Median of 20 random sets of ' +
      'tokens; the bars show the minimum and maximum.',
    x: TOKENS,
    y: { label: 'times an even share', scale: 'linear' },
    references: [{ name: 'an even share', at: () => 1 }],
  },
  {
    id: 'moved',
    title: 'Keys that move when an eleventh node joins',
    about: 'Relative to 1/N of 20,000 keys, median of 20 trials. All of them move to the node that joins.',
    x: TOKENS,
    y: { label: 'times 1/N of the keys', scale: 'linear' },
    references: [{ name: '1/N of the keys', at: () => 1 }],
  },
  {
    id: 'gossip',
    title: 'Gossip convergence time',
    about:
      'Each simulated DHT node reconciles its membership history with one random peer per ' +
      '1 s interval, on its own schedule. Messages take 1 to 10 ms. Median of 5 to 21 ' +
      'events; the bars show the minimum and maximum.',
    x: NODES,
    y: { label: 'gossip intervals', scale: 'linear' },
    references: [{ name: 'log₂ N', at: Math.log2 }],
  },
  {
    id: 'merkle',
    title: 'Anti-entropy traffic between two replicas',
    about:
      'Bytes that two replicas of 10,000 keys exchange to find differing keys with Merkle trees, compared with the ' +
      'digests of only those keys (the lower bound) and with the digests of all keys.',
    x: { label: 'bytes of the digests that differ', scale: 'logarithmic' },
    y: { label: 'bytes', scale: 'logarithmic' },
    references: [
      { name: 'the digests that differ', at: (x) => x },
      { name: 'the digests of all keys', at: () => 10_000 * ENTRY_BYTES },
    ],
  },
  {
    id: 'hops',
    title: 'Hops per Chord lookup',
    about: '2,000 lookups from random nodes, after the finger tables have converged.',
    x: NODES,
    y: { label: 'nodes contacted', scale: 'linear' },
    references: [
      { name: '½ log₂ N', at: (x) => Math.log2(x) / 2 },
      { name: 'log₂ N', at: Math.log2 },
    ],
  },
]

/** Builds the charts that contain at least one of the results. */
export function chartsOf(figures: readonly Figure[]): readonly Chart[] {
  return KINDS.flatMap(({ id, references, ...rest }) => {
    const measured = measuredSeries(id, figures)
    const places = [...new Set(measured.flatMap(({ points }) => points.map(({ x }) => x)))].sort((a, b) => a - b)
    const series = [...measured, ...references.map((reference) => referenceSeries(reference, places))]
    return measured.length === 0 ? [] : [{ ...rest, series }]
  })
}

function measuredSeries(chart: string, figures: readonly Figure[]): readonly ChartSeries[] {
  const points = new Map<string, ChartPoint[]>()
  for (const { value, plotted } of figures) {
    if (plotted?.chart !== chart) continue
    const own = points.get(plotted.series) ?? []
    points.set(plotted.series, own)
    own.push(pointOf(value, plotted))
  }
  return [...points].map(([name, own]) => ({ name, points: own, isReference: false }))
}

function pointOf(value: number, { x, range }: Plotted): ChartPoint {
  return { x, y: value, ...(range === undefined ? {} : { range }) }
}

function referenceSeries({ name, at }: Reference, places: readonly number[]): ChartSeries {
  return { name, points: places.map((x) => ({ x, y: at(x) })), isReference: true }
}
