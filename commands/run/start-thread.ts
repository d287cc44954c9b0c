import { workerHeap } from '../../runner/sweep/worker-heap.ts'
import { runInThread } from '../../runner/terminal/command-thread.ts'
import type { RunInput } from './thread.ts'

/** Runs `petrel run` in a thread of its own, and returns its exit code. */
export function startRunThread(input: RunInput): Promise<number> {
  return runInThread(new URL('./thread.js', import.meta.url), input, workerHeap(1))
}
