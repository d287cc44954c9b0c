import { freemem, totalmem } from 'node:os'
import { getHeapStatistics } from 'node:v8'
import { resourceLimits } from 'node:worker_threads'
import type { SearchProgress, SearchStop } from '../../explore/exhaustive/result.ts'

const MIB = 1024 * 1024
/** V8 aborts when its collections free little above 80 % of the limit, and a growing Map needs room for its copy. */
const MAX_HEAP_SHARE = 0.7
/** The rest is left to the system, and to the report. */
const MAX_HOST_SHARE = 0.85

export interface MemoryUsage {
  readonly heapBytes: number
  readonly heapLimitBytes: number
  /** This includes typed arrays, which are outside the heap. */
  readonly residentBytes: number
  readonly residentLimitBytes: number
}

/** Returns a stop if the search could not continue without running out of memory. */
export function checkMemory(
  { growthBytes }: Pick<SearchProgress, 'growthBytes'>,
  usage = measureMemory(),
): SearchStop | undefined {
  const stop = (what: string, limitBytes: number, remedy: string): SearchStop => ({
    limit: 'memory',
    reason: `${what} is near its memory limit of ${Math.round(limitBytes / MIB)} MiB; tighten the bounds, or ${remedy}`,
  })
  if (usage.heapBytes > MAX_HEAP_SHARE * usage.heapLimitBytes)
    return stop('the heap', usage.heapLimitBytes, 'raise it with NODE_OPTIONS=--max-old-space-size=MIB')
  if (usage.residentBytes + growthBytes > MAX_HOST_SHARE * usage.residentLimitBytes)
    return stop('the process', usage.residentLimitBytes, 'give it more memory')
  return undefined
}

function measureMemory(): MemoryUsage {
  const heap = getHeapStatistics()
  const residentBytes = process.memoryUsage.rss()
  // Only Linux counts reclaimable caches as free.
  const hostBytes = process.platform === 'linux' ? residentBytes + freemem() : totalmem()
  return {
    heapBytes: heap.used_heap_size,
    heapLimitBytes: Math.min(heap.heap_size_limit, readOldSpaceLimitMib() * MIB),
    residentBytes,
    residentLimitBytes: Math.min(hostBytes, process.constrainedMemory() || Infinity),
  }
}

/** The limit that V8 reports includes the young generation, which is a large share of a small heap. */
function readOldSpaceLimitMib(): number {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ')
  const given = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]
  return Number(given ?? resourceLimits.maxOldGenerationSizeMb) || Infinity
}
