/** Reads and checks histories in a worker thread, so that the main thread can still handle Ctrl-C. */
import { enableCompileCache } from 'node:module'
import { parentPort, workerData } from 'node:worker_threads'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { CheckAnswer, CheckWork } from './in-worker.ts'

enableCompileCache()
const { checkFiles } = await import('./check-files.ts')

const { paths, options, style } = workerData as CheckWork

async function answer(): Promise<CheckAnswer> {
  try {
    return { outcome: await checkFiles(paths, options, style, (progress) => parentPort!.postMessage({ progress })) }
  } catch (error) {
    // The class of an error is lost between threads.
    return error instanceof UsageError ? { usage: { code: error.code, message: error.message } } : { error }
  }
}

parentPort!.postMessage(await answer())
