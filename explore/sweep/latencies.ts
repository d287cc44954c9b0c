import type { History } from '../../checks/history.ts'
import type { Latencies } from '../result.ts'

/** A latency histogram in ascending order. Times are rounded up to two significant digits. */
export type LatencyCounts = readonly (readonly [us: number, operations: number])[]

/** A latency histogram of successful operations. The result does not depend on how runs are grouped. */
export class LatencyTally {
  private readonly operations = new Map<number, number>()

  addHistory(history: History): void {
    for (const { id, outcome, invokedAtMs, returnedAtMs } of history) {
      if (id >= 0 && outcome === 'ok') this.add(toTwoDigits(Math.round((returnedAtMs - invokedAtMs) * 1000)), 1)
    }
  }

  addCounts(counts: LatencyCounts): void {
    for (const [us, operations] of counts) this.add(us, operations)
  }

  counts(): LatencyCounts {
    return [...this.operations].sort(([a], [b]) => a - b)
  }

  private add(us: number, operations: number): void {
    this.operations.set(us, (this.operations.get(us) ?? 0) + operations)
  }
}

function toTwoDigits(us: number): number {
  let unit = 1
  while (us > 100 * unit) unit *= 10
  return Math.ceil(us / unit) * unit
}

/** Nearest-rank percentiles, or undefined for an empty histogram. */
export function latenciesOf(counts: LatencyCounts): Latencies | undefined {
  const total = counts.reduce((sum, [, operations]) => sum + operations, 0)
  if (total === 0) return undefined
  const at = (percent: number): number => {
    let rest = Math.ceil((total * percent) / 100)
    return counts.find(([, operations]) => (rest -= operations) <= 0)![0] / 1000
  }
  return { p50: at(50), p95: at(95), p99: at(99), max: at(100) }
}
