import { totalmem } from 'node:os'
import type { ResourceLimits } from 'node:worker_threads'

const MEBIBYTE = 2 ** 20
/**
 * Each minor collection copies the world that is under way, and the second that a run meets promotes it. With a third of
 * this a sweep of Raft takes 7 % longer; with more it is no faster, and what V8 reserves grows with every worker.
 */
const YOUNG_MIB = 48
const LEAST_OLD_MIB = 512
/**
 * Under a lower limit V8 takes the machine for a small one: it collects the old generation sooner, and does not put its
 * built-in functions near the compiled code. A sweep is slower then, though it comes nowhere near the limit.
 */
const ROOMY_OLD_MIB = 2048

/**
 * The heap of each of so many workers. They share the memory with the main thread, so that a machine which grows without
 * end stops its worker and not the computer. One that is alone may take as much as a process may: a single run can be as
 * large as anyone likes.
 */
export function workerHeap(workers: number, memoryBytes: number = usableBytes()): ResourceLimits {
  if (workers === 1) return { maxYoungGenerationSizeMb: YOUNG_MIB }
  const shareMib = Math.floor(memoryBytes / MEBIBYTE / (workers + 1))
  return {
    maxYoungGenerationSizeMb: YOUNG_MIB,
    maxOldGenerationSizeMb: Math.min(ROOMY_OLD_MIB, Math.max(LEAST_OLD_MIB, shareMib)),
  }
}

/** A container may have less than its computer. Node gives 0, or nothing, where there is no such limit. */
function usableBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Infinity)
}
