import { Worker } from 'node:worker_threads'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Style } from '../../reports/text/style.ts'
import type { CheckOptions, CheckOutcome, OnProgress } from './check-files.ts'

/** The `workerData` of the checking thread. */
export interface CheckWork {
  readonly paths: readonly string[]
  readonly options: CheckOptions
  readonly style: Style
}

export type CheckAnswer =
  | { readonly outcome: CheckOutcome }
  | { readonly usage: { readonly code: string; readonly message: string } }
  | { readonly error: unknown }

const OUT_OF_MEMORY = 'ERR_WORKER_OUT_OF_MEMORY'

/** Checks in a worker thread, so that running out of memory does not crash the process. */
export async function checkInWorker(work: CheckWork, onProgress: OnProgress): Promise<CheckOutcome> {
  const readsInput = work.paths.includes('-')
  const worker = new Worker(new URL('./worker.js', import.meta.url), { workerData: work, stdin: readsInput })
  // The worker cannot read the descriptor itself: Node makes a pipe non-blocking, so a slow writer would cause EAGAIN.
  if (readsInput) process.stdin.pipe(worker.stdin!)
  try {
    return await answerOf(worker, onProgress)
  } finally {
    // After a bad line, both threads would go on waiting for the rest.
    if (readsInput) {
      process.stdin.destroy()
      await worker.terminate()
    }
  }
}

function answerOf(worker: Worker, onProgress: OnProgress): Promise<CheckOutcome> {
  return new Promise((resolve, reject) => {
    worker.on('message', (answer: CheckAnswer | { readonly progress: string }) => {
      if ('progress' in answer) onProgress(answer.progress)
      else if ('outcome' in answer) resolve(answer.outcome)
      else reject('usage' in answer ? new UsageError(answer.usage.code, answer.usage.message) : answer.error)
    })
    worker.once('error', (error: NodeJS.ErrnoException) => reject(error.code === OUT_OF_MEMORY ? tooLarge() : error))
    worker.once('exit', () => reject(new Error('the checker thread exited without a result')))
  })
}

function tooLarge(): UsageError {
  return new UsageError(
    'too-large',
    "The history does not fit in Node's heap. Raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES, or split the file.",
  )
}
