import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Keeps a check on two workers below 1 GiB. Less costs time, because each collection visits all loaded code. */
const MIN_GROWTH_BYTES = 250_000_000

let collect: (() => void) | undefined
let liveBytes = 0

/**
 * Forces a garbage collection once ended programs have left enough garbage. V8 lets the heap grow to several times what
 * survived its last collection, and a dead realm may survive several, so with a large program the peak would rise with
 * every run.
 */
export function reclaimMemory(): void {
  const growthBytes = getHeapStatistics().used_heap_size - liveBytes
  if (growthBytes < Math.max(MIN_GROWTH_BYTES, liveBytes / 2)) return
  ;(collect ??= collector())()
  liveBytes = getHeapStatistics().used_heap_size
}

function collector(): () => void {
  if (globalThis.gc !== undefined) return globalThis.gc
  setFlagsFromString('--expose-gc')
  try {
    return runInNewContext('gc') as () => void
  } finally {
    setFlagsFromString('--no-expose-gc')
  }
}
