import { totalmem } from 'node:os'
import type { ResourceLimits } from 'node:worker_threads'

const MEBIBYTE = 2 ** 20
/**
 * Each minor collection copies the live world, and surviving two promotes it. A third of this size makes a Raft sweep
 * 7% slower. More is no faster, and reserves more memory per worker.
 */
const YOUNG_MIB = 48
const MIN_OLD_MIB = 512
/**
 * With a lower limit, V8 assumes a small host: it collects the old generation sooner, and does not put its built-in
 * functions near the compiled code. A sweep is slower then, though it comes nowhere near the limit.
 */
const ROOMY_OLD_MIB = 2048

/**
 * Heap limits that divide the memory between the workers and the main thread, so that a leak kills a worker rather than
 * the host. A single worker keeps Node's default limit, since one run can be arbitrarily large.
 */
export function workerHeap(workers: number, memoryBytes: number = usableBytes()): ResourceLimits {
  if (workers === 1) return { maxYoungGenerationSizeMb: YOUNG_MIB }
  const shareMib = Math.floor(memoryBytes / MEBIBYTE / (workers + 1))
  return {
    maxYoungGenerationSizeMb: YOUNG_MIB,
    maxOldGenerationSizeMb: Math.min(ROOMY_OLD_MIB, Math.max(MIN_OLD_MIB, shareMib)),
  }
}

/** A container may have less memory than its host. Without a limit, Node returns 0 or undefined. */
function usableBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Infinity)
}
