import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Figure } from '../../reports/documents/json.ts'
import { median } from '../measure.ts'
import { startCluster, type Cluster } from './runtime-cluster.ts'
import { measure, OPTIONS, SERVERS } from './runtime-sets.ts'
import type { Slice } from './switched-tap.ts'

const SLICE_MS = 100
/** The pattern off, on, on, off cancels out gradual drift. */
const SLICES_PER_GROUP = 4
const WARM_MS = 3_000
const MEASURED_MS = 60_000

interface Cost {
  cpuUs: number
  sets: number
  milliseconds: number
}

/**
 * Measures the overhead of recording by switching it on and off in 100 ms slices in one loaded cluster. With two
 * clusters or longer slices, host noise would exceed the overhead. Results are medians over groups of four slices, and
 * include the user and system CPU time of all servers.
 */
export async function runtimeRecording(): Promise<readonly Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-bench-'))
  const cluster = await startCluster(SERVERS, folder, OPTIONS, {
    folder: join(folder, 'recording'),
    sliceMs: SLICE_MS,
  })
  try {
    await measure(cluster, folder, 'set', 0, WARM_MS)
    const warm = new Set((await slicesOf(cluster)).map(({ number }) => number))
    await measure(cluster, folder, 'set', 0, MEASURED_MS)
    return figuresOf((await slicesOf(cluster)).filter(({ number }) => !warm.has(number)))
  } finally {
    await cluster.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}

async function slicesOf(cluster: Cluster): Promise<readonly Slice[]> {
  return (await cluster.figures()).flatMap(({ slices }) => slices)
}

/** `slices` combines the slices of all servers. */
export function figuresOf(slices: readonly Slice[]): readonly Figure[] {
  const groups = groupsOf(slices)
  const ratios = groups.map(([bare, recorded]) => cpuPerSet(recorded) / cpuPerSet(bare))
  const rates = groups.map(([bare, recorded]) => setsPerMs(recorded) / setsPerMs(bare))
  return [
    { name: 'runtime-recording', value: median(ratios), unit: 'times the CPU time per set, with recording' },
    { name: 'runtime-recording-error', value: standardError(ratios), unit: 'standard error' },
    { name: 'runtime-recording-sets', value: median(rates), unit: 'times the sets/s, with recording' },
    {
      name: 'runtime-set-cpu',
      value: median(groups.map(([bare]) => cpuPerSet(bare))),
      unit: 'µs of server CPU time per set, without recording',
    },
  ]
}

/** The cost without and with recording, for each group that has both kinds of slice. */
function groupsOf(slices: readonly Slice[]): readonly (readonly [bare: Cost, recorded: Cost])[] {
  const groups = new Map<number, readonly [Cost, Cost]>()
  for (const { number, isRecorded, cpuUs, sets, milliseconds } of slices) {
    const place = Math.floor(number / SLICES_PER_GROUP)
    const group = groups.get(place) ?? [emptyCost(), emptyCost()]
    groups.set(place, group)
    const cost = group[isRecorded ? 1 : 0]
    cost.cpuUs += cpuUs
    cost.sets += sets / SERVERS
    cost.milliseconds += milliseconds / SERVERS
  }
  return [...groups.values()].filter((group) => group.every(({ sets }) => sets > 0))
}

function emptyCost(): Cost {
  return { cpuUs: 0, sets: 0, milliseconds: 0 }
}

function cpuPerSet({ cpuUs, sets }: Cost): number {
  return cpuUs / sets
}

function setsPerMs({ sets, milliseconds }: Cost): number {
  return sets / milliseconds
}

/** The standard error of the median, estimated from the interquartile range because outliers are common. */
function standardError(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  const quartile = (share: number): number => sorted[Math.floor(share * sorted.length)]!
  return (1.253 * (quartile(0.75) - quartile(0.25))) / 1.349 / Math.sqrt(sorted.length)
}
